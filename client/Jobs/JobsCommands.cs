using System.CommandLine;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Jobs;

/// <summary><c>jobs</c> and <c>results</c>.</summary>
internal static class JobsCommands
{
    public static Command List()
    {
        var cluster = new ClusterChoice("The default is local if that is up. Your runs on this machine are listed in any case.");
        var json = new JsonOption();
        var command = new Command("jobs", "List runs, batches and served models.") { json, Delete() };
        cluster.AddTo(command);
        command.SetAction(async (parse, _) =>
        {
            var called = cluster.OrLocalIfUp(parse);
            var rows = called is null ? [] : await RowsOf(called);
            foreach (var run in await RunList.OfThisMachine(except: rows.Select(row => row.Id)))
                rows.Add(new JobRow(run.Id, JobKind.Run, run.Row.Run, run.Row.State,
                    run.Row.Steps > 0 ? $"{run.Row.Stage} {run.Row.Step}/{run.Row.Steps}" : "",
                    Folder: run.Row.Folder));
            rows = [.. rows.Select(WithFolder).OrderBy(row => row.Kind == JobKind.Served).ThenBy(row => !row.IsActive)
                .ThenByDescending(row => row.Began)];
            if (parse.GetValue(json))
                JsonOption.Print(rows);
            else if (rows.Count > 0)
                Tables.Print(["job", "kind", "name", "state", "progress", "began"], rows.Select(CellsOf), yielding: 2);
            foreach (var row in rows.Where(row => row.Waiting is not null && !parse.GetValue(json)))
                Console.Out.WriteWrapped($"{row.Name} is {row.Waiting}");
            if (called is null && File.Exists(LocalCluster.Storage))
                Notes.Say(string.Join("\n  ", LocalCluster.Kept.Batches.Prepend(
                    "the local cluster is down; it keeps its batches, and 'cluster up' continues them")));
            else if (rows.Count == 0 && !parse.GetValue(json))
                Console.WriteLine("no jobs: 'train' starts a run, and 'submit --detach' a batch");
        });
        return command;
    }

