using System.Runtime.InteropServices;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Modeling.Files;

/// <summary>Writes folders and files atomically: an interrupted write never leaves a partial result in their place.</summary>
public static class AtomicFolder
{
    private const string TemporaryPrefix = ".writing-";
    private const int FileBuffer = 1 << 16, DeleteAttempts = 10;

    /// <summary>
    /// Lets <paramref name="write"/> fill a temporary folder, flushes it to disk and renames it to <paramref name="folder"/>. An existing
    /// folder is first renamed out of the way, and then deleted.
    /// </summary>
    public static void Write(string folder, Action<string> write)
    {
        var parent = Path.GetDirectoryName(Path.GetFullPath(folder))!;
        Directory.CreateDirectory(parent);
        var temporary = TemporaryFor(folder);
        Directory.CreateDirectory(temporary);
        try
        {
            write(temporary);
            // All files first, then to disk together: a file system commits what is there once, not once per file.
            foreach (var file in Directory.GetFiles(temporary, "*", SearchOption.AllDirectories).Where(IsNoLink))
                SyncFile(file);
            Sync(temporary);
            if (Directory.Exists(folder))
            {
                var replaced = temporary + "-replaced";
                BusyFiles.MoveFolder(folder, replaced);
                BusyFiles.MoveFolder(temporary, folder);
                Directory.Delete(replaced, recursive: true);
            }
            else
            {
                BusyFiles.MoveFolder(temporary, folder);
            }
            Sync(parent);
        }
        catch
        {
            Delete(temporary);
            throw;
        }
    }

    /// <summary>Replaces a file's content in one rename.</summary>
    public static void WriteFile(string path, string content) =>
        WriteFile(path, file => file.Write(System.Text.Encoding.UTF8.GetBytes(content)));

    /// <summary>
    /// Creates a file with the content that <paramref name="write"/> produces, and flushes it to disk before returning. An existing file is
    /// replaced in one rename.
    /// </summary>
    public static void WriteFile(string path, Action<FileStream> write)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        var temporary = TemporaryFor(path);
        try
        {
            using (var file = new FileStream(temporary, FileMode.Create, FileAccess.Write, FileShare.None, FileBuffer))
            {
                write(file);
                file.Flush(flushToDisk: true);
            }
            BusyFiles.Move(temporary, path);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
        Sync(folder);
    }

    /// <summary>Removes what earlier, interrupted writes left in a folder.</summary>
    public static void Clean(string parent)
    {
        if (!Directory.Exists(parent))
            return;
        foreach (var left in Directory.GetDirectories(parent, TemporaryPrefix + "*"))
            Delete(left);
        foreach (var left in Directory.GetFiles(parent, TemporaryPrefix + "*"))
            File.Delete(left);
    }

    /// <summary>Renames a folder and then deletes it. A process that has lost the run without knowing it yet may still be writing there;
    /// the rename keeps it from adding files during the deletion.</summary>
    public static void Delete(string folder)
    {
        var removed = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(folder))!, TemporaryPrefix + Path.GetRandomFileName());
        try
        {
            BusyFiles.MoveFolder(folder, removed);
        }
        catch (DirectoryNotFoundException)
        {
            return; // it is gone
        }
        for (var attempt = 1; ; attempt++)
            try
            {
                Directory.Delete(removed, recursive: true);
                return;
            }
            catch (IOException) when (attempt < DeleteAttempts)
            {
                // A file was just being made there when the folder was moved. No other can come.
            }
    }

    /// <summary>Whether a path names a temporary file or folder, such as an interrupted write leaves.</summary>
    public static bool IsTemporary(string path) => Path.GetFileName(path).StartsWith(TemporaryPrefix, StringComparison.Ordinal);

    // Processes on several machines, which may have the same number, can write the same file at once.
    private static bool IsNoLink(string file) => new FileInfo(file).LinkTarget is null;

    private static string TemporaryFor(string path) => Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!,
        $"{TemporaryPrefix}{Path.GetFileName(path)}-{Path.GetRandomFileName()}");

    private static void SyncFile(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            RandomAccess.FlushToDisk(file);
        }
        catch (IOException e) when (BusyFiles.IsRefusal(e))
        {
            // Windows only: a hard link to a file that is being read under its other name. We wrote nothing to it.
        }
    }

    // A rename is durable once the folder that holds it is. .NET has no call for that; on Windows the rename itself is.
    private static void Sync(string folder)
    {
        if (OperatingSystem.IsWindows())
            return;
        var descriptor = Open(folder, 0);
        if (descriptor < 0)
            return;
        _ = FSync(descriptor);
        _ = Close(descriptor);
    }

    [DllImport("libc", EntryPoint = "open", CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    private static extern int Open(string path, int flags);

    [DllImport("libc", EntryPoint = "fsync")]
    private static extern int FSync(int descriptor);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int Close(int descriptor);
}
