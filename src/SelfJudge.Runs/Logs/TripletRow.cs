using System.Text.Json.Serialization;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Logs;

/// <summary>A triplet that was trained on, and where it came from: one row of <c>triplets.parquet</c>. The prompt and responses are stored
/// as turns in TRL's columns.</summary>
public class TripletRow
{
    [JsonPropertyName("run_step")]
    public long RunStep { get; set; }

    [JsonPropertyName("stage")]
    public string Stage { get; set; } = "";

    [JsonPropertyName("step")]
    public int Step { get; set; }

    [JsonPropertyName("prompt_index")]
    public int PromptIndex { get; set; }

    [JsonPropertyName("match")]
    public int Match { get; set; }

    [JsonPropertyName("prompt")]
    public List<TurnColumns> Prompt { get; set; } = [];

    [JsonPropertyName("chosen")]
    public List<TurnColumns> Chosen { get; set; } = [];

    [JsonPropertyName("rejected")]
    public List<TurnColumns> Rejected { get; set; } = [];

    [JsonPropertyName("chosen_score")]
    public double ChosenScore { get; set; }

    [JsonPropertyName("rejected_score")]
    public double RejectedScore { get; set; }

    [JsonPropertyName("orders_agree")]
    public bool OrdersAgree { get; set; }

    /// <summary>The likelihood prior added to the judge's log-odds of the chosen response, in nats; 0 if the judge decided alone.</summary>
    [JsonPropertyName("prior")]
    public double Prior { get; set; }

    [JsonPropertyName("policy_version")]
    public long PolicyVersion { get; set; }

    // Seeds are unsigned 64-bit numbers and the columns are signed. The bits are the same.
    [JsonPropertyName("chosen_seed")]
    public long ChosenSeed { get; set; }

    [JsonPropertyName("rejected_seed")]
    public long RejectedSeed { get; set; }

    [JsonPropertyName("prompt_ids")]
    public List<int> PromptIds { get; set; } = [];

    [JsonPropertyName("chosen_ids")]
    public List<int> ChosenIds { get; set; } = [];

    [JsonPropertyName("rejected_ids")]
    public List<int> RejectedIds { get; set; } = [];

    /// <param name="prompt">The batch's prompt, with all its turns.</param>
    internal static IEnumerable<TripletRow> Of(long runStep, TripletBatch batch, IReadOnlyList<Turn> prompt) =>
        batch.Triplets.Select(t => Of(runStep, batch, t, prompt));

    private static TripletRow Of(long runStep, TripletBatch batch, Triplet triplet, IReadOnlyList<Turn> prompt) => new()
    {
        RunStep = runStep,
        Stage = batch.Stage,
        Step = batch.Step,
        PromptIndex = batch.PromptIndex,
        Match = triplet.Match,
        Prompt = TurnColumns.Of([.. prompt.SkipLast(1), new Turn(Role.User, triplet.Prompt)]),
        Chosen = TurnColumns.OfResponse(triplet.Chosen.Text),
        Rejected = TurnColumns.OfResponse(triplet.Rejected.Text),
        ChosenScore = triplet.ChosenScore,
        RejectedScore = triplet.RejectedScore,
        OrdersAgree = triplet.OrdersAgree,
        Prior = triplet.Prior,
        PolicyVersion = Math.Min(triplet.Chosen.PolicyVersion, triplet.Rejected.PolicyVersion),
        ChosenSeed = (long)triplet.Chosen.Seed,
        RejectedSeed = (long)triplet.Rejected.Seed,
        PromptIds = [.. triplet.PromptIds],
        ChosenIds = [.. triplet.Chosen.Ids],
        RejectedIds = [.. triplet.Rejected.Ids],
    };
}
