using SelfJudge.Grains.Placement;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Losses;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Training;

public sealed partial class TrainerGrain
{
    // Computes a step's gradient on this host and on others that have the stage's models, and records which of those failed.
    private async Task<PreferenceObjective> Gather(PreferenceObjective step, StageTraining stage, IReadOnlyList<StageHost> others,
        Dictionary<string, string?> computing, CancellationToken cancellation)
    {
        var version = stage.PolicyVersion;
        var weights = others.Count == 0 ? "" : (await Published(stage, version)).Hash;
        Task own = Task.CompletedTask;
        return await StepShards.Gather(step, stage.Stage.Optimizer.Shards, Own, [.. others.Select(Other)]);

        Task<ShardGradient> Own(PreferenceObjective shard)
        {
            cancellation.ThrowIfCancellationRequested();
            CheckOpen(stage);
            var gradient = stage.Gradient(shard);
            own = gradient;
            return gradient;
        }

        // A shard may take any time. Another host counts as late only when this host has been idle for long.
        async Task<ShardGradient> UnlessLate(Task<ShardGradient> other)
        {
            while (true)
            {
                var (last, wasIdle) = (own, own.IsCompleted);
                try
                {
                    return await other.WaitAsync(options.GradientTimeout, host.Time, cancellation);
                }
                catch (TimeoutException) when (!other.IsFaulted && !(wasIdle && own == last))
                {
                    // This host was still at work.
                }
            }
        }

        Func<PreferenceObjective, Task<ShardGradient?>> Other(StageHost on) => async shard =>
        {
            using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            var request = new GradientRequest(Run, stage.Epoch, on.Policy, version, weights, shard.Pairs, shard.StepPairs);
            try
            {
                var gradient = await UnlessLate(Fetch(on.Name, request, abandoned.Token));
                computing[on.Name] = null;
                return gradient;
            }
#pragma warning disable CA1031 // Whatever the failure, the other hosts do this host's work.
            catch (Exception e) when (!cancellation.IsCancellationRequested)
#pragma warning restore CA1031
            {
                computing[on.Name] = HostFailure.Say(e);
                return null;
            }
            finally
            {
                await abandoned.CancelAsync();
            }
        };
    }

    // Calls interleave at every await, so the stage may have been closed.
    private void CheckOpen(StageTraining stage)
    {
        if (_at.Epoch != stage.Epoch)
            throw new StageLeftException($"run {Run}: the stage was left while the gradient of a step was computed");
    }

    // Each part is a message of its own. Orleans polls for the next one, so the host may take any time while it answers.
    private async Task<ShardGradient> Fetch(string from, GradientRequest request, CancellationToken cancellation)
    {
        var (logProbs, parts, of) = (new List<PairLogProbs>(), new List<byte[]>(), 1);
        await foreach (var part in GrainFactory.GetGrain<IStageReplicaGrain>(from).Gradient(request, cancellation).WithBatchSize(1))
        {
            logProbs.AddRange(part.LogProbs);
            parts.Add(part.Bytes);
            of = part.Of;
        }
        return parts.Count == of ? new ShardGradient(logProbs, parts)
            : throw new InvalidDataException($"{parts.Count} of a gradient's {of} parts came");
    }
}
