using SelfJudge.Abstractions;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Grains.Replicas;

/// <summary>A model of ours as a judge, on a host that has loaded it.</summary>
public sealed class ReplicaJudge(IJudgeReplicaGrain replica, string model, IReadOnlyList<string> templates) : IPairJudge
{
    public Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, CancellationToken cancellation) =>
        Judge(prompt, first, second, null, cancellation);

    /// <param name="cohort">If given, all pairs with its key form one device batch of fixed composition.</param>
    public async Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, Cohort? cohort,
        CancellationToken cancellation) => new(
        (await replica.Judge(new JudgeRequest(model, prompt, [new ResponsePair(first, second)], templates, cohort), cancellation))[0]);
}
