using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Preferences.Judging;

/// <summary>A judge that passes each pair separately to an inner judge. Disposing it disposes the inner judge.</summary>
public sealed class PairwiseJudge(IPairJudge judge) : IJudge, IDisposable
{
    /// <summary>The wrapped judge.</summary>
    public IPairJudge Inner => judge;

    public async Task<Judgments> Compare(Candidates candidates, IReadOnlyList<(int First, int Second)> pairs, Cohort? cohort,
        CancellationToken cancellation) =>
        new(await Task.WhenAll(pairs.Select(pair =>
            judge.Judge(candidates.Prompt, candidates.Texts[pair.First], candidates.Texts[pair.Second], cancellation))));

    public void Dispose() => (judge as IDisposable)?.Dispose();
}
