using System.CommandLine;
using System.Text.Json.Nodes;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Folders;
using Spectre.Console;

namespace SelfJudge.Client.Jobs;

/// <summary>What is done with runs that exist: list, show, watch, cancel, resume.</summary>
internal static class RunsCommands
{
    public static IEnumerable<Command> Create() => [List(), Show(), Watch(), Cancel(), Resume()];

    private static Command List()
    {
        var cluster = new ClusterChoice("Without it, your runs on this machine are listed.");
        var json = new JsonOption();
        var command = new Command("runs", "List the runs under runs/ and all others that you started, or those that a cluster knows.")
        {
            json, RemoveCommands.Delete(), RemoveCommands.Prune(), AcceptCommand.Create(),
        };
        cluster.AddTo(command);
        command.SetAction(async (parse, _) =>
        {
            var called = cluster.Resolve(parse);
            var rows = called is null ? (await RunList.OfThisMachine([])).Select(run => run.Row) : await RunList.OfCluster(called);
            var table = new Table().Border(TableBorder.Simple).AddColumns("run", "recipe", "state", "stage", "step");
            foreach (var row in rows)
                table.AddRow([.. new[] { row.Run, row.Recipe, row.State, row.Stage, row.Steps > 0 ? $"{row.Step}/{row.Steps}" : "" }
                    .Select(Markup.Escape)]);
            if (parse.GetValue(json))
                JsonOption.Print(rows);
            else if (table.Rows.Count == 0)
                Console.WriteLine(called is null ? "no runs here: 'demo' or 'train' makes one"
                    : $"no runs under way in the cluster at {called}, and none that ended recently");
            else
                AnsiConsole.Write(table);
        });
        return command;
    }

    private static Command Show()
    {
        var run = new RunChoice();
        var json = new JsonOption();
        var command = new Command("show", "Show the result or progress of a run or a batch.") { json };
        run.AddTo(command);
        command.SetAction(async (parse, _) =>
        {
            if (run.Batch(parse) is { } batch)
            {
                await batch.Show(parse.GetValue(json));
                return;
            }
            if (run.Folder(parse) is { } folder)
            {
                if (parse.GetValue(json))
                    PrintJson(await RunList.ReadRow(folder), File.Exists(folder.Result) ? RunResult.Load(folder.Result).ToJson() : null);
                else
                    await Show(folder);
                return;
            }
            await using var connection = await run.Connect(parse);
            var status = await connection.GetStatus();
            var isDone = status.State == RunState.Completed;
            if (parse.GetValue(json))
            {
                PrintJson(RunList.RowOf(status), isDone ? await connection.Grain.GetResult() : null);
                return;
            }
            Say(connection.Id, RunList.Word(status.State), isDone || status.Stage.Length == 0 ? ""
                : $", {status.Stage} {status.Step}/{status.StageSteps}", isDone ? new Dictionary<string, double>() : status.Metrics);
            Console.WriteLine(status.Message is null ? $"in {status.Folder}" : $"in {status.Folder}; {status.Message}");
            if (isDone && await connection.Grain.GetResult() is { } result)
                ResultView.Print(RunResult.FromJson(result), connection.Folder.Path, connection.Folder.Report);
        });
        return command;
    }

    private static async Task Show(RunFolder folder)
    {
        var summary = RunSummary.Read(folder);
        var isAsking = summary.State == "running" && LabelView.Read(folder) is { IsComplete: false, Open.Count: > 0 };
        var state = isAsking ? "waiting for labels" : summary.State;
        Say(folder.Name, state == RunSummary.InCluster ? await RunList.AskCluster(folder) : state,
            summary.Stage.Length == 0 ? ", before its first step" : $", {summary.Stage} {summary.Position}",
            File.Exists(folder.Result) ? new Dictionary<string, double>() : summary.Figures);
        foreach (var served in ServedRuns.Local().Where(own => RunId.Of(own.Model) == folder.Id))
            Console.WriteLine($"the local cluster serves it as {served.Name}");
        var shown = LineageView.Print(folder);
        if (!File.Exists(folder.Result))
        {
            LabelView.PrintSaved(folder);
            return;
        }
        var result = RunResult.Load(folder.Result);
        // A task's examples are the very answers that its line has shown.
        var isShown = shown > 0 && result.Task is not null;
        ResultView.Print(isShown ? result with { Examples = [] } : result, folder.Path, folder.Report);
    }

    private static void PrintJson(RunRow row, string? result) => JsonOption.Print(row with { Result = JsonNode.Parse(result ?? "null") });

    private static void Say(string run, string state, string where, IReadOnlyDictionary<string, double> figures)
    {
        Console.WriteLine($"run {run}: {state}{where}");
        foreach (var (name, value) in figures)
            Console.WriteLine($"  {name,-32} {value:G6}");
    }

