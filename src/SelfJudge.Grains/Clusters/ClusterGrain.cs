using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;

namespace SelfJudge.Grains.Clusters;

/// <summary>Asks every run in the cluster for its status.</summary>
[GrainType("cluster")]
public sealed class ClusterGrain : Grain, IClusterGrain
{
    public async Task<IReadOnlyList<RunStatus>> Runs()
    {
        var kind = GrainFactory.GetGrain<IRunGrain>("any").GetGrainId().Type;
        var alive = await GrainFactory.GetGrain<IManagementGrain>(0).GetActiveGrains(kind);
        // A run whose silo has just died has no activation until someone calls it.
        var runs = alive.Select(run => $"{run.Key}").Union(await GrainFactory.GetGrain<IRunningRunsGrain>(0).List())
            .Order(StringComparer.Ordinal);
        var known = await Task.WhenAll(runs.Select(run => GrainFactory.GetGrain<IRunGrain>(run).GetStatus()));
        // A call to a run that never existed activates a grain too.
        return [.. known.Where(r => r.Folder.Length > 0)];
    }
}
