using SelfJudge.Abstractions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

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
        await using var client = new SelfJudgeClient(cluster, device, verbose);
        return await Execute(client, recipe, folder, detach, pages, cancellation);
    }

    public static async Task<int> Execute(SelfJudgeClient client, Recipe recipe, RunFolder folder, bool detach,
        PagesServer? pages, CancellationToken cancellation)
    {
        var run = await client.Start(recipe, folder);
        if (pages is null || detach || !AsksPerson(recipe))
            return await Attend(run, detach, pages, cancellation);
        // The model is tried in a session of its own, which does not hold the run's folder.
        await using var hosts = client.OpenLazily();
        pages.Catalog.OpenHosts = hosts.Grains;
        var code = await Attend(run, detach, pages, cancellation);
        if (code == Succeeded)
            await LabelView.Stay(pages, folder, cancellation);
        else
            await Task.Delay(LastLook, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return code;
    }

    private static bool AsksPerson(Recipe recipe) => recipe.Stages.Any(stage => stage.Teacher is { IsPerson: true });

    /// <summary>Follows a run that has just been started, and then ends its session.</summary>
    public static async Task<int> Attend(StartedRun started, bool detach, PagesServer? pages,
        CancellationToken cancellation)
    {
        await using var held = started;
        var (recipe, folder, cluster, session) = started;
        // A person who is to label gets that one address.
        var asksPerson = AsksPerson(recipe);
        var dashboard = session.Dashboard is null || asksPerson ? "" : $"; dashboard {session.Dashboard}";
        Console.WriteLine($"run {folder.Name} in {folder.Path}{dashboard}");
        var run = started.Grain;
        using var shown = pages?.Show(session.Grains, session.Dashboard);
        if (pages is not null && !detach && !asksPerson)
            Console.WriteLine($"watch it at {PageKey.Link(pages.Address)}");
        var server = pages?.Address ?? session.Dashboard;
        if (server is not null && !detach && asksPerson)
            LabelView.Offer(LabelView.PageOf(server, folder));
        else if (cluster?.PageOf($"/runs/{Uri.EscapeDataString(folder.Id)}{(asksPerson ? "/label" : "")}") is { } page)
            Console.WriteLine($"{(asksPerson ? "label at" : "its page:")} {page}");
        if (cluster is null)
        {
            using var stop = new RunStop(run, folder, cancellation);
            return await Follow(run, folder, started.GetStatus, CancellationToken.None, server);
        }
        if (!detach)
        {
            var status = await Watch(folder, started.GetStatus, server, cancellation);
            if (RunView.IsOver(status.State))
                return await Tell(run, folder, status, server);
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
                Console.Error.WriteWrapped(StartedRun.DescribeFailure(status, folder));
                return Failed;
            default:
                Console.WriteLine($"run {folder.Name} goes on");
                return Succeeded; // The watcher has seen enough.
        }
    }
}
