using System.Text.Json.Serialization;

namespace SelfJudge.Runs.Logs;

/// <summary>
/// A triplet as it is written to Parquet: with the columns of the first release too, for programs that read those. They come last, so
/// that readers which ignore the case of names find today's first.
/// </summary>
internal sealed class TripletFileRow : TripletRow
{
    [JsonPropertyName(nameof(RunStep)), JsonPropertyOrder(1)]
    public long FirstRunStep => RunStep;

    [JsonPropertyName(nameof(Stage)), JsonPropertyOrder(1)]
    public string FirstStage => Stage;

    [JsonPropertyName(nameof(Step)), JsonPropertyOrder(1)]
    public int FirstStep => Step;

    [JsonPropertyName(nameof(PromptIndex)), JsonPropertyOrder(1)]
    public int FirstPromptIndex => PromptIndex;

    [JsonPropertyName(nameof(Match)), JsonPropertyOrder(1)]
    public int FirstMatch => Match;

    [JsonPropertyName(nameof(Prompt)), JsonPropertyOrder(1)]
    public string FirstPrompt => Prompt[^1].Content;

    [JsonPropertyName(nameof(Chosen)), JsonPropertyOrder(1)]
    public string FirstChosen => Chosen[^1].Content;

    [JsonPropertyName(nameof(Rejected)), JsonPropertyOrder(1)]
    public string FirstRejected => Rejected[^1].Content;

    [JsonPropertyName(nameof(ChosenScore)), JsonPropertyOrder(1)]
    public double FirstChosenScore => ChosenScore;

    [JsonPropertyName(nameof(RejectedScore)), JsonPropertyOrder(1)]
    public double FirstRejectedScore => RejectedScore;

    [JsonPropertyName(nameof(OrdersAgree)), JsonPropertyOrder(1)]
    public bool FirstOrdersAgree => OrdersAgree;

    [JsonPropertyName(nameof(PolicyVersion)), JsonPropertyOrder(1)]
    public long FirstPolicyVersion => PolicyVersion;

    [JsonPropertyName(nameof(ChosenSeed)), JsonPropertyOrder(1)]
    public long FirstChosenSeed => ChosenSeed;

    [JsonPropertyName(nameof(RejectedSeed)), JsonPropertyOrder(1)]
    public long FirstRejectedSeed => RejectedSeed;

    [JsonPropertyName(nameof(PromptIds)), JsonPropertyOrder(1)]
    public List<int> FirstPromptIds => PromptIds;

    [JsonPropertyName(nameof(ChosenIds)), JsonPropertyOrder(1)]
    public List<int> FirstChosenIds => ChosenIds;

    [JsonPropertyName(nameof(RejectedIds)), JsonPropertyOrder(1)]
    public List<int> FirstRejectedIds => RejectedIds;
}
