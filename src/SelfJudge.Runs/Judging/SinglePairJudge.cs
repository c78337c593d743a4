using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Judging;

/// <summary>Asks a judge about one pair at a time, for callers that have no more.</summary>
internal sealed class SinglePairJudge(IJudge judge) : IPairJudge
{
    public static IPairJudge Of(IJudge judge) => (judge as PairwiseJudge)?.Inner ?? judge as IPairJudge ?? new SinglePairJudge(judge);

    public async Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, CancellationToken cancellation) =>
        (await judge.Compare(new Candidates(prompt, [first, second]), [(0, 1)], null, cancellation)).OfTwo;
}
