using System.Text.RegularExpressions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Hub;

/// <summary>Which files of a repository make a model or a data set. They are taken from the cache, or downloaded into it.</summary>
internal sealed partial class HubCache(HubSettings settings, Action<string> say)
{
    private const int NamesShown = 20;

    private static readonly string[] Configs = ["config.json", "adapter_config.json"];

    /// <summary>The folder of a model or an adapter.</summary>
    /// <param name="withWeights">False where configuration and tokenizer are enough.</param>
    /// <param name="needsTokenizer">False where the model is of use even if its tokenizer cannot be read.</param>
    /// <exception cref="UserError">It is neither in the cache nor to be had.</exception>
    /// <exception cref="InvalidDataException">Its small files show that it cannot be used.</exception>
    public async Task<string> Model(HubName name, bool withWeights, bool needsTokenizer = true)
    {
        var repository = new HubRepository(name.Id, IsDataSet: false, name.Revision);
        using var snapshot = new HubSnapshot(settings, repository, say);
        await snapshot.Open();
        var prefix = name.Path.Length == 0 ? "" : name.Path + "/";
        List<string> Named(Predicate<string> fits) =>
            [.. snapshot.Names.Where(file => file.StartsWith(prefix, StringComparison.Ordinal) && fits(file[prefix.Length..]))];
        var folder = Path.Combine(snapshot.Folder, name.Path);
        var weights = Named(Weights().IsMatch);
        if (snapshot.Unlisted is { } unlisted && (withWeights && !AreWhole(weights) || !IsDescribed(folder)))
            throw unlisted;
        // A tokenizer may be published alone.
        if (withWeights ? weights.Count == 0 || Named(Configs.Contains).Count == 0 : Named(IsNeededFile).Count == 0)
            throw new UserError($"{repository}{(prefix.Length == 0 ? "" : $"/{name.Path}")} has no "
                + $"{(weights.Count == 0 ? "weights in safetensors" : Configs[0])}: name another model{OtherModels(repository, snapshot)}");
        NoteUnlisted(repository, snapshot);
        await snapshot.Fetch(Named(Description().IsMatch));
        if (!withWeights || weights.TrueForAll(snapshot.Has))
            return folder;
        // What the small files tell is said before gigabytes are downloaded.
        if (AdapterFolder.IsAdapter(folder))
            _ = AdapterFolder.ReadConfig(folder);
        else if (ModelFolder.ReadConfig(folder) is var config && needsTokenizer)
            _ = ModelFolder.ReadTokenizer(folder, config);
        await snapshot.Fetch(weights);
        return folder;
    }

    /// <summary>One file of a model's repository.</summary>
    /// <exception cref="UserError">It is neither in the cache nor to be had.</exception>
    public async Task<string> ModelFile(HubName name)
    {
        var repository = new HubRepository(name.Id, IsDataSet: false, name.Revision);
        if (CachedFile(repository, name.Path) is { } cached)
            return cached;
        using var snapshot = new HubSnapshot(settings, repository, say);
        await snapshot.Open();
        if (!snapshot.Names.Contains(name.Path))
            throw snapshot.Unlisted ?? new UserError($"{repository} has no {name.Path}; its GGUF files are: {GgufNames(snapshot)}");
        await snapshot.Fetch([name.Path]);
        return Path.Combine(snapshot.Folder, name.Path);
    }

