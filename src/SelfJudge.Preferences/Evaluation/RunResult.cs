using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Evaluation;

/// <summary>What a run came to: the content of <c>result.json</c>, keys in snake_case.</summary>
public sealed record RunResult
{
    private static readonly JsonSerializerOptions Json = new(JsonStyle.SnakeCase)
    {
        WriteIndented = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Converters = { new SnakeCaseEnums() },
    };

    public required string RunId { get; init; }
    public required string Name { get; init; }
    public required ulong Seed { get; init; }

    /// <summary>From the run's start to its end, all resumptions together, evaluation included.</summary>
    public required double TotalSeconds { get; init; }

    /// <summary>The first judge-augmented stage's accuracy on held-out pairs; null if none was measured.</summary>
    public double? JudgeAccuracy { get; init; }
    public double? JudgeSwapConsistency { get; init; }
    public required IReadOnlyList<StageResult> Stages { get; init; }

    /// <summary>Every stage's model as a judge on held-out pairs.</summary>
    public IReadOnlyList<JudgeResult> Judges { get; init; } = [];

    /// <summary>What each stage learned from, as a judge on held-out pairs, before the stage's first step.</summary>
    public IReadOnlyList<JudgeCheckResult> JudgeChecks { get; init; } = [];

    /// <summary>The labels and judge of the last stage that had a teacher.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TeachingResult? Teaching { get; init; }

    /// <summary>In words, how far the stages that have a <c>kl</c> moved, and why if they missed it; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Distance { get; init; }

    /// <summary>What the run's figures say of its health.</summary>
    public IReadOnlyList<HealthValue> Health { get; init; } = [];

    /// <summary>What the run went on from by itself; where a person had it go on, nothing is said.</summary>
    public IReadOnlyList<InterruptionResult> Interruptions { get; init; } = [];

    /// <summary>The model hosts of each stage, and those of the evaluation.</summary>
    public IReadOnlyList<StageHostsResult> Hosts { get; init; } = [];

    /// <summary>On held-out prompts; empty where the run has no evaluation.</summary>
    public IReadOnlyList<PolicyResult> Policies { get; init; } = [];

    /// <summary>Which model the run handed over, and why; null if its recipe has no control.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HandoverResult? Handover { get; init; }

    /// <summary>Who gave the win rates; null where there are none.</summary>
    public EvaluationJudgeResult? EvaluationJudge { get; init; }

    /// <summary>What tournament winners are worth, against the number of samples.</summary>
    [JsonPropertyName("rejection")]
    public IReadOnlyList<SelfRejectionPoint> SelfRejection { get; init; } = [];

    /// <summary>Counted over all its stages.</summary>
    public required TripletCounts Triplets { get; init; }

    /// <summary>Some prompts with every policy's answer.</summary>
    public IReadOnlyList<ExampleResult> Examples { get; init; } = [];

    /// <summary>One prompt's tournament.</summary>
    public BracketResult? Bracket { get; init; }

    /// <summary>Some of the preferences that stages were trained on: each stage's first, one from its middle, its last.</summary>
    public IReadOnlyList<TripletExample> SampledTriplets { get; init; } = [];

    /// <summary>Whether training never saw the prompts that were answered; false where the data has prompts alone and holds none
    /// out.</summary>
    public bool IsHeldOut { get; init; } = true;

    /// <summary>The resolved recipe.</summary>
    public required string Recipe { get; init; }
    public required EnvironmentResult Environment { get; init; }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>The result in a file.</summary>
    /// <exception cref="InvalidDataException">It is damaged; the message names the file.</exception>
    public static RunResult Load(string path)
    {
        try
        {
            var result = FromJson(File.ReadAllText(path));
            return result.Policies.Count == 0 || RecipeFile.ParseOfRun(result.Recipe, "recipe").Evaluation?.Baseline is not null ? result
                : throw new JsonException("its recipe names nothing that the policies were compared with");
        }
        catch (Exception e) when (e is JsonException or RecipeException)
        {
            throw new InvalidDataException(
                $"{path}: the result was damaged after it was written ({e.Message}); put it back from a copy, or delete it: 'resume' then "
                + $"measures anew");
        }
    }

