using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Hosting.Sessions;

/// <summary>A run with the session that has started it. A cluster goes on with it when this is disposed.</summary>
internal sealed record StartedRun(Recipe Recipe, RunFolder Folder, ClusterAddress? Cluster, Session Session)
    : IAsyncDisposable
{
    public IRunGrain Grain => Session.Grains.GetGrain<IRunGrain>(Folder.Id);

    public static async Task<StartedRun> Start(Recipe recipe, RunFolder folder, ClusterAddress? cluster,
        DeviceChoice device, bool verbose)
    {
        ClusterGraders.Check(recipe.Judge.Graders, cluster);
        device = ClusterGraders.Register(device, recipe.Judge.Graders);
        // A recipe may come from anybody.
        foreach (var grader in device.Graders.Where(g => (g.Program ?? g.Python ?? g.Address) is not null))
            Notes.Say(grader.Address is { } address ? $"grader {grader.Name} sends prompts and answers to {address}"
                : $"grader {grader.Name} starts a program in {grader.Directory}: {grader.Program ?? grader.Python}");
        var opening = cluster is null ? Session.Embed(folder, device, verbose) : Session.Connect(cluster, folder);
        var run = new StartedRun(recipe, folder, cluster, await opening);
        try
        {
            KnownRuns.Note(folder);
            await run.Grain.Start(new RunRequest(RecipeFile.Render(recipe), folder.Path));
            run.Session.HandOver(cluster is not null);
            return run;
        }
        catch
        {
            await run.DisposeAsync();
            throw;
        }
    }

    public static bool IsOver(RunStatus status) =>
        status.State is RunState.Completed or RunState.Cancelled or RunState.Failed;

    /// <summary>Why a run has failed, and what to do.</summary>
    public static string DescribeFailure(RunStatus status, RunFolder folder)
    {
        var next = status.CanResume
            ? $"fix the cause, then go on with: {PastedCommand.Of("resume", folder.Path)}"
                + (FailedRow.IsNamedIn(status.Message) ? $"\nif you mend that row, first delete {folder.Data}" : "")
            : "a resumed run would fail again: start one with other settings, in another folder";
        return $"the run failed: {status.Message}"
            + (Directory.Exists(folder.Path) ? $"\nwhat it made is in {folder.Path}; {next}" : "");
    }

    public async Task<RunStatus> GetStatus()
    {
        var status = await (Cluster?.AskRun(Folder.Id, Grain.GetStatus) ?? ClusterAddress.Insist(Grain.GetStatus));
        if (IsOver(status))
            Session.HandOver(false);
        return status;
    }

    public ValueTask DisposeAsync() => Session.DisposeAsync();
}
