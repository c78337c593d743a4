using SelfJudge.Abstractions;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Grains.Judging;

/// <summary>A judge that a judge replica has, as other grains ask it.</summary>
internal sealed class RemoteJudge(IGrainFactory grains, string host, string model, IReadOnlyList<string> templates,
    IJudgeWeights? weights = null) : IJudge
{
    public async Task<Judgments> Compare(Candidates candidates, IReadOnlyList<(int First, int Second)> pairs, Cohort? cohort,
        CancellationToken cancellation)
    {
        var request = new CompareRequest(model, templates, candidates.Prompt, candidates.Texts, [.. pairs], cohort,
            candidates.Ids is { } ids ? [.. ids.Completions.Select(c => new ResponseIds(ids.Prompt, c))] : null, weights);
        var response = await grains.GetGrain<IComparingGrain>(host).Compare(request, cancellation);
        return new Judgments([.. response.Verdicts.Select(verdict => new PairJudgment(verdict))]) { Grades = response.Grades };
    }
}