    public static Command Results()
    {
        var batch = BatchArgument();
        var output = new Option<string>("--out")
        {
            Description = "The results file, as 'submit' writes it, or - to print them. A file with the first results gets the rest.",
            Required = true,
        };
        var cluster = new ClusterChoice(ClusterChoice.LocalByDefault);
        var isShort = CommonOptions.Short();
        var wait = new Option<bool>("--wait") { Description = "Wait until the batch has ended. Exit code 3 then means it was cancelled." };
        var command = new Command("results", "Fetch a filled sheet, or the finished answers of a batch. The exit code "
            + "is 3 while some of a batch's are missing, and 1 if it has failed.")
            { batch, output, isShort, wait, SeparatorOption.Create() };
        ImportOptions.AddTo(command);
        cluster.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            var named = parse.GetValue(batch)!;
            var path = OutputFile.CheckUnlessPrinted(parse.GetValue(output)!);
            var separator = SeparatorOption.Of(parse);
            var import = ImportOptions.Of(parse, path);
            if (await RunResults.Find(named, () => cluster.OrLocalIfUp(parse)) is { } run)
            {
                var form = AnswerFile.FormOf(path, parse.GetValue(isShort));
                var results = new ResultOutput(path, form, separator, cancellation) { Import = import };
                return await run.Fetch(results, parse.GetValue(wait), cancellation);
            }
            if (!BatchCommands.IsMeant(named) && cluster.OrLocalIfUp(parse) is null)
                throw new UserError($"no run with results is called '{named}' here; 'runs' lists your runs. "
                    + "For a batch, start its cluster with 'selfjudge cluster up --detach', or name it with --cluster");
            return await new BatchCommands(cluster.OrLocal(parse), named, takesNewest: true)
                .Fetch(path, parse.GetValue(isShort), separator, import, parse.GetValue(wait), cancellation);
        });
        return command;
    }

    private static Command Delete()
    {
        var batch = BatchArgument();
        batch.Description = "A batch's id, its beginning, or the name of the prompts' file.";
        var cluster = new ClusterChoice(ClusterChoice.LocalByDefault);
        var command = new Command("delete", "Delete a batch and its answers from the cluster.") { batch };
        cluster.AddTo(command);
        command.SetAction((parse, _) =>
        {
            var named = parse.GetValue(batch)!;
            if (!BatchCommands.IsMeant(named) && RunNames.TryFind(named) is { } run)
                throw new UserError($"{named} is a run. To delete it with its model: "
                    + PastedCommand.Of("runs", "delete", run.Path));
            return new BatchCommands(cluster.OrLocal(parse), named).Delete();
        });
        return command;
    }

    private static Argument<string> BatchArgument() => new("batch")
    {
        Description = "The run of --fill or --learn, a batch's id, its beginning, or the name of the prompts' file.",
    };

    private static string[] CellsOf(JobRow row) =>
    [
        row.Kind == JobKind.Batch ? row.Id : row.Name,
        row.Batch is null ? $"{row.Kind}".ToLowerInvariant() : "batch", row.Batch ?? row.Name,
        row.IsRejected ? "rejected"
            : row.IsWaiting || row.State.StartsWith("waiting", StringComparison.Ordinal) ? "waiting"
            : row.State.StartsWith(RunSummary.InCluster, StringComparison.Ordinal) ? "no answer" : row.State,
        row.Progress, row.Began?.ToLocalTime() is not { } began ? "" : began.Date == DateTime.Today ? $"{began:HH:mm}" : $"{began:MM-dd}",
    ];

    private static async Task<List<JobRow>> RowsOf(ClusterAddress cluster)
    {
        await using var session = await Session.Connect(cluster);
        var runs = await cluster.Ask(session.Grains.GetGrain<IClusterGrain>(0).Runs);
        var batches = await cluster.Ask(session.Grains.AllBatches);
        var jobs = runs.Select(JobSummary.Of).Concat(batches.Select(JobSummary.Of));
        var served = (await session.Grains.GetGrain<IClusterViewGrain>(0).Look()).Served;
        return [.. jobs.OrderBy(job => !job.IsActive).Select(job => new JobRow(job.Id, job.Kind, job.Name,
            $"{job.State}".ToLowerInvariant(), ProgressOf(job), job.Waiting is not null,
            Array.Find(batches, batch => batch.Id == job.Id)?.Created,
            runs.FirstOrDefault(run => run.RunId == job.Id)?.Folder, job.Waiting)),
            .. served.Select(model => new JobRow(model.Name, JobKind.Served, model.Name, "serving", $"{model.CallsPerSecond:0.0}/s"))];
    }

    // In JSON a learning batch stays a run, which is what other commands take it for.
    private static JobRow WithFolder(JobRow row)
    {
        if (row.Folder is null || RunEntry.Read(new(row.Folder), null) is not { Recipe: { } recipe } run)
            return row;
        return row with
        {
            Began = run.Began,
            Batch = recipe.Batch?.Name,
            IsRejected = run.Result is { IsRejected: true },
            Progress = recipe.Batch is null ? row.Progress
                : $"{new LearningBatch(run.Folder, recipe).Answered}/{recipe.Batch.Prompts}",
        };
    }

    private static string ProgressOf(JobSummary job) => job switch
    {
        { Kind: JobKind.Batch } => $"{job.Done}/{job.Total}",
        { State: RunState.Completed } or { Total: 0 } => "",
        _ => $"{job.Activity} {job.Done}/{job.Total}",
    };

    private sealed record JobRow(string Id, JobKind Kind, string Name, string State, string Progress, bool IsWaiting = false,
        DateTimeOffset? Began = null, string? Folder = null, string? Waiting = null, string? Batch = null,
        bool IsRejected = false)
    {
        public bool IsActive => State is "running" or "cancelling";
    }
}
