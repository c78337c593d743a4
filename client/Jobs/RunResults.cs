using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Train;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Client.Jobs;

/// <summary>Fetches a learning batch or a filled sheet from its folder, so no cluster needs to be up.</summary>
internal sealed class RunResults(RunFolder folder, Recipe recipe)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500), LinePeriod = TimeSpan.FromSeconds(5);

    private readonly IResultSource _source = IResultSource.Of(folder, recipe)
        ?? throw new UserError($"run {folder.Name} had no --fill, so it has no sheet. Its model answers a file with: "
            + PastedCommand.Of("submit", "FILE", "--model", folder.Path, "--out", "answers.csv"));

    /// <summary>The run that its name or its file's name means; null if that means a cluster's batch.</summary>
    public static async Task<RunResults?> Find(string named, Func<ClusterAddress?> cluster)
    {
        if (RunNames.TryFind(named) is { } own && own.LoadRecipe() is not { Task: null, Batch: null } and var planned)
            return new(own, planned);
        var submitted = KnownRuns.Noted().Where(run => File.Exists(run.BatchPrompts) || Path.Exists(run.Submitted));
        var runs = KnownRuns.WithRecipes(submitted)
            .FindAll(run => FileOf(run.Recipe) == named || run.Folder.Name == named || run.Folder.Id == named);
        if (runs.Count == 0)
            return null;
        var (folder, recipe) = runs.MaxBy(run => RunModels.Began(run.Folder));
        var others = cluster() is { } called ? await BatchesCalled(named, called) : [];
        var isNewest = Array.TrueForAll(others, other => other.Created < RunModels.Began(folder));
        if (runs.Count + others.Length > 1)
            Notes.Say($"note: '{named}' fits several batches; the newest is {(isNewest ? folder.Path : others[0].Id)}");
        return isNewest ? new(folder, recipe) : null;
    }

    /// <summary>Writes the results that are done, and returns the exit code.</summary>
    public async Task<int> Fetch(ResultOutput output, bool waits, CancellationToken cancellation)
    {
        // Another batch's file is refused before the wait.
        if (waits && output.Exists && _source.Total > 0)
            await output.Append(_source, folder.Name, _source.Done);
        var status = await Follow(waits, cancellation);
        var resume = PastedCommand.Of("resume", folder.Path);
        var sheet = recipe is { Batch: null, Data.Sources: [] } ? recipe.Data.Pairs : null;
        var code = await output.Write(_source, folder.Name, status?.State, resume, sheet);
        if (status?.State == RunState.Failed)
            throw new UserError(
                $"run {folder.Name} failed: {status.Message}\nfix the cause, then go on with: {resume}");
        var result = File.Exists(folder.Result) ? RunResult.Load(folder.Result) : null;
        if (recipe.Batch is null && result is { Task.Filled: 0 })
            Notes.Say("note: only blank cells are filled. For new answers, empty their cells and run: "
                + PastedCommand.Of("submit", "SHEET", "--model", folder.Path, "--out", "answers.csv"));
        var rejection = result is { IsRejected: true, Handover: { } why } ? $"{why.Conclusion} {why.Remedy}" : null;
        var drift = StoredWatch.OfLastStage(folder, recipe).Warning;
        foreach (var warning in new[] { rejection, drift, result?.Task?.Warning }.OfType<string>())
            Notes.Say($"warning: {warning}");
        return waits && result is null ? RunExecutor.Cancelled : code;
    }

    private static string? FileOf(Recipe recipe) => recipe.Batch?.Name ?? Path.GetFileName(recipe.Data.Pairs);

    private static async Task<BatchStatus[]> BatchesCalled(string named, ClusterAddress cluster)
    {
        await using var session = await Session.Connect(cluster);
        return Array.FindAll(await cluster.Ask(session.Grains.AllBatches), other => other.Name == named);
    }

    // Null if nobody answers for the run. Its folder then says all there is to know.
    private async Task<RunStatus?> Follow(bool waits, CancellationToken cancellation)
    {
        while (waits && RunAddress.Find(folder) is { Cluster: null })
            await Task.Delay(LookPeriod, cancellation);
        // A run serves its model after it has written its result.
        if (File.Exists(folder.Result) && !(waits && recipe.ServeAs is not null))
            return null;
        try
        {
            // A batch from a page leaves no address in its folder.
            await using var connection = RunAddress.Find(folder) is null && LocalCluster.State is { } local
                ? await RunConnection.Open(ClusterAddress.Parse(local.Cluster) with { Tls = local.Tls }, folder.Id)
                : await RunConnection.Open(folder, null);
            RunStatus? before = null;
            for (var said = DateTime.MinValue; ; await Task.Delay(LookPeriod, cancellation))
            {
                var status = await connection.GetStatus();
                if (!waits || RunView.IsOver(status.State))
                    return status;
                if (status.Stage == before?.Stage && status.Step < before.Step)
                    Notes.Say("note: the run was interrupted, and repeats the steps since its last checkpoint");
                before = status;
                if (DateTime.UtcNow - said < LinePeriod)
                    continue;
                said = DateTime.UtcNow;
                // Answers count only once they are saved, so steps and time show that the run goes on.
                var position = RunView.Line(status with { Metrics = new Dictionary<string, double>() });
                var saved = _source.Total == 0 ? "" : $"{_source.Done}/{_source.Total} rows saved  ";
                await Console.Error.WriteLineAsync(saved + (status.Waiting ?? position));
            }
        }
        catch (Exception e) when (e is UserError or OrleansException or TimeoutException)
        {
            if (!File.Exists(folder.Result))
                Notes.Say($"note: {e.Message}");
            return null;
        }
    }
}
