using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Jobs;

/// <summary>What the console's commands do with a batch. Each returns the exit code.</summary>
/// <param name="id">The id, its beginning, or the name of the batch's file. It becomes the whole id once the batch is found.</param>
/// <param name="takesNewest">Whether a file that was submitted several times means its newest batch.</param>
internal sealed class BatchCommands(ClusterAddress cluster, string id, bool takesNewest = false)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250), LinePeriod = TimeSpan.FromSeconds(5);

    private bool _hasWarned;

    /// <summary>Whether a word names a batch, and not a run.</summary>
    public static bool IsMeant(string word) => JobIds.IsBatch(word) || JobIds.BatchPrefix(word) is not null
        && RunNames.TryFind(word) is null && KnownRuns.Noted().All(run => run.Name != word);

    /// <summary>A command on a batch that a person can paste.</summary>
    public static string Pasted(ClusterAddress cluster, params string[] arguments) =>
        PastedCommand.Of(cluster.IsLocal ? arguments : [.. arguments, "--cluster", $"{cluster}"]);

    public Task<int> Show(bool asJson) => With((_, batch) =>
    {
        if (asJson)
            JsonOption.Print(batch);
        else
            Console.WriteLine(string.Join('\n', new[] { Describe(batch), $"{batch.Name}, {batch.Description}", batch.Summary, batch.Message,
                batch.Warning, cluster.PageOf($"/batches/{id}")?.ToString() }.OfType<string>()));
        return Task.FromResult(RunExecutor.Succeeded);
    });

    public Task<int> Watch(CancellationToken cancellation) => With(async (grains, batch) =>
    {
        batch = await Follow(grains, batch, Console.Out, cancellation);
        CheckHasNotFailed(batch);
        Console.WriteLine(Describe(batch));
        if (!batch.IsActive)
            Console.WriteLine($"fetch its answers with: {Pasted(cluster, "results", id, "--out", "answers.jsonl")}");
        return batch.State == RunState.Cancelled ? RunExecutor.Cancelled : RunExecutor.Succeeded;
    });

    public Task<int> Cancel(CancellationToken cancellation) => With(async (grains, batch) =>
    {
        await grains.GetGrain<IBatchGrain>(id).Cancel();
        while ((batch = await Find(grains)).IsActive)
            await Task.Delay(LookPeriod, cancellation);
        Console.WriteLine(Describe(batch));
        return RunExecutor.Succeeded;
    });

    public Task<int> Resume() => With(async (grains, batch) =>
    {
        if (batch.State == RunState.Completed)
            throw new UserError($"batch {id} is completed: '{Pasted(cluster, "results", id, "--out", "FILE")}' fetches its answers");
        await grains.GetGrain<IBatchGrain>(id).Resume();
        Console.WriteLine($"batch {id} goes on after {batch.Done} of {batch.Total} prompts");
        Console.WriteLine($"follow it with: {Pasted(cluster, "watch", id)}");
        return RunExecutor.Succeeded;
    });

    public Task<int> Delete() => With(async (grains, _) =>
    {
        await grains.GetGrain<IBatchGrain>(id).Delete();
        Console.WriteLine($"batch {id} and its answers are deleted");
        return RunExecutor.Succeeded;
    });

    /// <summary>Writes the results that are done. A file that has the first of them gets the rest.</summary>
    /// <param name="path">Null prints them.</param>
    public Task<int> Fetch(string? path, bool isShort, bool? keepsSeparator, ImportFile? import, bool waits,
        CancellationToken cancellation) => With(async (grains, batch) =>
    {
        if (isShort && batch.Endpoint is not null)
            throw new UserError($"--short: batch {id} holds requests of OpenAI's protocol, whose results have only one form");
        if (import is not null)
            await import.Check(new StoredResults(grains, batch).Prompts(), sheet: null);
        if (batch.Endpoint is not null)
            ResultLines.CheckName(path);
        var form = batch.Endpoint is null ? AnswerFile.FormOf(path, isShort) : AnswerForm.Full;
        batch = waits ? await Follow(grains, batch, Console.Error, cancellation) : batch;
        var code = await new ResultOutput(path, form, keepsSeparator, cancellation) { Import = import }
            .Write(new StoredResults(grains, batch), id, batch.State, Pasted(cluster, "resume", id));
        if (!batch.IsActive && batch.Summary is not null)
            Notes.Say(batch.Summary);
        Warn(batch);
        CheckHasNotFailed(batch);
        return code;
    });

    private static string Describe(BatchStatus batch) =>
        $"batch {batch.Id} {(batch.State == RunState.Failed ? "has" : "is")} {RunList.Word(batch.State)}: {batch.Done} of {batch.Total} "
        + (batch.Total == 1 ? "prompt" : "prompts") + (batch.Failed > 0 ? $", {batch.Failed} of them refused" : "");

    private async Task<BatchStatus> Follow(IGrainFactory grains, BatchStatus batch, TextWriter output, CancellationToken cancellation)
    {
        for (var said = DateTime.MinValue; ; batch = await Find(grains).WaitAsync(cancellation))
        {
            Warn(batch);
            if (!batch.IsActive)
                return batch;
            if (DateTime.UtcNow - said >= LinePeriod)
            {
                said = DateTime.UtcNow;
                await output.WriteLineAsync($"{batch.Done}/{batch.Total} prompts  " + (batch.Message
                    ?? $"{batch.PromptsPerSecond:0.0} prompts/s" + (batch.SecondsLeft is { } left ? $"  {Duration.Text(left)} left" : "")));
            }

            await Task.Delay(LookPeriod, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellation.IsCancellationRequested)
                return batch;
        }
    }

    private void Warn(BatchStatus batch)
    {
        if (batch.Warning is not null && !_hasWarned)
            Notes.Say($"warning: {batch.Warning}");
        _hasWarned |= batch.Warning is not null;
    }

    private void CheckHasNotFailed(BatchStatus batch)
    {
        if (batch.State == RunState.Failed)
            throw new UserError($"batch {id} failed: {batch.Message}\nfix the cause, then go on with: {Pasted(cluster, "resume", id)}");
    }

    private async Task<string> WholeId(IGrainFactory grains)
    {
        var found = (await cluster.Ask(grains.AllBatches)).Where(batch => batch.Name == id
            || JobIds.BatchPrefix(id) is { } prefix && batch.Id.StartsWith(prefix, StringComparison.Ordinal)).Select(b => b.Id).ToList();
        if (found.Count > 1 && JobIds.BatchPrefix(id) is not null)
            throw new UserError($"'{id}' fits several batches: name one of {string.Join(", ", found)}");
        if (found.Count > 1 && !takesNewest)
            throw new UserError($"'{id}' fits several batches, the newest first: name one of {string.Join(", ", found)}");
        if (found.Count > 1)
            Notes.Say($"note: '{id}' fits several batches; the newest is {found[0]}");
        return found.FirstOrDefault(id);
    }

    private async Task<BatchStatus> Find(IGrainFactory grains) => await cluster.Ask(() => grains.FindBatch(id))
        ?? throw new UserError($"the cluster at {cluster} knows no batch '{id}'; 'jobs' lists those that it knows");

    private async Task<int> With(Func<IGrainFactory, BatchStatus, Task<int>> work)
    {
        await using var session = await Session.Connect(cluster);
        id = JobIds.IsBatch(id) ? id : await WholeId(session.Grains);
        return await work(session.Grains, await Find(session.Grains));
    }
}