    /// <summary>A file or a folder with the rows that a name means: a file, the files of a pattern, or one split.</summary>
    /// <exception cref="UserError">It is neither in the cache nor to be had.</exception>
    /// <exception cref="DataException">There is no such split, or several could be meant.</exception>
    public async Task<string> Data(HubName name)
    {
        var repository = new HubRepository(name.Id, IsDataSet: true, name.Revision);
        if (name.Choice is null && CachedFile(repository, name.Path) is { } cached)
            return cached;
        using var snapshot = new HubSnapshot(settings, repository, say);
        await snapshot.Open();
        var isFile = snapshot.Names.Contains(name.Path);
        var isPattern = !isFile && DataCard.IsPattern(name.Path);
        if ((isFile || isPattern) && name.Choice is not null)
            throw new UserError($"{repository}/{name.Path} names files already: leave out :{name.Choice}");
        List<string> rows = [.. snapshot.Names.Where(DataFolder.HoldsRows)];
        var files = isPattern ? [.. DataCard.Matching(name.Path, rows)]
            : rows.FindAll(file => name.Path.Length == 0 || file.StartsWith(name.Path + "/", StringComparison.Ordinal));
        if (isFile)
            files = [name.Path];
        if (files.Count == 0)
            throw snapshot.Unlisted ?? new UserError($"{repository} has no data files at '/{name.Path}'; it has "
                + string.Join(", ", snapshot.Names.Select(file => file.Split('/')[0]).Distinct().Take(NamesShown)));
        NoteUnlisted(repository, snapshot);
        var split = isFile || isPattern ? null : await SplitOf(repository, snapshot, rows, name);
        await snapshot.Fetch(split ?? files);
        return split is null && !isPattern ? Path.Combine(snapshot.Folder, name.Path)
            : DataSelection.Of(snapshot.Folder, split ?? files, snapshot.Derived);
    }

    private async Task<IReadOnlyList<string>?> SplitOf(HubRepository repository, HubSnapshot snapshot, List<string> rows, HubName name)
    {
        await snapshot.Fetch([DataCard.File]);
        var card = snapshot.Has(DataCard.File) ? Path.Combine(snapshot.Folder, DataCard.File) : null;
        var called = name.Path.Length == 0 ? $"{repository}" : $"{repository}/{name.Path}";
        if (DataSplits.Choose(called, card, rows, name.Path, name.Choice) is not var (split, others))
            return null;
        if (name.Choice is null && others.Length > 0)
            say(DataSelection.Note(called, split, others));
        return split.Files;
    }

    // A single file is whole if it is there, so the hub need not be asked.
    private string? CachedFile(HubRepository repository, string name) =>
        settings.Folders.CommitOf(repository.Folder, repository.Revision) is { } commit
            && Path.Combine(settings.Folders.Cache, repository.Folder, "snapshots", commit, name) is var file && HubSnapshot.IsThere(file)
            ? file : null;

    private void NoteUnlisted(HubRepository repository, HubSnapshot snapshot)
    {
        if (snapshot.Unlisted is not null)
            say($"note: reading what the cache has of {repository}; the hub was not there to say whether files are missing");
    }

    private static bool IsNeededFile(string name) => Configs.Contains(name) || name is "tokenizer.json" or "tokenizer.model";

    private static bool IsDescribed(string folder) =>
        AdapterFolder.IsAdapter(folder) || File.Exists(Path.Combine(folder, Configs[0])) && ModelFolder.HasTokenizer(folder);

    private static string OtherModels(HubRepository repository, HubSnapshot snapshot)
    {
        var folders = string.Join(", ", snapshot.Names.Where(file => Configs.Contains(Path.GetFileName(file)) && file.Contains('/'))
            .Select(file => file[..file.LastIndexOf('/')]).Distinct().Take(NamesShown));
        return (folders.Length > 0 ? $", or one of its folders as {repository}/FOLDER: {folders}" : "")
            + (GgufNames(snapshot) is { Length: > 0 } names ? $", or one of its files as {repository}/FILE: {names}" : "");
    }

    private static string GgufNames(HubSnapshot snapshot) =>
        string.Join(", ", snapshot.Names.Where(name => name.EndsWith(GgufFolder.Extension, StringComparison.Ordinal)));

    // One file, or as many as the names of shards say.
    private static bool AreWhole(List<string> weights) => weights.Select(file => Weights().Match(Path.GetFileName(file)).Groups["of"])
        .Any(shards => !shards.Success || int.Parse(shards.Value) <= weights.Count);

    [GeneratedRegex(@"^(?!consolidated)[^/]+?(-of-(?<of>[0-9]{1,6}))?\.safetensors$")]
    private static partial Regex Weights();

    [GeneratedRegex(@"^(?!seal\.json)([^/]+\.(json|jinja|model)|additional_chat_templates/tool_use\.jinja|merges\.txt|README\.md)$")]
    private static partial Regex Description();
}
