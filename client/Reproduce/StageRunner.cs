using SelfJudge.Abstractions;
using SelfJudge.Client.Train;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Reproduction;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Reproduce;

/// <summary>Executes the runs of a reproduction one after another, on one silo, and shows them.</summary>
internal sealed class StageRunner(StageRuns stages)
{
    /// <summary>Makes what is not finished yet, in the order given. Returns an exit code.</summary>
    public async Task<int> Execute(IReadOnlyList<StageRun> plan, bool verbose, CancellationToken cancellation)
    {
        var started = TimeProvider.System.GetTimestamp();
        var left = plan.Where(r => !stages.IsFinished(r)).ToList();
        if (left.Count == 0)
            return RunExecutor.Succeeded;
        using var held = FolderLock.Take(new RunFolder(stages.Root), RunMarker.Runs);
        await using var session = await Session.Embed(DeviceChoice.Default, verbose);
        Console.WriteLine($"dashboard {session.Dashboard}");
        foreach (var (i, run) in left.Index())
        {
            Console.WriteLine($"[{i + 1}/{left.Count}, {TimeProvider.System.GetElapsedTime(started).TotalMinutes:0.0} min] seed "
                + $"{run.Recipe.Seed}: {run.Stage}");
            if (await Execute(session, run, cancellation) is not RunExecutor.Succeeded and var code)
                return code;
        }
        return RunExecutor.Succeeded;
    }

    private async Task<int> Execute(Session session, StageRun run, CancellationToken cancellation)
    {
        var folder = stages.FolderOf(run);
        var grain = session.Grains.GetGrain<IRunGrain>(folder.Id);
        await grain.Start(new RunRequest(RecipeFile.Render(run.Recipe), folder.Path));
        using var stop = new RunStop(grain, folder, cancellation);
        var status = await RunView.Follow(grain.GetStatus, CancellationToken.None);
        switch (status.State)
        {
            case RunState.Completed:
                return RunExecutor.Succeeded;
            case RunState.Cancelled:
                Console.WriteLine($"stopped in {run.Stage} of seed {run.Recipe.Seed}; run the same command to continue");
                return RunExecutor.Cancelled;
            default:
                await Console.Error.WriteLineAsync(
                    $"{run.Stage} of seed {run.Recipe.Seed} failed: {status.Message}\nwhat it made is in {folder.Path}; "
                    + (status.CanResume ? "fix the cause, then run the same command to continue"
                        : "the same command would fail again: give it other settings with --set"));
                return RunExecutor.Failed;
        }
    }
}