    private static Command Watch()
    {
        var run = new RunChoice();
        var command = new Command("watch", "Follow a run or a batch live. Ctrl-C stops watching and leaves it alone.");
        run.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            Termination.IsExplained = true; // nothing but the watching stops
            if (run.Batch(parse) is { } batch)
                return await batch.Watch(cancellation);
            if (run.Folder(parse) is { } ended && File.Exists(ended.Result))
            {
                RunEnding.Print(RunResult.Load(ended.Result), ended);
                return RunExecutor.Succeeded;
            }
            await using var connection = await run.Connect(parse);
            var folder = connection.Folder;
            try
            {
                var server = RunAddress.Find(folder)?.Dashboard is [_, ..] address ? new Uri(address) : null;
                return await RunExecutor.Follow(connection.Grain, folder, connection.GetStatus, cancellation, server);
            }
            catch (Exception e) when (connection.IsByFolder && e is OrleansException or TimeoutException)
            {
                var end = await RemoteRun.ReadEnd(folder, e);
                Console.WriteLine(end.State == RunSummary.Completed
                    ? $"run {folder.Name} is completed: 'show {folder.Path}' prints its result"
                    : $"{end.State} after step {end.Step} of {end.Stage}; go on with: {PastedCommand.Of("resume", folder.Path)}");
                return end.State == RunSummary.Completed ? RunExecutor.Succeeded : RunExecutor.Cancelled;
            }
        });
        return command;
    }

    private static Command Cancel()
    {
        var run = new RunChoice();
        var command = new Command("cancel", "Stop a batch, or a run at the end of its step. You can resume it later.");
        run.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            if (run.Batch(parse) is { } batch)
            {
                await batch.Cancel(cancellation);
                return;
            }
            await using var connection = await run.Connect(parse);
            var folder = connection.Folder;
            await connection.Grain.Cancel();
            try
            {
                RunStatus status;
                while (!RunView.IsOver((status = await connection.GetStatus()).State))
                {
                    // The local cluster's supervisor may have paused the run, and continued it since.
                    if (status.State == RunState.Running)
                        await connection.Grain.Cancel();
                    await Task.Delay(TimeSpan.FromMilliseconds(100), cancellation);
                }

                Console.WriteLine($"run {folder.Name} is {RunList.Word(status.State)}{RunExecutor.Reached(status)}");
            }
            catch (Exception e) when (connection.IsByFolder && e is OrleansException or TimeoutException)
            {
                var end = await RemoteRun.ReadEnd(folder, e);
                Console.WriteLine($"run {folder.Name} is {end.State} after step {end.Step} of {end.Stage}");
            }
        });
        return command;
    }

    private static Command Resume()
    {
        var run = new Argument<string>("run") { Description = "A run's folder or name, or a batch's id." };
        var cluster = new ClusterChoice();
        var device = new DeviceOptions();
        var detach = new Option<bool>("--detach") { Description = "Hand the run to the cluster, print how to follow it, and exit." };
        var command = new Command("resume", "Continue a run or a batch that was cancelled, failed or killed.") { run, detach };
        var labels = new LabelGoalOptions();
        var pages = new PagesOptions();
        labels.AddTo(command);
        pages.AddTo(command);
        cluster.AddTo(command);
        device.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            if (BatchCommands.IsMeant(parse.GetValue(run)!) && !labels.AreGiven(parse))
                return await new BatchCommands(cluster.OrLocal(parse), parse.GetValue(run)!).Resume();
            var named = parse.GetValue(detach) ? cluster.OrLocal(parse) : cluster.Resolve(parse);
            var computing = device.Resolve(parse, named);
            var folder = RunNames.FindAnywhere(parse.GetValue(run)!);
            if (File.Exists(folder.Result))
                throw new UserError($"run {folder.Name} is completed: 'show {folder.Path}' prints its result");
            if (!RunMarker.IsRun(folder))
                throw new UserError($"no run was ever started in {folder.Path}: it has a recipe.yaml, but no "
                    + $"{Path.GetFileName(folder.Marker)}; start one by 'train --recipe {folder.Recipe}', with --out for another folder");
            RunMarker.Check(folder, RunMarker.Run);
            var recipe = folder.LoadRecipe();
            if (labels.AreGiven(parse))
            {
                labels.Apply(parse, folder, recipe);
                // Whoever executes the run reads the new number by itself.
                if ((await RunList.ReadRow(folder)).State.Split(' ')[0] is "running" or "waiting")
                    return RunExecutor.Succeeded;
            }
            await CheckClusterIsDone(folder, named);
            return await pages.Serve(parse, server => RunExecutor.Execute(recipe, folder, named, computing,
                parse.GetValue(CommandLineProgram.Verbose), cancellation, parse.GetValue(detach), server), cancellation);
        });
        return command;
    }

    // An embedded silo is known by the lock on the folder; a cluster, whose client need not live as long as its runs, must be asked.
    private static async Task CheckClusterIsDone(RunFolder folder, ClusterAddress? named)
    {
        // The cluster that is named goes on with what it executes.
        if (RunAddress.Find(folder) is not { ProcessId: RunAddress.Elsewhere, Cluster: { } cluster } address
            || cluster with { Tls = named?.Tls } == named)
            return;
        RunState state;
        try
        {
            await using var session = await Session.Connect(cluster);
            state = (await session.Grains.GetGrain<IRunGrain>(address.RunId).GetStatus()).State;
        }
        catch (Exception e) when (e is UserError or OrleansException or TimeoutException)
        {
            return; // The cluster is gone, and its runs with it.
        }
        if (state is RunState.Running or RunState.Cancelling)
            throw new UserError($"the cluster at {cluster} is executing run {folder.Name}; watch it with 'watch {folder.Path}', "
                + $"or stop it with 'cancel {folder.Path}'");
    }
}
