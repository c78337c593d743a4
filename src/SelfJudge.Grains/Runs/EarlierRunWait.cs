using SelfJudge.Abstractions;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Grains.Runs;

/// <summary>Lets a run wait for the one that it continues.</summary>
internal static class EarlierRunWait
{
    /// <summary>What to say while the earlier run is to be waited for; null once it has its result.</summary>
    /// <exception cref="RunFolderException">It has failed, or nobody is at work on it.</exception>
    public static async Task<string?> Reason(RunFolder earlier, IGrainFactory grains)
    {
        if (File.Exists(earlier.Result))
            return null;
        var waiting = $"waiting for run {earlier.Name}";
        RunStatus status;
        try
        {
            status = await grains.GetGrain<IRunGrain>(earlier.Id).GetStatus();
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            return waiting; // It is moving to another silo.
        }
        var holder = RunHolder.Of(earlier);
        return status.State switch
        {
            _ when File.Exists(earlier.Result) => null,
            _ when !File.Exists(earlier.Recipe) => throw Refused("is gone: put its folder back"),
            RunState.Running or RunState.Cancelling => waiting,
            _ when holder is { IsCluster: false } => waiting,
            RunState.Cancelled => $"{waiting}, which is cancelled: resume it",
            RunState.Failed => throw Refused($"has failed: {status.Message}"),
            _ when holder is not null => throw Refused("is in a cluster: resume this run there, or when it has ended"),
            _ => throw Refused($"has stopped before its end: finish it with 'resume {earlier.Path}'"),
        };

        RunFolderException Refused(string why) => new($"it continues run {earlier.Name}, which {why}");
    }
}
