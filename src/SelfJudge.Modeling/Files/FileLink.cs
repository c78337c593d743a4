using System.Runtime.InteropServices;

namespace SelfJudge.Modeling.Files;

/// <summary>Gives a file a second name.</summary>
public static partial class FileLink
{
    /// <summary>
    /// A symbolic link. Windows lets few users make those, and the others get a hard link, or a copy where the file
    /// system cannot make that either.
    /// </summary>
    /// <param name="target">Absolute, or relative to the link's folder.</param>
    public static void Create(string link, string target)
    {
        if (TrySymbolicLink(link, target))
            return;
        var original = new FileInfo(Path.Combine(Path.GetDirectoryName(link)!, target));
        // A hard link to a read-only file could not be deleted.
        if (!original.IsReadOnly && CreateHardLink(LongPath(link), LongPath(original.FullName), 0))
            return;
        using var source = original.OpenRead();
        AtomicFolder.WriteFile(link, source.CopyTo);
    }

    private static bool TrySymbolicLink(string link, string target)
    {
        try
        {
            File.CreateSymbolicLink(link, target);
            return !OperatingSystem.IsWindows() || File.Exists(link); // Wine reports success and makes nothing
        }
        catch (Exception e) when (OperatingSystem.IsWindows() && e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // Paths in the hub's cache can exceed 260 characters.
    private static string LongPath(string path)
    {
        var full = Path.GetFullPath(path);
        return full.StartsWith(@"\\", StringComparison.Ordinal) ? full : $@"\\?\{full}";
    }

    [LibraryImport("kernel32", EntryPoint = "CreateHardLinkW", StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool CreateHardLink(string link, string target, nint security);
}
