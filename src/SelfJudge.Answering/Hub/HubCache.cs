using System.Text.RegularExpressions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Gguf;

namespace SelfJudge.Answering.Hub;

/// <summary>
/// Models and data sets in the cache that Hugging Face's programs share: <c>blobs/HASH</c>, links to them in <c>snapshots/COMMIT</c>, and
/// the commit in <c>refs/main</c>. A cached commit is completed, and never replaced by a newer one, so a name keeps its meaning.
/// </summary>
internal sealed partial class HubCache(HubSettings settings, Action<string> say)
{
    /// <summary>The folder of a model or an adapter.</summary>
    /// <param name="withWeights">False where configuration and tokenizer are enough.</param>
    /// <exception cref="UserError">It is neither in the cache nor to be had.</exception>
    public async Task<string> Model(string id, bool withWeights)
    {
        var repository = new HubRepository(id, IsDataSet: false);
        if (CachedSnapshot(repository) is { } cached && (!withWeights || HasWeights(cached)) && (AdapterFolder.IsAdapter(cached)
            || File.Exists(Path.Combine(cached, "config.json")) && ModelFolder.HasTokenizer(cached)))
            return cached;
        using var hub = new HubClient(settings, repository, say);
        var (commit, files) = await List(hub, repository);
        if (withWeights && !files.Exists(f => Weights().IsMatch(f.Name)))
            throw new UserError($"{id} has no weights in safetensors: name a model that has them"
                + (GgufNames(files) is { Length: > 0 } names ? $", or one of its files as {id}/FILE: {names}" : ""));
        return await Fetch(hub, repository, commit,
            files.FindAll(f => Description().IsMatch(f.Name) || withWeights && Weights().IsMatch(f.Name)));
    }

    /// <summary>One file of a model's repository.</summary>
    /// <exception cref="UserError">It is neither in the cache nor to be had.</exception>
    public async Task<string> ModelFile(string id, string name)
    {
        var repository = new HubRepository(id, IsDataSet: false);
        if (CachedSnapshot(repository) is { } snapshot && File.Exists(Path.Combine(snapshot, name)))
            return Path.Combine(snapshot, name);
        using var hub = new HubClient(settings, repository, say);
        var (commit, files) = await List(hub, repository);
        return files.Find(f => f.Name == name) is { } file ? Path.Combine(await Fetch(hub, repository, commit, [file]), name)
            : throw new UserError($"{id} has no {name}; its GGUF files are: {GgufNames(files)}");
    }

    /// <summary>A file or a folder of a data set.</summary>
    /// <param name="path">Inside the data set; empty for all of it.</param>
    /// <exception cref="UserError">It is neither in the cache nor to be had.</exception>
    public async Task<string> Data(string id, string path)
    {
        var repository = new HubRepository(id, IsDataSet: true);
        var cached = CachedSnapshot(repository) is { } snapshot ? Path.Combine(snapshot, path) : null;
        if (File.Exists(cached))
            return cached;
        using var hub = new HubClient(settings, repository, say);
        (string Commit, List<HubFile> Files) listed;
        try
        {
            // Only the hub knows whether a cached folder has all of its files.
            listed = await List(hub, repository);
        }
        catch (UserError) when (Directory.Exists(cached))
        {
            say($"note: reading what the cache has of {id}; the hub was not there to say whether files are missing");
            return cached;
        }
        var wanted = listed.Files.FindAll(f => f.Name == path
            || Rows().IsMatch(f.Name) && (path.Length == 0 || f.Name.StartsWith(path + "/", StringComparison.Ordinal)));
        return wanted.Count > 0 ? Path.Combine(await Fetch(hub, repository, listed.Commit, wanted), path)
            : throw new UserError($"{id} has no data files at '/{path}'; it has "
                + string.Join(", ", listed.Files.Select(f => f.Name.Split('/')[0]).Distinct().Order(StringComparer.Ordinal).Take(20)));
    }

    private static string GgufNames(List<HubFile> files) =>
        string.Join(", ", files.Select(f => f.Name).Where(name => name.EndsWith(GgufFolder.Extension, StringComparison.Ordinal)));

    // One file, or as many as the names of shards say.
    private static bool HasWeights(string folder)
    {
        var found = Directory.GetFiles(folder).Select(f => Weights().Match(Path.GetFileName(f))).Where(m => m.Success).ToList();
        return found.Exists(m => !m.Groups["of"].Success || int.Parse(m.Groups["of"].Value) <= found.Count);
    }

    private string In(HubRepository repository, params string[] names) => Path.Combine([settings.Cache, repository.Folder, .. names]);

    private string? CachedSnapshot(HubRepository repository) =>
        In(repository, "refs", "main") is var main && File.Exists(main) && File.ReadAllText(main).Trim() is { Length: > 0 } commit
            && In(repository, "snapshots", commit) is var snapshot && Directory.Exists(snapshot) ? snapshot : null;

    private Task<(string Commit, List<HubFile> Files)> List(HubClient hub, HubRepository repository) => settings.IsOffline
        ? throw new UserError($"{repository.Id} is no path here, and is missing or incomplete in {settings.Cache}: check the name, or "
            + "unset HF_HUB_OFFLINE to download it")
        : hub.List(Path.GetFileName(CachedSnapshot(repository)) ?? "main");

    // Links come when all files are there: a download that is stopped leaves nothing that looks complete.
    private async Task<string> Fetch(HubClient hub, HubRepository repository, string commit, List<HubFile> files)
    {
        var snapshot = In(repository, "snapshots", commit);
        files = files.FindAll(f => !File.Exists(Path.Combine(snapshot, f.Name)));
        foreach (var file in files)
        {
            var blob = WithFolder(In(repository, "blobs", file.Hash));
            await using var held = await Lock(repository, file);
            if (File.Exists(blob))
                continue;
            await using (var partial = File.Open($"{blob}.incomplete", FileMode.OpenOrCreate))
            {
                await hub.Download(commit, file, partial);
                partial.Flush(flushToDisk: true);
            }
            File.Move($"{blob}.incomplete", blob);
        }
        foreach (var file in files)
        {
            await using var held = await Lock(repository, file);
            if (WithFolder(Path.Combine(snapshot, file.Name)) is var link && !File.Exists(link))
                FileLink.Create(link, Path.GetRelativePath(Path.GetDirectoryName(link)!, In(repository, "blobs", file.Hash)));
        }
        if (CachedSnapshot(repository) is null)
            AtomicFolder.WriteFile(WithFolder(In(repository, "refs", "main")), commit);
        return snapshot;
    }

    // The same lock as huggingface_hub takes.
    private async Task<FileStream> Lock(HubRepository repository, HubFile file)
    {
        var wouldBlock = OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : OperatingSystem.IsMacOS() ? 35 : 11;
        var path = WithFolder(Path.Combine(settings.Cache, ".locks", repository.Folder, $"{file.Hash}.lock"));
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

    [GeneratedRegex(@"^(?!consolidated)[^/]+?(-of-(?<of>[0-9]{1,6}))?\.safetensors$")]
    private static partial Regex Weights();

    [GeneratedRegex(@"^(?!seal\.json)([^/]+\.(json|jinja|model)|merges\.txt|README\.md)$")]
    private static partial Regex Description();

    [GeneratedRegex(@"\.(jsonl?(\.gz)?|parquet|csv|tsv)$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Rows();
}
