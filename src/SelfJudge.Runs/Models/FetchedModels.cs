using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Runs.Models;

/// <summary>
/// Keeps copies of models that this process lacks at a run's path, or whose files differ there. The copies stay for the next stage, in the
/// process's own folder below the system's temporary folder, and are deleted when the process ends. Fetching another model deletes them
/// earlier if they have been unused for a day or if it needs the room.
/// </summary>
/// <param name="temporary">The folder in which the process creates its own.</param>
public sealed class FetchedModels(string temporary, TimeProvider time) : IDisposable
{
    private const string Prefix = "selfjudge-models-", LockFile = "lock";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30), KeptUnused = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (Task<string> Copy, DateTimeOffset Used)> _copies = new(StringComparer.Ordinal);
    private FileStream? _held; // shows others that the folder is in use

    /// <summary>Keeps the copies in the folder that <c>TMPDIR</c> names.</summary>
    public FetchedModels(TimeProvider time)
        : this(Path.GetTempPath(), time)
    {
    }

    /// <summary>Reads a part of a file. The sender chooses its length, and it is empty past the end of the file.</summary>
    public delegate Task<byte[]> Part(string file, long from);

    /// <summary>Returns a folder with a model's files: the run's own if it holds identical files here, and otherwise a copy.</summary>
    /// <param name="fetch">Asks a silo that has the files.</param>
    /// <exception cref="ModelOnItsWayException">The files are still being fetched. Ask again later.</exception>
    /// <exception cref="IOException">There is no room for the files, or other files arrived.</exception>
    public async Task<string> Find(string folder, ModelFiles files, Part fetch)
    {
        if (await Task.Run(() => files.AreIn(folder)))
            return folder;
        var copy = await Copy(folder, files, fetch);
        // Anyone may clean up a temporary folder, so check the copy.
        if (await Task.Run(() => files.AreIn(copy)))
            return copy;
        lock (_lock)
            _copies.Remove(files.Hash);
        throw new IOException($"the fetched model {folder} differs from the run's: it was changed, or damaged in transfer");
    }

    /// <summary>Deletes the folders that killed processes have left.</summary>
    public void Clean()
    {
        foreach (var left in Directory.GetDirectories(temporary, Prefix + "*"))
            try
            {
                new FileStream(Path.Combine(left, LockFile), FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
                Directory.Delete(left, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It is in use, or another user's.
            }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_held is null)
                return;
            _held.Dispose();
            try
            {
                Directory.Delete(Path.GetDirectoryName(_held.Name)!, recursive: true);
            }
            catch (IOException)
            {
                // A file is still being fetched. The next process deletes the folder.
            }
            _held = null;
        }
    }

    // A caller that asks for a copy which is already being fetched waits for that copy.
    private async Task<string> Copy(string folder, ModelFiles files, Part fetch)
    {
        Task<string> copy;
        lock (_lock)
        {
            copy = _copies.TryGetValue(files.Hash, out var known) && !known.Copy.IsFaulted ? known.Copy : Fetch(folder, files, fetch);
            _copies[files.Hash] = (copy, time.GetUtcNow());
        }
        try
        {
            return await copy.WaitAsync(Patience, time);
        }
        catch (TimeoutException) when (!copy.IsCompleted)
        {
            throw new ModelOnItsWayException($"the model {folder}, of {Size(files.Bytes)}, is still on its way there");
        }
    }

    private async Task<string> Fetch(string folder, ModelFiles files, Part fetch)
    {
        var copy = Path.Combine(Own(), files.Hash);
        MakeRoom(folder, files.Bytes);
        Directory.CreateDirectory(copy);
        try
        {
            foreach (var name in files.Hashes.Keys)
            {
                // The name comes from another silo, so do not trust it as a path.
                var path = Path.Combine(copy, name == TokenizerSettings.ToolTemplateFile ? name : Path.GetFileName(name));
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                await using var file = new FileStream(path, FileMode.Create, FileAccess.Write);
                while (await fetch(name, file.Length) is { Length: > 0 } part)
                    await file.WriteAsync(part);
            }
            return copy;
        }
        catch
        {
            if (Directory.Exists(copy))
                Directory.Delete(copy, recursive: true);
            throw;
        }
    }

    private string Own()
    {
        if (_held is null)
        {
            var own = Path.Combine(temporary, Prefix + Path.GetRandomFileName());
            if (OperatingSystem.IsWindows())
                Directory.CreateDirectory(own);
            else
                Directory.CreateDirectory(own, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            _held = new FileStream(Path.Combine(own, LockFile), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None);
        }
        return Path.GetDirectoryName(_held.Name)!;
    }

    private void MakeRoom(string folder, long bytes)
    {
        long Free() => new DriveInfo(Own()).AvailableFreeSpace;
        foreach (var (hash, (copy, used)) in _copies.Where(c => c.Value.Copy.IsCompletedSuccessfully).OrderBy(c => c.Value.Used).ToList())
            if (time.GetUtcNow() - used > KeptUnused || Free() < bytes)
            {
                _copies.Remove(hash);
                if (Directory.Exists(copy.Result))
                    Directory.Delete(copy.Result, recursive: true);
            }
        if (Free() is var free && free < bytes)
            throw new IOException($"there is no room for the model {folder} in {temporary}: it takes {Size(bytes)}, and {Size(free)} are "
                + "free; the environment variable TMPDIR names another folder");
    }

    private static string Size(long bytes) => $"{bytes / 1e9:0.0} GB";
}

/// <summary>A host has not got all of a model yet.</summary>
public sealed class ModelOnItsWayException(string message) : Exception(message);
