using SelfJudge.Grains.Placement;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Losses;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Training;

/// <summary>Computes one step's gradient on the trainer's host and on others that have the stage's models.</summary>
/// <param name="patience">How long another host may take once the trainer's own has nothing left to do.</param>
/// <param name="checkOpen">Throws if the stage has been closed meanwhile.</param>
internal sealed class GradientGathering(string run, StageTraining stage, IGrainFactory grains, TimeProvider time, TimeSpan patience,
    Action checkOpen, CancellationToken cancellation)
{
    private Task _own = Task.CompletedTask;

    /// <summary>The other hosts that took part, each with its failure, or null.</summary>
    public Dictionary<string, string?> Helpers { get; } = [];

    /// <param name="published">The weights that other hosts must have. It is called only if there are others.</param>
    public async Task<PreferenceObjective> Gather(PreferenceObjective step, IReadOnlyList<StageHost> others,
        Func<long, Task<TrainedWeights>> published)
    {
        checkOpen();
        var version = stage.PolicyVersion;
        var weights = others.Count == 0 ? "" : (await published(version)).Hash;
        return await StepShards.Gather(step, stage.Stage.Optimizer.Shards, Own, [.. others.Select(Other)]);

        Func<PreferenceObjective, Task<ShardGradient?>> Other(StageHost host) => shard =>
            Ask(host.Name, new GradientRequest(run, stage.Epoch, host.Policy, version, weights, shard.Pairs, shard.StepPairs));
    }

    private Task<ShardGradient> Own(PreferenceObjective shard)
    {
        cancellation.ThrowIfCancellationRequested();
        checkOpen();
        var gradient = stage.Gradient(shard);
        _own = gradient;
        return gradient;
    }

    private async Task<ShardGradient?> Ask(string host, GradientRequest request)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            var gradient = await UnlessLate(Fetch(host, request, abandoned.Token));
            Helpers[host] = null;
            return gradient;
        }
#pragma warning disable CA1031 // Whatever the failure, the other hosts do this host's work.
        catch (Exception e) when (!cancellation.IsCancellationRequested)
#pragma warning restore CA1031
        {
            Helpers[host] = HostFailure.Say(e);
            return null;
        }
        finally
        {
            await abandoned.CancelAsync();
        }
    }

    // A shard may take any time. Another host counts as late only when this host has been idle for long.
    private async Task<ShardGradient> UnlessLate(Task<ShardGradient> other)
    {
        while (true)
        {
            var last = _own;
            var wasIdle = last.IsCompleted;
            try
            {
                return await other.WaitAsync(patience, time, cancellation);
            }
            catch (TimeoutException) when (!other.IsFaulted && !(wasIdle && _own == last))
            {
                // This host was still at work.
            }
        }
    }

    // Each part is a message of its own. Orleans polls for the next one, so the host may take any time while it answers.
    private async Task<ShardGradient> Fetch(string from, GradientRequest request, CancellationToken abandoned)
    {
        var logProbs = new List<PairLogProbs>();
        var parts = new List<byte[]>();
        var of = 1;
        await foreach (var part in grains.GetGrain<IStageReplicaGrain>(from).Gradient(request, abandoned).WithBatchSize(1))
        {
            logProbs.AddRange(part.LogProbs);
            parts.Add(part.Bytes);
            of = part.Of;
        }
        return parts.Count == of ? new ShardGradient(logProbs, parts)
            : throw new InvalidDataException($"{parts.Count} of a gradient's {of} parts came");
    }
}
