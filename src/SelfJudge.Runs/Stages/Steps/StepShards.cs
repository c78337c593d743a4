using System.Collections.Concurrent;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Losses;

namespace SelfJudge.Runs.Stages;

/// <summary>Computes a step's gradient in shards, on all available hosts.</summary>
internal static class StepShards
{
    /// <summary>
    /// Computes a step's gradient in shards with about equal numbers of tokens. Every host takes the next shard when it has finished one. A
    /// host that fails takes no more, and others take over its shard. The sum does not depend on which host computes which shard.
    /// </summary>
    /// <param name="own">Computes a shard on the host that trains.</param>
    /// <param name="others">Each computes a shard on another host, or returns null if that host fails.</param>
    /// <returns>The step with its gradient. The update is still to be made.</returns>
    public static async Task<PreferenceObjective> Gather(PreferenceObjective step, int count,
        Func<PreferenceObjective, Task<ShardGradient>> own, IReadOnlyList<Func<PreferenceObjective, Task<ShardGradient?>>> others)
    {
        var shards = WorkShares.Balance(step.Lengths, count).Where(s => s.Length > 0).ToList();
        var waiting = new ConcurrentQueue<int>(Enumerable.Range(0, shards.Count));
        var (logProbs, sum) = (new PairLogProbs[step.Pairs.Count], new ShardSum());
        await Task.WhenAll([Work(async s => await own(s)), .. others.Select(Work)]);
        await Work(async s => await own(s)); // shards that hosts gave back by failing at the end
        return step with { Gathered = new ShardGradient(logProbs, sum.Total) };

        async Task Work(Func<PreferenceObjective, Task<ShardGradient?>> host)
        {
            while (waiting.TryDequeue(out var shard))
            {
                if (await host(step with { Pairs = [.. shards[shard].Select(i => step.Pairs[i])] }) is not { } gradient)
                {
                    waiting.Enqueue(shard);
                    return;
                }
                foreach (var (i, pair) in shards[shard].Zip(gradient.LogProbs))
                    logProbs[i] = pair;
                sum.Add(shard, gradient.Parts);
            }
        }
    }
}
