using SelfJudge.Answering.Hub;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>Gives a folder to what users name otherwise: ORG/NAME of the Hugging Face hub, a GGUF file, or a run's checkpoint.</summary>
internal static class LocalPaths
{
    private static readonly HubCache Hub = new(new HubSettings(Environment.GetEnvironmentVariable), Notes.Say);

    /// <param name="withWeights">False where configuration and tokenizer are enough.</param>
    /// <param name="needsTokenizer">False where the model is of use even if its tokenizer cannot be read.</param>
    public static string OfModel(string named, bool withWeights = true, bool needsTokenizer = true) =>
        CheckpointExport.FolderOf(named) ?? OnHub(named) switch
        {
            { Choice: { } choice } =>
                throw new UserError($"{named}: a model has no part :{choice}; a revision is named as ORG/NAME@REVISION"),
            { } name when IsGguf(name.Path) => GgufFolder.Of(Hub.ModelFile(name).GetAwaiter().GetResult()),
            { } name when !IsGguf(name.Id) => Hub.Model(name, withWeights, needsTokenizer).GetAwaiter().GetResult(),
            _ => OfFile(named),
        };

    /// <summary>Whether a model's name leads neither to something on this disk nor to the hub.</summary>
    public static bool IsMissing(string named) => OnHub(named) is null && RunNames.TryFind(named) is null
        && !Path.Exists(CheckpointExport.FolderOf(named) ?? named);

    /// <summary>The folder of a GGUF file; any other path stays.</summary>
    public static string OfFile(string path) => IsGguf(path) && File.Exists(path) ? GgufFolder.Of(path) : path;

    /// <summary>The model that an adapter says it stands on, at the revision that it says; null where it names none.</summary>
    public static string? OfBaseModel(string adapter, bool needsTokenizer = true)
    {
        // An adapter that cannot be used is refused before its base model is downloaded.
        _ = AdapterFolder.ReadConfig(adapter);
        var (named, revision) = AdapterFolder.BaseOf(adapter);
        if (named is null)
            return null;
        named = RunOrigin.LocateFrom(adapter, named);
        if (revision is null || HubName.Parse(named) is not { Path: "", Choice: null } name || Path.Exists(named))
            return OfModel(named, needsTokenizer: needsTokenizer);
        return HubFolders.IsRevision(revision)
            ? Hub.Model(name with { Revision = revision }, withWeights: true, needsTokenizer).GetAwaiter().GetResult()
            : throw new UserError($"the adapter in {adapter} has the revision '{revision}', which is no branch, tag or commit: correct "
                + "it in its adapter_config.json");
    }

    /// <summary>An adapter that is to be put onto a model's folder. Says so if it was made for another revision of that model.</summary>
    public static string OfAdapter(string named, string? model)
    {
        var adapter = OfModel(named);
        if (model is not null && AdapterFolder.IsAdapter(adapter) && HubFolders.ModelAt(model) is var (id, commit)
            && AdapterFolder.BaseOf(adapter) is (var trainedOn, { } revision) && trainedOn == id && revision != commit
            && HubFolders.OfProcess.FindModel(id, revision) != model)
            Notes.Say($"warning: the adapter {named} was made for {id}@{revision}, and is put onto the commit {commit}; name that "
                + "revision as the model, or the adapter alone");
        return adapter;
    }

    /// <summary>ORG/NAME may go on with a revision, and a file, a folder or a pattern. It and a folder may end with :SUBSET or
    /// :SPLIT.</summary>
    public static string OfData(string named)
    {
        if (Directory.Exists(named))
            return DataSelection.OfFolder(named, null, Notes.Say);
        if (!File.Exists(named) && named.LastIndexOf(':') is > 1 and var colon && Directory.Exists(named[..colon]))
            return DataSelection.OfFolder(named[..colon], named[(colon + 1)..], Notes.Say);
        return OnHub(named) is { } name ? Hub.Data(name).GetAwaiter().GetResult() : named;
    }

    private static bool IsGguf(string name) => name.EndsWith(GgufFolder.Extension, StringComparison.OrdinalIgnoreCase);

    // A mistyped path below a folder that is here is not sent anywhere.
    private static HubName? OnHub(string named) =>
        HubName.Parse(named) is { Owner: not RunNames.Root } name && !Path.Exists(name.Owner) && RunNames.TryFind(named) is null
            ? name : null;
}
