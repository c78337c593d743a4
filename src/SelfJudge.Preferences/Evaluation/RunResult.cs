using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Evaluation;

/// <summary>The result of a run: the content of <c>result.json</c>, with keys in snake_case.</summary>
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

    /// <summary>The check of each stage's judge on held-out pairs, made before the stage's first step.</summary>
    public IReadOnlyList<JudgeCheckResult> JudgeChecks { get; init; } = [];

    /// <summary>The labels and judge of the last stage that had a teacher.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TeachingResult? Teaching { get; init; }

    /// <summary>Describes how far the stages with a <c>kl</c> target moved, and why any missed it; null if no stage has one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Distance { get; init; }

    /// <summary>Describes the drift that ended a continued run's learning; null if there was none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Drift { get; init; }

    /// <summary>Null unless the run continues another, and was measured against it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public YardstickResult? Yardstick { get; init; }

    /// <summary>
    /// Whether a continued run hands on the model that it began with. <see cref="Handover"/> says why.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRejected { get; init; }

    /// <summary>Null unless the run has learned a task from examples.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TaskResult? Task { get; init; }

    /// <summary>Null unless the run was plain SFT on single answers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SupervisedResult? Supervised { get; init; }

    /// <summary>The run's health indicators.</summary>
    public IReadOnlyList<HealthValue> Health { get; init; } = [];

    /// <summary>The interruptions from which the run resumed automatically. Manual resumptions are not listed.</summary>
    public IReadOnlyList<InterruptionResult> Interruptions { get; init; } = [];

    /// <summary>The model hosts of each stage, and those of the evaluation.</summary>
    public IReadOnlyList<StageHostsResult> Hosts { get; init; } = [];

    /// <summary>Each policy's results on held-out prompts; empty if the run has no evaluation.</summary>
    public IReadOnlyList<PolicyResult> Policies { get; init; } = [];

    /// <summary>Which model the run handed over, and why; null unless it has a control or was rejected.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HandoverResult? Handover { get; init; }

    /// <summary>The judge that gave the win rates; null if there are none.</summary>
    public EvaluationJudgeResult? EvaluationJudge { get; init; }

    /// <summary>The quality of tournament winners as a function of the number of samples.</summary>
    [JsonPropertyName("rejection")]
    public IReadOnlyList<SelfRejectionPoint> SelfRejection { get; init; } = [];

    /// <summary>The triplet counts, summed over all stages.</summary>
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

    /// <summary>Reads a result from a file.</summary>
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

    /// <exception cref="JsonException">The text is not a valid result.</exception>
    public static RunResult FromJson(string json) =>
        JsonSerializer.Deserialize<RunResult>(json, Json) ?? throw new JsonException("the result is empty");
}

/// <summary>A finished stage.</summary>
/// <param name="Tokens">The tokens that passed through a model in any role: trained, sampled or judged.</param>
/// <param name="ModelStep">The step whose weights were saved; null in results of earlier versions.</param>
public sealed record StageResult(string Name, string Method, double Seconds, long Tokens, double TokensPerSecond, long TrainedParameters,
    string Output, int? ModelStep = null);

/// <summary>A model as a judge on held-out pairs.</summary>
/// <param name="AccuracyByPrinciple">The accuracy of each principle's judge template on that principle's own pairs; empty if the templates
/// name no principles.</param>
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

/// <summary>The check of a judge or reward model on held-out pairs, made before it is used in training.</summary>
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

    /// <inheritdoc cref="JudgeCheck.PreferenceAccuracy"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PreferenceAccuracy { get; init; }

    /// <summary>A warning about the judge; null if the check found no problem.</summary>
    public required string? Warning { get; init; }

    internal string PairsText => JudgeCheck.DescribePairs(Pairs, TrainingPairs);
}

/// <summary>The model that a run with a control leaves as its result.</summary>
/// <param name="Model">A stage, or start.</param>
/// <param name="Conclusion">What helped, in one sentence.</param>
/// <param name="Remedy">What the user could do next; null if there is nothing to fix.</param>
public sealed record HandoverResult(string Model, string Conclusion, string? Remedy);

/// <summary>One health measure of a stage, with its healthy range.</summary>
/// <param name="Healthy">Such as "at most 0.333".</param>
public sealed record HealthValue(string Stage, string Measure, double Value, string Healthy, bool IsHealthy);

/// <summary>An interruption of a run on a cluster, after which the cluster resumed the run automatically.</summary>
/// <param name="At">When the cluster detected the interruption.</param>
/// <param name="Stage">Where the run resumed: a stage, or the activity after the last stage.</param>
/// <param name="Step">The last step of the stage that was kept.</param>
public sealed record InterruptionResult(DateTimeOffset At, string Cause, string Stage, int Step);

/// <summary>The model hosts that took part in a stage, in the order in which they joined.</summary>
/// <param name="Stage">A stage, or the activity after the last stage.</param>
/// <param name="Sampled">The hosts that sampled and judged.</param>
public sealed record StageHostsResult(string Stage, IReadOnlyList<string> Trained, IReadOnlyList<string> Sampled);

/// <summary>The judge that compared the policies' answers.</summary>
public sealed record EvaluationJudgeResult
{
    public required string Name { get; init; }

    /// <summary>The judge's name in reports.</summary>
    public required string Description { get; init; }

    /// <summary>Whether it had no part in training the policies.</summary>
    public required bool IsIndependent { get; init; }

    /// <summary>Pairs of answers that it was asked about.</summary>
    public required int Judged { get; init; }

    /// <summary>See <see cref="JudgeHealth"/>. This and the following are null if the judge uses no order of presentation.</summary>
    public required double? SwapConsistency { get; init; }
    public required double? PositionBias { get; init; }
    public required double? JudgeMass { get; init; }

    /// <summary>Share of the judged pairs on which its two orders disagree.</summary>
    public double? InconsistentRate { get; init; }

    /// <summary>How inconsistent pairs are counted.</summary>
    public InconsistentPairs? InconsistentPairs { get; init; }

    /// <summary>Each policy's mean score, if the judge is a grader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ScoreGain>? Scores { get; init; }
}

/// <summary>A policy on held-out prompts.</summary>
/// <param name="GoldMean">The oracle's mean score; null without an oracle.</param>
/// <param name="GoldByPrinciple">Empty without an oracle.</param>
/// <param name="WinRateCi95">Lower and upper end.</param>
/// <param name="MeanLength">The mean number of words in an answer.</param>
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
    /// <summary>The mean over prompts; null without an oracle. See <see cref="SelectionQuality"/> for this and the next two.</summary>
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

    /// <summary>Whether each order of presentation alone gives this preference.</summary>
    public required bool OrdersAgree { get; init; }

    /// <summary>The prior added to the judge's log-odds of the chosen response, in nats; 0 if the judge decided alone.</summary>
    public double Prior { get; init; }
}

/// <summary>A tournament for display.</summary>
public sealed record BracketResult(string Policy, string Prompt, IReadOnlyList<string> Responses, Bracket Bracket);

/// <summary>The hardware and software of a run.</summary>
/// <param name="Device">The distinct devices on which its stages were trained.</param>
/// <param name="Workers">The number of workers of one device.</param>
public sealed record EnvironmentResult(string Device, int Workers, string Framework, string Version);
