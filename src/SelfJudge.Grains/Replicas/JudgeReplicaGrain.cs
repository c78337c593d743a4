using System.Runtime.CompilerServices;
using Orleans.Concurrency;
using Orleans.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Grains.Placement;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Grains.Replicas;

/// <summary>
/// Judges with its silo's model host, or with a judge that is not a model on that host. Calls interleave, so that the rounds of many
/// tournaments reach the host together.
/// </summary>
[Reentrant, OnModelHost(byKey: true), Immovable, GrainType("judge-replica")]
public sealed class JudgeReplicaGrain(IModelHost host, ChatJudges chats) : Grain, IJudgeReplicaGrain, IComparingGrain
{
    public async Task<IReadOnlyList<Verdict>> Judge(JudgeRequest request, CancellationToken cancellation)
    {
        var compared = new CompareRequest(request.Model, request.Templates, request.Turns,
            [.. request.Pairs.SelectMany(p => new[] { p.First, p.Second })], [.. request.Pairs.Select((_, i) => (2 * i, 2 * i + 1))],
            request.Cohort, null);
        return (await ((IComparingGrain)this).Compare(compared, cancellation)).Verdicts;
    }

    // Use the thread pool: the grain's own thread would encode a batch's prompts one by one while the device waits.
    Task<CompareResponse> IComparingGrain.Compare(CompareRequest request, CancellationToken cancellation) => Task.Run(async () =>
    {
        var judgments = await chats.Of(request.Model, host, request.Templates, request.Weights).Compare(
            CompareRequest.CandidatesOf(request.Turns, request.Texts, request.Sampled), request.Pairs, request.Cohort, cancellation);
        return new CompareResponse([.. judgments.Verdicts], judgments.Grades?.ToList());
    }, cancellation);

    Task<double?[]> IComparingGrain.Score(ScoreRequest request, CancellationToken cancellation) =>
        request.Ask(chats.Graders.Find, cancellation);

    async IAsyncEnumerable<(int Done, Probe? Fitted)> IComparingGrain.FitRelevance(string model,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var fit = new RelevanceFit(new ProbeReader(host, model));
        await foreach (var done in fit.Run(cancellation))
            yield return (done, null);
        yield return (RelevanceFit.Prompts, new Probe { Relevance = fit.Head });
    }

    public Task<IReadOnlyList<double>> Reward(RewardRequest request, CancellationToken cancellation) =>
        RewardJudge.Rewards(host, request, cancellation);
}
