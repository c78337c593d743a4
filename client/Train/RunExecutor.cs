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
using SelfJudge.Runs.Graders;

namespace SelfJudge.Client.Train;

/// <summary>Executes runs: on an embedded silo unless a cluster is named.</summary>
internal static class RunExecutor
{
    public const int Succeeded = 0, Failed = CommandLineProgram.Failed, Cancelled = CommandLineProgram.Cancelled;

    // Long enough for an open page to show why the run has stopped.
    private static readonly TimeSpan LastLook = TimeSpan.FromSeconds(3);

    /// <summary>Starts a run, or goes on with it, and follows it to its end; on a cluster until who follows has seen enough. Returns the
    /// exit code.</summary>
    /// <param name="detach">Follow nothing: the run is the cluster's.</param>
    public static async Task<int> Execute(Recipe recipe, RunFolder folder, ClusterAddress? cluster, DeviceChoice device, bool verbose,
        CancellationToken cancellation, bool detach = false, PagesServer? pages = null)
    {
        if (pages is null || detach || !AsksPerson(recipe))
            return await Run(recipe, folder, cluster, device, verbose, detach, pages, cancellation);
        // The model is tried in a session of its own, which does not hold the run's folder.
        await using var hosts = new LazySession(cluster, device, verbose);
        pages.Catalog.OpenHosts = hosts.Grains;
        var code = await Run(recipe, folder, cluster, device, verbose, detach, pages, cancellation);
        if (code == Succeeded)
            await LabelView.Stay(pages, folder, cancellation);
        else
            await Task.Delay(LastLook, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return code;
    }

    private static bool AsksPerson(Recipe recipe) => recipe.Stages.Any(stage => stage.Teacher is { IsPerson: true });

    private static async Task<int> Run(Recipe recipe, RunFolder folder, ClusterAddress? cluster, DeviceChoice device,
        bool verbose, bool detach, PagesServer? pages, CancellationToken cancellation)
    {
        GraderOption.Check(recipe.Judge.Graders, cluster);
        device = GraderOption.Register(device, recipe.Judge.Graders);
        // A recipe may come from anybody.
        foreach (var grader in device.Graders.Where(grader => (grader.Program ?? grader.Python ?? grader.Address) is not null))
            Notes.Say(grader.Address is { } address ? $"grader {grader.Name} sends prompts and answers to {address}"
                : $"grader {grader.Name} starts a program in {grader.Directory}: {grader.Program ?? grader.Python}");
        await using var session = cluster is null ? await Session.Embed(folder, device, verbose) : await Session.Connect(cluster, folder);
        // A person who is to label gets that one address.
        var asksPerson = AsksPerson(recipe);
        var dashboard = session.Dashboard is null || asksPerson ? "" : $"; dashboard {session.Dashboard}";
        Console.WriteLine($"run {folder.Name} in {folder.Path}{dashboard}");
        var run = session.Grains.GetGrain<IRunGrain>(folder.Id);
        KnownRuns.Note(folder);
        using var shown = pages?.Show(session.Grains, session.Dashboard);
        if (pages is not null && !detach && !asksPerson)
            Console.WriteLine($"watch it at {PageKey.Link(pages.Address)}");
        var server = pages?.Address ?? session.Dashboard;
        // Before its address is given, so that the page finds the run.
        await run.Start(new RunRequest(RecipeFile.Render(recipe), folder.Path));
        if (server is not null && !detach && asksPerson)
            LabelView.Offer(LabelView.PageOf(server, folder));
        else if (cluster?.PageOf($"/runs/{Uri.EscapeDataString(folder.Id)}{(asksPerson ? "/label" : "")}") is { } page)
            Console.WriteLine($"{(asksPerson ? "label at" : "its page:")} {page}");
        if (cluster is null)
        {
            using var stop = new RunStop(run, folder, cancellation);
            return await Follow(run, folder, () => RemoteRun.GetStatus(run), CancellationToken.None, server);
        }
        // The run continues even if this console exits.
        session.HandOver(true);
        if (!detach)
        {
            var status = await Watch(folder, () => cluster.AskRun(folder.Id, run.GetStatus), server, cancellation);
            if (RunView.IsOver(status.State))
            {
                session.HandOver(false);
                return await Tell(run, folder, status, server);
            }
        }
        Console.WriteLine($"run {folder.Id} goes on in the cluster at {cluster}; follow it with: "
            + $"{PastedCommand.Of("watch", folder.Path)}, stop it with: {PastedCommand.Of("cancel", folder.Path)}");
        return detach ? Succeeded : Cancelled;
    }

    /// <summary>Shows a run until it is over, then what it came to.</summary>
    /// <param name="server">Where its pages are; null if that is not known.</param>
    public static async Task<int> Follow(IRunGrain run, RunFolder folder, Func<Task<RunStatus>> ask,
        CancellationToken cancellation, Uri? server = null) =>
        await Tell(run, folder, await Watch(folder, ask, server, cancellation), server);

    /// <summary>The step after which a run stopped. A run that waited for a silo has none.</summary>
    public static string Reached(RunStatus status) => status.Stage.Length == 0 ? "" : $" after step {status.Step} of {status.Stage}";

    private static Task<RunStatus> Watch(RunFolder folder, Func<Task<RunStatus>> ask, Uri? server,
        CancellationToken cancellation) =>
        RunView.Follow(async () => LabelView.Completed(await ask(), folder, server), cancellation);

    private static async Task<int> Tell(IRunGrain run, RunFolder folder, RunStatus status, Uri? server)
    {
        switch (status.State)
        {
            case RunState.Completed:
                RunEnding.Print(RunResult.FromJson((await run.GetResult())!), folder);
                return Succeeded;
            case RunState.Cancelled:
                // On the same port, an open label page connects again.
                string[] port = server is { Port: not PagesServer.DefaultPort } && LabelView.Read(folder) is not null
                    ? ["--port", $"{server.Port}"] : [];
                Console.WriteLine($"cancelled{Reached(status)}; go on with: {PastedCommand.Of(["resume", folder.Path, .. port])}");
                LabelView.PrintSaved(folder);
                return Cancelled;
            case RunState.Failed:
                var made = Directory.Exists(folder.Path) ? $"\nwhat it made is in {folder.Path}; {WhatNext(status, folder)}" : "";
                Console.Error.WriteWrapped($"the run failed: {status.Message}{made}");
                return Failed;
            default:
                Console.WriteLine($"run {folder.Name} goes on");
                return Succeeded; // The watcher has seen enough.
        }
    }

    private static string WhatNext(RunStatus status, RunFolder folder) => status.CanResume
        ? $"fix the cause, then go on with: {PastedCommand.Of("resume", folder.Path)}"
            + (FailedRow.IsNamedIn(status.Message) ? $"\nif you mend that row, first delete {folder.Data}" : "")
        : "a resumed run would fail again: start one with other settings, in another folder";
}
