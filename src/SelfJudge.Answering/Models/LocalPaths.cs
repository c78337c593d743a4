using System.Text.RegularExpressions;
using SelfJudge.Answering.Hub;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>Gives a folder to what users name otherwise: ORG/NAME of the Hugging Face hub, a GGUF file, or a run's checkpoint.</summary>
internal static partial class LocalPaths
{
    private static readonly HubCache Hub = new(new HubSettings(Environment.GetEnvironmentVariable), Notes.Say);

    /// <param name="withWeights">False where configuration and tokenizer are enough.</param>
    public static string OfModel(string named, bool withWeights = true) => CheckpointExport.FolderOf(named) ?? OnHub(named) switch
    {
        (var id, "") when !IsGguf(id) => Hub.Model(id, withWeights).GetAwaiter().GetResult(),
        var (id, file) when IsGguf(file) => GgufFolder.Of(Hub.ModelFile(id, file).GetAwaiter().GetResult()),
        _ => OfFile(named),
    };

    /// <summary>The folder of a GGUF file; any other path stays.</summary>
    public static string OfFile(string path) => IsGguf(path) && File.Exists(path) ? GgufFolder.Of(path) : path;

    /// <summary>The model that an adapter says it stands on; null where it names none.</summary>
    public static string? OfBaseModel(string adapter) => AdapterFolder.ReadConfig(adapter).BaseModel is { } named ? OfModel(named) : null;

    /// <summary>ORG/NAME may go on with a file or a folder of the data set.</summary>
    public static string OfData(string named) => OnHub(named) is var (id, path) ? Hub.Data(id, path).GetAwaiter().GetResult() : named;

    private static bool IsGguf(string name) => name.EndsWith(GgufFolder.Extension, StringComparison.OrdinalIgnoreCase);

    // A mistyped path below a folder that is here is not sent anywhere.
    private static (string Id, string Path)? OnHub(string named) =>
        Name().Match(named) is { Success: true, Groups: var parts } && parts["owner"].Value is var owner and not RunNames.Root
            && !Path.Exists(owner) && RunNames.TryFind(named) is null ? (parts["id"].Value, parts["path"].Value.Trim('/')) : null;

    [GeneratedRegex(@"^(?<id>(?<owner>\w[\w.-]*)/\w[\w.-]*)(?<!\.(jsonl?|gz|parquet|csv|tsv))(?<path>(/[^/.][^/]*)*/?)\z")]
    private static partial Regex Name();
}