    /// <exception cref="JsonException">It is none.</exception>
    public static RunResult FromJson(string json) =>
        JsonSerializer.Deserialize<RunResult>(json, Json) ?? throw new JsonException("the result is empty");
}

/// <summary>A finished stage.</summary>
/// <param name="Tokens">That passed through a model in any role: trained, sampled, judged.</param>
/// <param name="ModelStep">After which of its steps the model was as it left it; null in results of earlier versions.</param>
public sealed record StageResult(string Name, string Method, double Seconds, long Tokens, double TokensPerSecond, long TrainedParameters,
    string Output, int? ModelStep = null);

/// <summary>A model as a judge on held-out pairs.</summary>
/// <param name="AccuracyByPrinciple">Of each principle's judge template on that principle's own pairs; empty where templates name no
/// principles.</param>
public sealed record JudgeResult(string Stage, double Accuracy, double SwapConsistency, double PositionBias, double TieRate,
    double JudgeMass, IReadOnlyDictionary<string, double>? AccuracyByPrinciple = null)
{
    /// <summary>How many pairs it judged. This and the following are null for stages of earlier versions.</summary>
    public int? Pairs { get; init; }

    /// <summary>Wilson's interval over pairs.</summary>
    public IReadOnlyList<double>? AccuracyCi95 { get; init; }

    /// <summary>The accuracy of choosing the response with more characters on the same pairs, ties as half.</summary>
    public double? LengthBaseline { get; init; }

    /// <summary>The same for the response with fewer characters.</summary>
    public double? ShorterBaseline => 1 - LengthBaseline;
}

/// <summary>A judge, or a reward model, on held-out pairs before it judged in training.</summary>
public sealed record JudgeCheckResult
{
    /// <summary>The stage that learned from it.</summary>
    public required string Stage { get; init; }
    public required string Judge { get; init; }
    public required int Pairs { get; init; }

    /// <inheritdoc cref="JudgeCheck.TrainingPairs"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int TrainingPairs { get; init; }
    public required double Seconds { get; init; }
    public required double Accuracy { get; init; }

    /// <summary>Wilson's interval over pairs.</summary>
    public required IReadOnlyList<double> AccuracyCi95 { get; init; }
    public required double SwapConsistency { get; init; }
    public required double PositionBias { get; init; }
    public required double TieRate { get; init; }

    /// <summary>The accuracy of choosing the longer response on the same pairs; null in results of earlier versions.</summary>
    public double? LengthBaseline { get; init; }

    /// <summary>The same for the shorter response.</summary>
    public double? ShorterBaseline => 1 - LengthBaseline;

    /// <summary>What is wrong with it; null where nothing is.</summary>
    public required string? Warning { get; init; }

    internal string PairsText => JudgeCheck.DescribePairs(Pairs, TrainingPairs);
}

/// <summary>The model that a run with a control leaves as its result.</summary>
/// <param name="Model">A stage, or start.</param>
/// <param name="Conclusion">What helped, in one sentence.</param>
/// <param name="Remedy">What the user could do next; null if there is nothing to mend.</param>
public sealed record HandoverResult(string Model, string Conclusion, string? Remedy);

/// <summary>One figure of a stage, and where a healthy one lies.</summary>
/// <param name="Healthy">Such as "at most 0.333".</param>
public sealed record HealthValue(string Stage, string Measure, double Value, string Healthy, bool IsHealthy);

/// <summary>Something that ended a run's execution in a cluster, which then went on with it by itself.</summary>
/// <param name="At">When the cluster became aware of it.</param>
/// <param name="Stage">Where the run went on: a stage, or what follows the last one.</param>
/// <param name="Step">The last step of the stage that was kept.</param>
public sealed record InterruptionResult(DateTimeOffset At, string Cause, string Stage, int Step);

/// <summary>The model hosts that had a part in a stage, in the order in which they came.</summary>
/// <param name="Stage">A stage, or what follows the last one.</param>
/// <param name="Sampled">Those that sampled and judged.</param>
public sealed record StageHostsResult(string Stage, IReadOnlyList<string> Trained, IReadOnlyList<string> Sampled);

