using SelfJudge.Abstractions;
using SelfJudge.Grains.Training;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Grains.Runs;

/// <summary>Finds a run's home: a silo that sees its folder and the files that its recipe names. Other silos need to see neither.</summary>
internal static class RunHome
{
    /// <summary>A silo with a model host that sees more of the run's files than this one; null if there is none.</summary>
    public static async Task<SiloAddress?> FindElsewhere(RunRequest run, IGrainFactory grains)
    {
        if (RunSight.Of(run) == RunSight.All)
            return null;
        var best = await Best(run, grains);
        // Look again, because the folder may have been created meanwhile.
        return best.Sight > RunSight.Of(run) ? best.Silo : null;
    }

    /// <summary>A silo with a model host that sees the run's folder; null where there is none.</summary>
    public static async Task<SiloAddress?> FindTrainer(RunRequest run, IGrainFactory grains) =>
        await Best(run, grains) is { Sight: >= RunSight.Folder } best ? best.Silo : null;

    private static async Task<(SiloAddress? Silo, int Sight)> Best(RunRequest run, IGrainFactory grains)
    {
        return (await Task.WhenAll((await grains.GetGrain<IModelHostsGrain>(0).List()).Select(Ask))).DefaultIfEmpty().MaxBy(s => s.Sight);

        async Task<(SiloAddress? Silo, int Sight)> Ask(string host)
        {
            try
            {
                return await grains.GetGrain<IStageReplicaGrain>(host).Sees(run);
            }
            catch (Exception e) when (e is OrleansException or TimeoutException or UnauthorizedAccessException)
            {
                return default; // the silo is gone, or does not allow this folder
            }
        }
    }
}
