using System.Diagnostics;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Train;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Client.Jobs;

/// <summary>Fetches a learning batch's answers from its folder, so no cluster needs to be up.</summary>
internal sealed class LearnedResults(LearningBatch batch)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500), LinePeriod = TimeSpan.FromSeconds(5);

    private RunFolder Folder => batch.Folder;

    /// <summary>The learning batch that a run's name or a file's name means; null if it means another batch.</summary>
    public static async Task<LearningBatch?> Find(string named, Func<ClusterAddress?> cluster)
    {
        if (LearningBatch.Of(RunNames.TryFind(named)) is { } own)
            return own;
        var runs = KnownRuns.WithRecipes(KnownRuns.Noted().Where(run => File.Exists(run.BatchPrompts)))
            .FindAll(run => run.Recipe.Batch?.Name == named || run.Folder.Name == named || run.Folder.Id == named);
        if (runs.Count == 0)
            return null;
        var (folder, recipe) = runs.MaxBy(run => RunModels.Began(run.Folder));
        var others = cluster() is { } called ? await BatchesCalled(named, called) : [];
        var isNewest = Array.TrueForAll(others, other => other.Created < RunModels.Began(folder));
        if (runs.Count + others.Length > 1)
            Notes.Say($"note: '{named}' fits several batches; the newest is {(isNewest ? folder.Path : others[0].Id)}");
        return isNewest ? new LearningBatch(folder, recipe) : null;
    }

    /// <summary>Writes the results that are done, and returns the exit code.</summary>
    /// <param name="path">Null prints them.</param>
    public async Task<int> Fetch(string? path, AnswerForm form, bool? keepsSeparator, bool waits,
        CancellationToken cancellation)
    {
        // Another batch's file is refused before the wait.
        if (waits && File.Exists(path))
        {
            var (begun, early) = await batch.LinesOf(path, form, keepsSeparator);
            await BatchCommands.Write(early, Folder.Name, path, begun, cancellation);
        }
        var status = await Follow(waits, cancellation);
        var done = batch.Answered;
        var all = batch.Recipe.Batch!.Prompts;
        var (file, lines) = await batch.LinesOf(path, form, keepsSeparator);
        await BatchCommands.Write(lines, Folder.Name, path, file, cancellation);
        file.Finish();
        var resume = PastedCommand.Of("resume", Folder.Path);
        var rest = done == all || status?.State == RunState.Failed ? ""
            : status?.State == RunState.Running ? "; the batch is running, and the same command fetches later ones"
            : $"; the batch has stopped, so no more will come without: {resume}";
        await (path is null ? Console.Error : Console.Out)
            .WriteLineAsync($"{done} of {all} results are {(path is null ? "done" : $"in {path}")}{rest}");
        foreach (var line in file.Summary())
            Notes.Say(line);
        if (status?.State == RunState.Failed)
            throw new UserError($"run {Folder.Name} failed: {status.Message}\nfix the cause, then go on with: {resume}");
        if (File.Exists(Folder.Result) && RunResult.Load(Folder.Result) is { IsRejected: true, Handover: { } why })
            Notes.Say($"warning: {why.Conclusion} {why.Remedy}");
        if (StoredWatch.OfLastStage(Folder, batch.Recipe).Warning is { } warning)
            Notes.Say($"warning: {warning}");
        return done < all || waits && !File.Exists(Folder.Result) ? RunExecutor.Cancelled : RunExecutor.Succeeded;
    }

    private static async Task<BatchStatus[]> BatchesCalled(string named, ClusterAddress cluster)
    {
        await using var session = await Session.Connect(cluster);
        return Array.FindAll(await cluster.Ask(session.Grains.AllBatches), other => other.Name == named);
    }

    // Null if nobody answers for the run. Its folder then says all there is to know.
    private async Task<RunStatus?> Follow(bool waits, CancellationToken cancellation)
    {
        while (waits && RunAddress.Find(Folder) is { Cluster: null })
            await Task.Delay(LookPeriod, cancellation);
        // A run serves its model after it has written its result.
        if (File.Exists(Folder.Result) && !(waits && batch.Recipe.ServeAs is not null))
            return null;
        try
        {
            // A batch from a page leaves no address in its folder.
            await using var connection = RunAddress.Find(Folder) is null && LocalCluster.State is { } local
                ? await RunConnection.Open(ClusterAddress.Parse(local.Cluster) with { Tls = local.Tls }, Folder.Id)
                : await RunConnection.Open(Folder, null);
            var waited = Stopwatch.StartNew();
            for (var said = DateTime.MinValue; ; await Task.Delay(LookPeriod, cancellation))
            {
                var status = await connection.GetStatus();
                if (!waits || RunView.IsOver(status.State))
                    return status;
                if (DateTime.UtcNow - said < LinePeriod)
                    continue;
                said = DateTime.UtcNow;
                var left = status.SecondsLeft is { } seconds ? $"{Duration.Text(seconds)} left" : "";
                var stage = batch.Recipe.Stages[0];
                var position = batch.Answered == batch.Recipe.Batch!.Prompts ? "measuring"
                    : $"step {status.Step}/{stage.Steps}";
                // Answers count only once a checkpoint has them, so steps and time show that the batch goes on.
                await Console.Error.WriteLineAsync($"{batch.Answered}/{batch.Recipe.Batch!.Prompts} prompts saved  "
                    + $"{position}  waited {waited.Elapsed.TotalSeconds:0} s  "
                    + (status.Waiting ?? left));
            }
        }
        catch (Exception e) when (e is UserError or OrleansException or TimeoutException)
        {
            if (!File.Exists(Folder.Result))
                Notes.Say($"note: {e.Message}");
            return null;
        }
    }
}
