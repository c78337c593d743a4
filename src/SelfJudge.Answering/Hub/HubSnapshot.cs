using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Hub;

/// <summary>
/// One commit of a repository, in the cache that Hugging Face's programs share: <c>blobs/HASH</c>, links to them in
/// <c>snapshots/COMMIT</c>, and the commit in <c>refs/REVISION</c>. A cached commit is completed, and never replaced by a newer one, so a
/// name keeps its meaning. Any program may have fetched only some files, so the commit's list of files is kept in <c>selfjudge/</c>.
/// </summary>
internal sealed class HubSnapshot(HubSettings settings, HubRepository repository, Action<string> say) : IDisposable
{
    private const string Own = "selfjudge";

    private readonly HubClient _hub = new(settings, repository, say);
    private string _commit = "";
    private List<HubFile> _files = [];

    /// <summary>Why the files are only those that the cache has; null if they are the commit's.</summary>
    public UserError? Unlisted { get; private set; }

    public IReadOnlyList<string> Names => [.. _files.Select(file => file.Name).Order(StringComparer.Ordinal)];

    public string Folder => In("snapshots", _commit);

    /// <summary>A folder for what is derived from this commit.</summary>
    public string Derived => In(Own, _commit);

    private string ListFile => Derived + ".json";

    private UserError? Offline => settings.OfflineBy(repository) is not { } variable ? null
        : new UserError($"{repository} is no path here, and is missing or incomplete in {settings.Folders.Cache}: check the name, or "
            + $"unset {variable} to download it");

    public void Dispose() => _hub.Dispose();

    /// <summary>Finds the commit and its files.</summary>
    /// <exception cref="UserError">It is neither in the cache nor to be had.</exception>
    public async Task Open()
    {
        var cached = settings.Folders.CommitOf(repository.Folder, repository.Revision);
        _commit = cached ?? "";
        if (cached is not null && StoredList() is { } stored)
        {
            _files = stored;
            return;
        }
        try
        {
            (_commit, _files) = Offline is { } offline ? throw offline : await _hub.List(cached ?? repository.Revision);
        }
        catch (UserError e) when (cached is not null)
        {
            Unlisted = e;
            _files = [.. Directory.EnumerateFiles(Folder, "*", SearchOption.AllDirectories).Where(IsThere)
                .Select(file => new HubFile(Path.GetRelativePath(Folder, file).Replace('\\', '/'), 0, ""))];
        }
    }

    public bool Has(string name) => IsThere(Path.Combine(Folder, name));

    /// <summary>Downloads those of some files that are missing. Their links come when all are there, so a download that is stopped
    /// leaves nothing that looks complete.</summary>
    /// <exception cref="UserError">One is not to be had.</exception>
    public async Task Fetch(IEnumerable<string> names)
    {
        var wanted = names.Where(name => !Has(name)).ToHashSet();
        var files = _files.FindAll(file => wanted.Contains(file.Name));
        if (files.Count > 0 && Offline is { } offline)
            throw new UserError($"{offline.Message} ({files[0].Name} is missing)");
        foreach (var file in files)
            await Download(file);
        foreach (var file in files)
            await Link(file);
        if (Unlisted is null && Directory.Exists(Folder))
            Remember();
    }

    /// <summary>Whether a file exists. .NET also says so of a link whose target is gone.</summary>
    public static bool IsThere(string path) =>
        File.Exists(path) && (File.ResolveLinkTarget(path, returnFinalTarget: true)?.Exists ?? true);

    private string In(params string[] names) => Path.Combine([settings.Folders.Cache, repository.Folder, .. names]);

    private List<HubFile>? StoredList()
    {
        try
        {
            return File.Exists(ListFile) && JsonSerializer.Deserialize<List<HubFile>>(File.ReadAllText(ListFile)) is { } files
                && files.TrueForAll(file => file is { Name: not null, Hash: not null, IsSafe: true }) ? files : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private void Remember()
    {
        if (settings.Folders.CommitOf(repository.Folder, repository.Revision) is null)
            AtomicFolder.WriteFile(WithFolder(In("refs", repository.Revision)), _commit);
        try
        {
            if (StoredList() is null)
                AtomicFolder.WriteFile(WithFolder(ListFile), JsonSerializer.Serialize(_files));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A cache that is only readable is checked against the hub each time.
        }
    }

    private async Task Download(HubFile file)
    {
        var blob = WithFolder(In("blobs", file.Hash));
        await using var held = await Lock(file);
        if (File.Exists(blob))
            return;
        await using (var partial = File.Open($"{blob}.incomplete", FileMode.OpenOrCreate))
        {
            await _hub.Download(_commit, file, partial);
            partial.Flush(flushToDisk: true);
        }
        BusyFiles.Move($"{blob}.incomplete", blob);
    }

    private async Task Link(HubFile file)
    {
        await using var held = await Lock(file);
        if (Has(file.Name))
            return;
        var link = WithFolder(Path.Combine(Folder, file.Name));
        File.Delete(link);
        FileLink.Create(link, Path.GetRelativePath(Path.GetDirectoryName(link)!, In("blobs", file.Hash)));
    }

    // The same lock as huggingface_hub takes.
    private async Task<FileStream> Lock(HubFile file)
    {
        var wouldBlock = OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : OperatingSystem.IsMacOS() ? 35 : 11;
        var path = WithFolder(Path.Combine(settings.Folders.Cache, ".locks", repository.Folder, $"{file.Hash}.lock"));
        for (var waits = 0; ; waits++)
            try
            {
                return File.Open(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException e) when (e.HResult == wouldBlock)
            {
                if (waits == 0)
                    say($"waiting for another program that downloads {file.Name}");
                await Task.Delay(TimeSpan.FromMilliseconds(200));
            }
    }

    private static string WithFolder(string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        return file;
    }
}
