using System.Text.Json;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Abstractions;

/// <summary>What gives each of a prompt's completions a score. Graders are known by their judge's name.</summary>
internal enum Scorer { None, RewardModel, Grades }

/// <summary>How a prompt's completions are scored and watched.</summary>
[GenerateSerializer, Immutable, Alias("sj.Scoring")]
internal sealed record Scoring([property: Id(0)] Scorer Scorer)
{
    /// <summary>What grades them on top of the judge's model; null if the model judges by itself.</summary>
    [Id(1)]
    public IJudgeWeights? Weights { get; init; }

    /// <summary>A probe on the reference that only measures relevance, beside a judge of another kind.</summary>
    [Id(2)]
    public Probe? Guard { get; init; }

    /// <summary>Whether the reference judges in the place of the stage's probe, because it was the better judge.</summary>
    [Id(3)]
    public bool IsByReference { get; init; }

    [Id(4)]
    public bool MeasuresKl { get; init; }

    /// <summary>Whether the signs of drift that revision 4 added are reported.</summary>
    [Id(5)]
    public bool WatchesRelevance { get; init; }

    /// <summary>Whether the trainer needs every completion with its score, for a teacher or a distance.</summary>
    [Id(6)]
    public bool SendsScores { get; init; }

    /// <summary>The id of the reference on the policy's host.</summary>
    [Id(7)]
    public string Reference { get; init; } = "";

    /// <summary>Only so many tokens of each sample are learned and count toward the distance; null for all.</summary>
    [Id(8)]
    public int? LearnedTokens { get; init; }

    /// <summary>What holds a task's samples to its format; null if they are free.</summary>
    [Id(9)]
    public ReplySteering? Steering { get; init; }

    /// <summary>What a probe's labels have made of its rules; null under another judge.</summary>
    public ProbeRules? Rules => (Weights as Probe)?.Rules;

    /// <summary>A sample with only the tokens that are learned. Its text stays whole, as the judge read it.</summary>
    public Completion Learned(Completion sample) => LearnedTokens is { } most && sample.Ids.Length > most
        ? sample with { Ids = sample.Ids[..most], LogProbs = sample.LogProbs[..most] } : sample;
}

/// <summary>A completion with its judge's grade, and the score that decides its matches, which includes any prior.</summary>
[GenerateSerializer, Immutable, Alias("sj.ScoredCompletion")]
internal sealed record ScoredCompletion([property: Id(0)] int[] PromptIds, [property: Id(1)] Completion Completion,
    [property: Id(2)] double Grade, [property: Id(3)] double Score);

[GenerateSerializer, Immutable, Alias("sj.FaithfulnessScore")]
internal record struct FaithfulnessSurrogate([property: Id(0)] string Json, [property: Id(1)] PackedHabits? Cells);

[RegisterConverter]
internal sealed class FaithfulnessConverter : IConverter<FaithfulnessScore, FaithfulnessSurrogate>
{
    public FaithfulnessScore ConvertFromSurrogate(in FaithfulnessSurrogate surrogate) =>
        JsonSerializer.Deserialize<FaithfulnessScore>(surrogate.Json)! with { Cells = surrogate.Cells?.Unpack() };

    public FaithfulnessSurrogate ConvertToSurrogate(in FaithfulnessScore value) => new(
        JsonSerializer.Serialize(value with { Cells = null }),
        value.Cells is null ? null : PackedHabits.Of(value.Cells));
}

[GenerateSerializer, Immutable, Alias("sj.Probe")]
internal record struct ProbeSurrogate([property: Id(0)] string Json);

[RegisterConverter]
internal sealed class ProbeConverter : IConverter<Probe, ProbeSurrogate>
{
    public Probe ConvertFromSurrogate(in ProbeSurrogate surrogate) => Probe.FromJson(surrogate.Json);

    public ProbeSurrogate ConvertToSurrogate(in Probe value) => new(value.ToJson());
}