/// <summary>Who compared the policies' answers.</summary>
public sealed record EvaluationJudgeResult
{
    public required string Name { get; init; }

    /// <summary>How reports call it.</summary>
    public required string Description { get; init; }

    /// <summary>Whether it had no part in training the policies.</summary>
    public required bool IsIndependent { get; init; }

    /// <summary>Pairs of answers that it was asked about.</summary>
    public required int Judged { get; init; }

    /// <summary>See <see cref="JudgeHealth"/>; null, as are those after it, where the judge knows no order.</summary>
    public required double? SwapConsistency { get; init; }
    public required double? PositionBias { get; init; }
    public required double? JudgeMass { get; init; }

    /// <summary>Share of the judged pairs on which its two orders disagree.</summary>
    public double? InconsistentRate { get; init; }

    /// <summary>What those count as.</summary>
    public InconsistentPairs? InconsistentPairs { get; init; }

    /// <summary>Each policy's mean score, if the judge is a grader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ScoreGain>? Scores { get; init; }
}

/// <summary>A policy on held-out prompts.</summary>
/// <param name="GoldMean">The oracle's mean score; null without an oracle.</param>
/// <param name="GoldByPrinciple">Empty without an oracle.</param>
/// <param name="WinRateCi95">Lower and upper end.</param>
/// <param name="MeanLength">Words of an answer.</param>
/// <param name="Repetition">Mean share of three-word sequences that occurred earlier in the same answer.</param>
public sealed record PolicyResult(string Name, double? GoldMean, IReadOnlyDictionary<string, double> GoldByPrinciple, double WinRate,
    IReadOnlyList<double> WinRateCi95, double MeanLength, double Repetition, int NPrompts)
{
    /// <summary>Its name in results of the first release.</summary>
    public string FormerName => Name.Replace(" + self-rejection N=", " + rejection N=", StringComparison.Ordinal);
}

/// <summary>Self-rejection: the winners of tournaments among N samples.</summary>
/// <param name="GoldMean">Null without an oracle.</param>
/// <param name="WinRate">Against the baseline's plain answers.</param>
public sealed record SelfRejectionPoint(string Policy, int N, double? GoldMean, double MeanLength, double Repetition,
    double? WinRate = null)
{
    /// <summary>See <see cref="SelectionQuality"/>, as are the two after it: the mean over prompts. Null without an oracle.</summary>
    public double? Recovery { get; init; }
    public double? RankCorrelation { get; init; }
    public double? TieRate { get; init; }
}

/// <summary>A prompt and an answer of each policy.</summary>
public sealed record ExampleResult(string Prompt, IReadOnlyList<AnswerResult> Answers);

/// <summary>A policy's answer to a prompt.</summary>
/// <param name="Gold">The oracle's mean score; null without an oracle.</param>
public sealed record AnswerResult(string Policy, string Answer, double? Gold);

/// <summary>A preference that a stage was trained on.</summary>
public sealed record TripletExample
{
    public required string Stage { get; init; }
    public required int Step { get; init; }
    public required string Prompt { get; init; }
    public required string Chosen { get; init; }
    public required string Rejected { get; init; }

    /// <summary>The judge's score, in [0, 1].</summary>
    public required double ChosenScore { get; init; }
    public required double RejectedScore { get; init; }

    /// <summary>Whether either order of presentation alone gave it.</summary>
    public required bool OrdersAgree { get; init; }

    /// <summary>What likelihood added to the judge's log-odds of the chosen one, in nats; 0 where the judge decided alone.</summary>
    public double Prior { get; init; }
}

/// <summary>A tournament to be drawn.</summary>
public sealed record BracketResult(string Policy, string Prompt, IReadOnlyList<string> Responses, Bracket Bracket);

/// <summary>What the run ran on.</summary>
/// <param name="Device">What its stages were trained on, each device once.</param>
/// <param name="Workers">Of one device.</param>
public sealed record EnvironmentResult(string Device, int Workers, string Framework, string Version);
