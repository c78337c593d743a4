using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Client.Train;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Cluster;

/// <summary>Carries the local cluster's jobs over the time in which a host leaves or the cluster is down.</summary>
internal sealed class ClusterJobs(ClusterAddress cluster, Action<string> say)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(200), LongestPause = TimeSpan.FromMinutes(1);

    /// <summary>Continues what the cluster had when it went down or died.</summary>
    /// <param name="earlier">Its address at that time, which the folders of its runs still name.</param>
    public Task TakeUp(string earlier) => With(async grains =>
    {
        ForgetAddress(earlier);
        await ResumeRuns(grains);
        foreach (var run in await ActiveRuns(grains))
        {
            if (new RunFolder(run.Folder) is var folder && RunMarker.IsRun(folder) && RunAddress.Find(folder) is null)
                new RunAddress(run.RunId, RunAddress.Elsewhere, cluster, "").Write(folder);
            say($"run {RunId.NameOf(run.Folder)} goes on");
        }

        foreach (var batch in await grains.RunningBatches())
            say($"{Describe(batch)}, goes on");
        LocalCluster.Keep(kept => kept with { Batches = [] });
        await StoredRunStates.CatchUp(grains);
    });

    /// <param name="silos">How many silos are about to stop. If the cluster has others, they go on with the jobs.</param>
    public Task PutAside(int silos) => With(async grains =>
    {
        if ((await grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true, default)).Count > silos)
            return;
        await PauseRuns(grains, "; the next 'cluster up' continues it");
        ForgetAddress($"{cluster}");
        var batches = Array.ConvertAll(await grains.RunningBatches(), Describe);
        LocalCluster.Keep(kept => kept with { Batches = batches });
        foreach (var batch in batches)
            say($"{batch}, goes on after the next 'cluster up'");
    });

    /// <summary>Lets runs finish their step and batches the prompts that have begun, does something, and continues them.</summary>
    public Task Between(Func<Task> change) => With(async grains =>
    {
        var batches = Array.ConvertAll(await grains.RunningBatches(), batch => grains.GetGrain<IBatchGrain>(batch.Id));
        try
        {
            var runs = PauseRuns(grains, "");
            while ((await Task.WhenAll(batches.Select(batch => batch.Pause(LongestPause)))).Contains(false) || !runs.IsCompleted)
                await Task.Delay(LookPeriod);
            await runs;
            await change();
        }
        finally
        {
            await ResumeRuns(grains);
            await cluster.Ask(() => Task.WhenAll(batches.Select(batch => batch.Pause(TimeSpan.Zero))));
            // A temporary address has gone with the pause.
            foreach (var run in await ActiveRuns(grains))
                await RunAddress.WriteTemporary(new(run.Folder), cluster, grains.GetGrain<IRunGrain>(run.RunId));
        }
    });

    private static string Describe(BatchStatus batch) => $"{batch.Id} ({batch.Name}), at {batch.Done} of {batch.Total}";

    private static void ForgetAddress(string address)
    {
        foreach (var folder in KnownRuns.Noted())
            if (RunAddress.Find(folder) is { ProcessId: RunAddress.Elsewhere } known && $"{known.Cluster}" == address)
                BusyFiles.Delete(folder.Address);
    }

    private async Task<List<RunStatus>> ActiveRuns(IGrainFactory grains) =>
        [.. (await cluster.Ask(grains.GetGrain<IClusterGrain>(0).Runs)).Where(run => !RunView.IsOver(run.State))];

    private async Task PauseRuns(IGrainFactory grains, string outlook)
    {
        var runs = await ActiveRuns(grains);
        // A run that its user is cancelling stays cancelled.
        var paused = runs.Where(run => run.State == RunState.Running).ToDictionary(run => run.RunId, run => run.Folder);
        LocalCluster.Keep(kept => kept with { PausedRuns = paused });
        await Task.WhenAll(runs.Select(async status =>
        {
            var run = grains.GetGrain<IRunGrain>(status.RunId);
            say($"waiting for the end of a step of run {RunId.NameOf(status.Folder)}");
            await run.Cancel();
            while (!RunView.IsOver((status = await cluster.Ask(run.GetStatus)).State))
                await Task.Delay(LookPeriod);
            if (status.State == RunState.Cancelled && paused.ContainsKey(status.RunId))
                say($"run {RunId.NameOf(status.Folder)} stopped{RunExecutor.Reached(status)}{outlook}");
        }));
    }

    private async Task ResumeRuns(IGrainFactory grains)
    {
        foreach (var (id, path) in LocalCluster.Kept.PausedRuns)
        {
            // Its user may have deleted it meanwhile, or resumed it elsewhere.
            var folder = new RunFolder(path);
            if (!File.Exists(folder.Recipe) || File.Exists(folder.Result)
                || RunAddress.Find(folder) is { } holder && $"{holder.Cluster}" != $"{cluster}")
                continue;
            try
            {
                var request = new RunRequest(RecipeFile.Render(folder.LoadRecipe()), path);
                await cluster.Ask(async () =>
                {
                    await grains.GetGrain<IRunGrain>(id).Start(request);
                    return id;
                });
            }
            catch (Exception e) when (e is RecipeException or IOException or UnauthorizedAccessException or UserError)
            {
                say($"run {folder.Name} stays stopped: {e.Message}");
            }
        }

        LocalCluster.Keep(kept => kept with { PausedRuns = [] });
    }

    private async Task With(Func<IGrainFactory, Task> work)
    {
        try
        {
            await using var session = await Session.Connect(cluster);
            await work(session.Grains);
        }
        catch (Exception e) when (e is UserError or OrleansException or TimeoutException or IOException or UnauthorizedAccessException)
        {
            say($"jobs will go on from what they last stored, because they could not be reached: {e.Message}");
        }
    }
}
