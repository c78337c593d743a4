using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Client.Jobs;
using SelfJudge.Client.Sessions;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Train;

/// <summary>Executes runs: on an embedded silo unless a cluster is named.</summary>
internal static class RunExecutor
{
    public const int Succeeded = 0, Failed = CommandLineProgram.Failed, Cancelled = CommandLineProgram.Cancelled;

    /// <summary>Starts a run, or goes on with it, and follows it to its end; on a cluster until who follows has seen enough. Returns the
    /// exit code.</summary>
    /// <param name="detach">Follow nothing: the run is the cluster's.</param>
    public static async Task<int> Execute(Recipe recipe, RunFolder folder, ClusterAddress? cluster, DeviceChoice device, bool verbose,
        CancellationToken cancellation, bool detach = false, PagesServer? pages = null)
    {
        GraderOption.Check(recipe.Judge.Graders, cluster);
        device = GraderOption.Register(device, recipe.Judge.Graders);
        // A recipe may come from anybody.
        foreach (var grader in device.Graders.Where(grader => (grader.Program ?? grader.Python ?? grader.Address) is not null))
            Notes.Say(grader.Address is { } address ? $"grader {grader.Name} sends prompts and answers to {address}"
                : $"grader {grader.Name} starts a program in {grader.Directory}: {grader.Program ?? grader.Python}");
        await using var session = cluster is null ? await Session.Embed(folder, device, verbose) : await Session.Connect(cluster, folder);
        Console.WriteLine($"run {folder.Name} in {folder.Path}{(session.Dashboard is null ? "" : $"; dashboard {session.Dashboard}")}");
        var run = session.Grains.GetGrain<IRunGrain>(folder.Id);
        KnownRuns.Note(folder);
        using var shown = pages?.Show(session.Grains, session.Dashboard);
        if (pages is not null && !detach)
            Console.WriteLine($"watch it at {PageKey.Link(pages.Address)}");
        var asksPerson = recipe.Stages.Any(s => s.Teacher is { IsPerson: true });
        if ((pages?.Address ?? session.Dashboard) is { } served && !detach && asksPerson)
            OfferLabels(PageKey.Link(new Uri(served, $"/runs/{Uri.EscapeDataString(folder.Id)}/label")));
        else if (cluster?.PageOf($"/runs/{Uri.EscapeDataString(folder.Id)}{(asksPerson ? "/label" : "")}") is { } page)
            Console.WriteLine($"{(asksPerson ? "label at" : "its page:")} {page}");
        await run.Start(new RunRequest(RecipeFile.Render(recipe), folder.Path));
        if (cluster is null)
        {
            using var stop = new RunStop(run, folder, cancellation);
            var code = await Follow(run, folder, () => RemoteRun.GetStatus(run), CancellationToken.None);
            // An open label page then gets the answers before and after, and keeps showing them.
            if (code == Succeeded && asksPerson)
                await Task.Delay(TimeSpan.FromSeconds(5), cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return code;
        }
        // The run continues even if this console exits.
        session.HandOver(true);
        if (!detach)
        {
            var status = await RunView.Follow(() => cluster.AskRun(folder.Id, run.GetStatus), cancellation);
            if (RunView.IsOver(status.State))
            {
                session.HandOver(false);
                return await Tell(run, folder, status);
            }
        }
        Console.WriteLine($"run {folder.Id} goes on in the cluster at {cluster}; follow it with: "
            + $"{PastedCommand.Of("watch", folder.Path)}, stop it with: {PastedCommand.Of("cancel", folder.Path)}");
        return detach ? Succeeded : Cancelled;
    }

    /// <summary>Shows a run until it is over, then what it came to.</summary>
    public static async Task<int> Follow(IRunGrain run, RunFolder folder, Func<Task<RunStatus>> ask, CancellationToken cancellation) =>
        await Tell(run, folder, await RunView.Follow(ask, cancellation));

    /// <summary>The step after which a run stopped. A run that waited for a silo has none.</summary>
    public static string Reached(RunStatus status) => status.Stage.Length == 0 ? "" : $" after step {status.Step} of {status.Stage}";

    private static void OfferLabels(Uri page)
    {
        Console.WriteLine($"label at {page}");
        if (!Console.IsOutputRedirected)
            Browser.Open(page);
    }

    private static async Task<int> Tell(IRunGrain run, RunFolder folder, RunStatus status)
    {
        switch (status.State)
        {
            case RunState.Completed:
                ResultView.Print(RunResult.FromJson((await run.GetResult())!), folder.Path, folder.Report);
                return Succeeded;
            case RunState.Cancelled:
                Console.WriteLine($"cancelled{Reached(status)}; go on with: {PastedCommand.Of("resume", folder.Path)}");
                return Cancelled;
            case RunState.Failed:
                var made = Directory.Exists(folder.Path) ? $"\nwhat it made is in {folder.Path}; {WhatNext(status, folder)}" : "";
                await Console.Error.WriteLineAsync($"the run failed: {status.Message}{made}");
                return Failed;
            default:
                Console.WriteLine($"run {folder.Name} goes on");
                return Succeeded; // The watcher has seen enough.
        }
    }

    private static string WhatNext(RunStatus status, RunFolder folder) => status.CanResume
        ? $"fix the cause, then go on with: {PastedCommand.Of("resume", folder.Path)}"
        : "a resumed run would fail again: start one with other settings, in another folder";
}
