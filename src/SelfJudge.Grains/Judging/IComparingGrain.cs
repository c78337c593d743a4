using SelfJudge.Abstractions;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Grains.Judging;

/// <summary>A judge replica, asked about all completions of a prompt. Its key is the name of its model host.</summary>
[Alias("sj.IComparingGrain")]
internal interface IComparingGrain : IGrainWithStringKey
{
    [Alias("Compare"), ResponseTimeout(LongCalls.Limit)]
    Task<CompareResponse> Compare(CompareRequest request, CancellationToken cancellation);

    [Alias("Score"), ResponseTimeout(LongCalls.Limit)]
    Task<double?[]> Score(ScoreRequest request, CancellationToken cancellation);

    /// <summary>Yields the number of prompts that are done, and in the end a probe that has the relevance head.</summary>
    [Alias("FitRelevance")]
    IAsyncEnumerable<(int Done, Probe? Fitted)> FitRelevance(string model, CancellationToken cancellation);
}

/// <summary>The arguments of <see cref="IJudge.Compare"/> as they travel, with the judge's id and templates.</summary>
[GenerateSerializer, Immutable, Alias("sj.CompareRequest")]
internal sealed record CompareRequest(
    [property: Id(0)] string Model,
    [property: Id(1)] IReadOnlyList<string> Templates,
    [property: Id(2)] IReadOnlyList<Turn> Turns,
    [property: Id(3)] IReadOnlyList<string> Texts,
    [property: Id(4)] List<(int First, int Second)> Pairs,
    [property: Id(5)] Cohort? Cohort,
    [property: Id(6)] List<ResponseIds>? Sampled,
    [property: Id(7)] IJudgeWeights? Weights = null)
{
    public static Candidates CandidatesOf(IReadOnlyList<Turn> turns, IReadOnlyList<string> texts, IReadOnlyList<ResponseIds>? sampled) =>
        new(turns, texts) { Ids = sampled is [var first, ..] ? new SampledIds(first.Prompt, [.. sampled.Select(s => s.Response)]) : null };
}

/// <summary><see cref="Judgments"/> as they travel.</summary>
[GenerateSerializer, Immutable, Alias("sj.CompareResponse")]
internal sealed record CompareResponse([property: Id(0)] List<Verdict> Verdicts, [property: Id(1)] List<Grade>? Grades);

[GenerateSerializer, Immutable, Alias("sj.Grade")]
internal record struct GradeSurrogate([property: Id(0)] double[] Values, [property: Id(1)] string?[] Principles,
    [property: Id(2)] double? LogProb, [property: Id(3)] double? Relevance, [property: Id(4)] bool IsMissing,
    [property: Id(5)] string? Remark);

[RegisterConverter]
internal sealed class GradeConverter : IConverter<Grade, GradeSurrogate>
{
    public Grade ConvertFromSurrogate(in GradeSurrogate surrogate) =>
        new(surrogate.Values)
        {
            Principles = surrogate.Principles,
            LogProb = surrogate.LogProb,
            Relevance = surrogate.Relevance,
            IsMissing = surrogate.IsMissing,
            Remark = surrogate.Remark,
        };

    public GradeSurrogate ConvertToSurrogate(in Grade value) =>
        new([.. value.Values], [.. value.Principles], value.LogProb, value.Relevance, value.IsMissing, value.Remark);
}
