using System.Text.RegularExpressions;
using SelfJudge.Answering.Hub;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>Gives a path to what users name without one: ORG/NAME of the Hugging Face hub, or a run's checkpoint. All else stays.</summary>
internal static partial class LocalPaths
{
    private static readonly HubCache Hub = new(new HubSettings(Environment.GetEnvironmentVariable), Notes.Say);

    /// <param name="withWeights">False where configuration and tokenizer are enough.</param>
    public static string OfModel(string named, bool withWeights = true) => CheckpointExport.FolderOf(named)
        ?? (OnHub(named) is (var id, "") ? Hub.Model(id, withWeights).GetAwaiter().GetResult() : named);

    /// <summary>The model that an adapter says it stands on; null where it names none.</summary>
    public static string? OfBaseModel(string adapter) => AdapterFolder.ReadConfig(adapter).BaseModel is { } named ? OfModel(named) : null;

    /// <summary>ORG/NAME may go on with a file or a folder of the data set.</summary>
    public static string OfData(string named) => OnHub(named) is var (id, path) ? Hub.Data(id, path).GetAwaiter().GetResult() : named;

    // A mistyped path below a folder that is here is not sent anywhere.
    private static (string Id, string Path)? OnHub(string named) =>
        Name().Match(named) is { Success: true, Groups: var parts } && parts["owner"].Value is var owner and not RunNames.Root
            && !Path.Exists(owner) && RunNames.TryFind(named) is null ? (parts["id"].Value, parts["path"].Value.Trim('/')) : null;

    [GeneratedRegex(@"^(?<id>(?<owner>\w[\w.-]*)/\w[\w.-]*)(?<!\.(jsonl?|gz|parquet|csv|tsv))(?<path>(/[^/.][^/]*)*/?)\z")]
    private static partial Regex Name();
}
