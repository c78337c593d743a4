using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Runs;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting;

/// <summary>
/// Keeps the state of a batch, and has it executed. Each result is stored once, as soon as it is there. If the grain's silo dies, the
/// next call activates it on another, which finds those results and answers the rest.
/// </summary>
[Reentrant, GrainType("batch")]
internal sealed partial class BatchGrain([PersistentState("batch")] IPersistentState<BatchState> state, RecordStore records,
    GrainActivity activity, SiloWatch silos, TimeProvider time, ILogger<BatchGrain> logger, CallersRoots? roots = null)
    : Grain, IBatchGrain, IDisposable
{
    private const int MessageCharacters = 1 << 20;

    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(5), LongestSearch = TimeSpan.FromSeconds(10);

    private BatchExecution? _execution;
    private Task _writing = Task.CompletedTask;
    private bool _isDeactivated, _hasBegunHere;

    private string Id => this.GetPrimaryKeyString();
    private BatchState Batch => state.State;
    private BatchRequest Request => Batch.Request ?? throw new NotFoundException($"there is no batch {Id}");
    private BatchPlan Plan => field ??= BatchPlan.FromJson(Request.Plan);
    private AnswerTally Tally => field ??= JsonSerializer.Deserialize<AnswerTally>(Batch.Tally ?? "{}")!;

    private IBatchListGrain List => GrainFactory.GetGrain<IBatchListGrain>(0);

    public async Task Start(BatchRequest request)
    {
        if (Batch.Request is not null)
            return;
        BatchPlan.FromJson(request.Plan).Check(roots);
        Batch.Request = request;
        Batch.Created = time.GetUtcNow();
        await Begin("began");
    }

    public Task Resume() => Batch.State is RunState.Cancelled or RunState.Failed ? Begin("went on") : Task.CompletedTask;

    public async Task Cancel()
    {
        if (Batch.State != RunState.Running)
            return;
        Batch.State = RunState.Cancelling;
        await Save();
        _execution?.Stop();
        await GoOn();
    }

    public async Task<BatchStatus?> GetStatus()
    {
        await GoOn();
        var progress = _execution?.Progress ?? new BatchProgress(Batch.Done, Batch.Failed);
        return Batch.Request is not { } request ? null : new BatchStatus(Id, request.Input, request.Description, Plan.Endpoint,
            Plan.Metadata, Batch.State, progress.Done, progress.Failed, Batch.Created, Batch.Ended, _execution?.PromptsPerSecond ?? 0,
            _execution?.Awaited ?? Batch.Message)
        {
            Warning = Tally.Warning(),
            Summary = Tally.Prompts == 0 ? null
                : (Tally.Prompts < progress.Done ? $"of {Tally.Prompts} early answers:\n" : "") + string.Join('\n', Tally.Lines()),
        };
    }

    public Task<bool> Pause(TimeSpan length)
    {
        _execution?.PausedUntil = time.GetUtcNow() + length;
        return Task.FromResult(_execution is not { Awaited: null });
    }

    public Task<string> GetPlan() => Task.FromResult(Request.Plan);

    public async Task<(int[] Found, int Next)> Search(string text, int from, int most)
    {
        using var enough = new CancellationTokenSource(LongestSearch, time);
        var done = _execution?.Progress.Done ?? Batch.Done;
        return await Task.Run(() => new AnswerIndex(Id, records).Search(text, from, done, most, enough.Token));
    }

    public async Task<StoredLines[]> Results(int from, int most)
    {
        var found = new List<StoredLines>();
        for (var characters = 0; found.Count < most && characters < MessageCharacters; characters += found[^1].Lines[0].Length)
        {
            if (await records.Read(Id, from + found.Count) is not { } result)
                break;
            found.Add(result);
        }
        return [.. found];
    }

    public async Task Delete()
    {
        var input = Request.Input;
        if (Batch.State is RunState.Running or RunState.Cancelling)
            throw new RefusedException($"batch {Id} is under way: cancel it first");
        // Results beyond those that are counted may have been stored too.
        foreach (var some in Enumerable.Range(0, Math.Min(input.Lines, Batch.Done + BatchExecution.AtOnce)).Chunk(BatchExecution.AtOnce))
            await Task.WhenAll(some.Select(index => records.Remove(Id, index)));
        await new AnswerIndex(Id, records).Remove(Batch.Done + BatchExecution.AtOnce);
        // A file that was uploaded over HTTP is its owner's, and may serve other batches.
        if (Plan.Endpoint is null)
            await GrainFactory.GetGrain<IStoredFileGrain>(input.Id).Delete();
        await List.Remove(Id);
        await state.ClearStateAsync();
        DeactivateOnIdle();
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _isDeactivated = true;
        _execution?.Stop();
        return Task.CompletedTask;
    }

    public void Dispose() => _execution?.Dispose();

    private async Task Begin(string what)
    {
        Batch.State = RunState.Running;
        _hasBegunHere = true;
        Batch.Message = null;
        Batch.Ended = null;
        // Listed first: only a listed batch is looked after when its silo dies.
        await List.Set(Id, isRunning: true);
        await Save();
        Tell(EventLevel.Note, what, $"{Amounts.Count(Request.Input.Lines, "prompt")}, {Request.Description}");
        await GoOn();
    }

    private async Task GoOn()
    {
        if (_execution is not null || _isDeactivated)
            return;
        if (Batch.State == RunState.Cancelling)
            await End(RunState.Cancelled, null);
        else if (Batch.State == RunState.Running)
        {
            _execution = new BatchExecution(Id, Request.Input.Id, Plan, new BatchProgress(Batch.Done, Batch.Failed), GrainFactory, records,
                time)
            {
                Tally = Tally,
                LeftLately = silos.LeftLately,
                TakesOver = !_hasBegunHere,
            };
            Execute(_execution).Ignore();
        }
    }

    private async Task Execute(BatchExecution execution)
    {
        // Outside the grain's turns, where a model's files can be offered to its hosts.
        var running = Task.Run(execution.Run);
        using (this.RegisterGrainTimer(() => SaveProgress(execution),
            new GrainTimerCreationOptions(SavePeriod, SavePeriod) { KeepAlive = true, Interleave = true }))
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (_isDeactivated)
            return;
        (Batch.Done, Batch.Failed) = execution.Progress;
        _execution = null;
        execution.Dispose();
        var failure = running.Exception?.InnerException;
        if (failure is not null && Failures.Classify(failure).IsUnexpected)
            LogFailed(failure, Id);
        await End(running.Status switch
        {
            TaskStatus.RanToCompletion => RunState.Completed,
            TaskStatus.Canceled => RunState.Cancelled,
            _ => RunState.Failed,
        }, failure?.Message);
    }

    private Task SaveProgress(BatchExecution execution)
    {
        if (execution.Progress.Done == Batch.Done)
            return Task.CompletedTask;
        (Batch.Done, Batch.Failed) = execution.Progress;
        return Save();
    }

    private async Task End(RunState reached, string? failure)
    {
        Batch.State = reached;
        Batch.Message = failure;
        Batch.Ended = time.GetUtcNow();
        await Save();
        Tell(failure is null ? EventLevel.Note : EventLevel.Failure, failure is null ? $"is {reached}".ToLowerInvariant() : "failed",
            failure ?? $"{Batch.Done:N0} of {Request.Input.Lines:N0} prompts are answered.");
        await List.Set(Id, Batch.State == RunState.Running); // it may have been resumed meanwhile
    }

    private void Tell(EventLevel level, string what, string detail) => activity.Tell(level, $"Batch {Request.Input.Name} {what}", detail);

    // Calls interleave, and storage would refuse the second of two concurrent writes.
    private Task Save()
    {
        Batch.Tally = JsonSerializer.Serialize(Tally);
        return _writing = After(_writing);

        async Task After(Task earlier)
        {
            await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await state.WriteOrDeactivate(this);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "batch {Batch} failed")]
    private partial void LogFailed(Exception e, string batch);
}

[GenerateSerializer, Alias("sj.BatchState")]
internal sealed class BatchState
{
    [Id(0)]
    public BatchRequest? Request { get; set; }
    [Id(1)]
    public RunState State { get; set; }
    [Id(2)]
    public int Done { get; set; }
    [Id(3)]
    public int Failed { get; set; }
    [Id(4)]
    public DateTimeOffset Created { get; set; }
    [Id(5)]
    public DateTimeOffset? Ended { get; set; }
    [Id(6)]
    public string? Message { get; set; }

    /// <summary>An <see cref="AnswerTally"/> as JSON.</summary>
    [Id(7)]
    public string? Tally { get; set; }
}
