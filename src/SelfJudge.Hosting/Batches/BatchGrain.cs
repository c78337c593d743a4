using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Storage;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Training;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting;

/// <summary>
/// Keeps the state of a batch, and has it executed. Each result is stored once, as soon as it is there. If the grain's silo dies, the
/// next call activates it on another, which finds those results and answers the rest.
/// </summary>
[Reentrant, GrainType("batch")]
internal sealed partial class BatchGrain([PersistentState("batch")] IPersistentState<BatchState> state, RecordStore records,
    GrainActivity activity, SiloWatch silos, TimeProvider time, ILogger<BatchGrain> logger, StateWriter writer,
    CallersRoots? roots = null, StoreWatch? store = null) : Grain, IBatchGrain, IDisposable
{
    private const int MessageCharacters = 1 << 20, CountedPerSecond = 1000;

    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(5), LongestSearch = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StorePatience = TimeSpan.FromSeconds(2);

    private BatchExecution? _execution;
    private Task _writing = Task.CompletedTask;
    private bool _isDeactivated, _hasBegunHere, _isDeleted;
    private DateTimeOffset _nextCount;

    private string Id => this.GetPrimaryKeyString();

    // The same object throughout, also while the writer reads the store's version.
    private BatchState Batch => field ??= state.State;
    private BatchRecords Stored => new(Id, records);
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

    public Task Resume() =>
        !_isDeleted && Batch.State is RunState.Cancelled or RunState.Failed ? Begin("went on") : Task.CompletedTask;

    public async Task Cancel()
    {
        if (Batch.State != RunState.Running)
            return;
        Batch.State = RunState.Cancelling;
        _execution?.Stop();
        await Briefly(Save());
        await GoOn();
    }

    public async Task<BatchStatus?> GetStatus()
    {
        await GoOn();
        // The list may have outlived the batch, if the store failed between the two.
        if (Batch.Request is null)
            List.Remove(Id).Ignore();
        if (Batch.State == RunState.Completed && store is not { IsAway: true } && await HasLostResults())
            await MakeGood();
        var awaited = _execution is null ? null : store?.Awaited ?? _execution.Retrying ?? _execution.Awaited;
        var progress = _execution?.Progress ?? new BatchProgress(Batch.Done, Batch.Failed);
        return Batch.Request is not { } request ? null : new BatchStatus(Id, request.Input, request.Description, Plan.Endpoint,
            Plan.Metadata, Batch.State, progress.Done, progress.Failed, Batch.Created, Batch.Ended, _execution?.PromptsPerSecond ?? 0,
            awaited ?? Batch.Message)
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
        var done = _execution?.Progress.Done ?? Batch.Done;
        var found = new List<StoredLines>();
        var began = time.GetTimestamp();
        for (var characters = 0; found.Count < most && characters < MessageCharacters; characters += found[^1].Lines[0].Length)
        {
            if (await records.Read(Id, from + found.Count) is not { } result)
                break;
            found.Add(result);
            // A store in trouble can be so slow that the caller would give up.
            if (time.GetElapsedTime(began) > LongestSearch)
                break;
        }
        if (found.Count > 0 || most <= 0 || from < 0 || from >= done || _isDeleted)
            return [.. found];
        await MakeGood();
        throw new StoreException($"the cluster's store has lost answers of batch {Id}, the first at index {from}: "
            + (Batch.State == RunState.Running ? "they are being made again, so ask later" : "'resume' makes them again"));
    }

    public async Task Delete()
    {
        var input = Request.Input;
        if (Batch.State is RunState.Running or RunState.Cancelling)
            throw new RefusedException($"batch {Id} is under way: cancel it first");
        _isDeleted = true;
        try
        {
            // If the deletion breaks off, the rest must not count as a completed batch.
            Batch.State = RunState.Cancelled;
            Batch.Done = 0;
            Batch.Failed = 0;
            await Settled(Save());
            writer.ThrowIfRefused(GrainContext);
            await Stored.Remove(input.Lines);
            // A file that was uploaded over HTTP is its owner's, and may serve other batches.
            if (Plan.Endpoint is null)
                await GrainFactory.GetGrain<IStoredFileGrain>(input.Id).Delete();
            await state.ReadStateAsync();
            if (state.RecordExists)
                await state.ClearStateAsync();
            Batch.Request = null;
            await Settled(List.Remove(Id));
        }
        finally
        {
            DeactivateOnIdle();
        }
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _isDeactivated = true;
        _execution?.Stop();
        return Task.CompletedTask;
    }

    public void Dispose() => _execution?.Dispose();

    private static ConfiguredTaskAwaitable Settled(Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

    // A store that takes no writes must not hold up a caller. The write goes on.
    private async Task Briefly(Task write) => await await Task.WhenAny(write, Task.Delay(StorePatience, time));

    // Pages ask for the status all the time, so a large batch is counted less often.
    private async Task<bool> HasLostResults()
    {
        if (Batch.HasSeal && !await Stored.IsSealed())
            return true;
        if (time.GetUtcNow() < _nextCount)
            return false;
        _nextCount = time.GetUtcNow() + TimeSpan.FromSeconds(Batch.Done / CountedPerSecond);
        return await records.HasEvicted(Id, Batch.Done);
    }

    // The store lacks results that were counted.
    private async Task MakeGood()
    {
        if (Batch.State == RunState.Completed)
        {
            Batch.State = RunState.Running;
            Batch.Ended = null;
            _hasBegunHere = true;
            SaveAndList().Ignore();
            await GoOn();
        }
        else if (_execution is not null)
            _execution.Doubt();
        else
            (Batch.Done, Batch.Failed) = await Stored.Count(Batch.Done, CancellationToken.None);
    }

    private async Task Begin(string what)
    {
        Batch.State = RunState.Running;
        _hasBegunHere = true;
        Batch.Message = null;
        Batch.Ended = null;
        try
        {
            // Listed first: only a listed batch is looked after when its silo dies.
            await Enlist();
        }
        catch
        {
            DeactivateOnIdle();
            throw;
        }
        await Save();
        Tell(EventLevel.Note, what, $"{Amounts.Count(Request.Input.Lines, "prompt")}, {Request.Description}");
        await GoOn();
    }

    private async Task GoOn()
    {
        if (_execution is not null || _isDeactivated)
            return;
        if (Batch.State == RunState.Cancelling)
            await Briefly(End(RunState.Cancelled, null));
        else if (Batch.State == RunState.Running)
        {
            _execution = new BatchExecution(Id, Request.Input, Plan, new BatchProgress(Batch.Done, Batch.Failed), GrainFactory, records,
                time)
            {
                Tally = Tally,
                LeftLately = silos.LeftLately,
                TakesOver = !_hasBegunHere,
                Lost = index => LogLost(Id, index),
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
            await Settled(running);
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
        if (execution.Progress.Done == Batch.Done || !_writing.IsCompleted)
            return Task.CompletedTask;
        (Batch.Done, Batch.Failed) = execution.Progress;
        Save().Ignore();
        return Task.CompletedTask;
    }

    private async Task End(RunState reached, string? failure)
    {
        Batch.State = reached;
        Batch.Message = failure;
        Batch.Ended = time.GetUtcNow();
        Batch.HasSeal = reached == RunState.Completed;
        Tell(failure is null ? EventLevel.Note : EventLevel.Failure, failure is null ? $"is {reached}".ToLowerInvariant() : "failed",
            failure ?? $"{Batch.Done:N0} of {Request.Input.Lines:N0} prompts are answered.");
        await SaveAndList();
    }

    private async Task SaveAndList()
    {
        await Save();
        while (!_isDeleted && !_isDeactivated)
            try
            {
                await Enlist();
                return;
            }
            catch (Exception e) when (Failures.Classify(e).IsTransient)
            {
                await Task.Delay(StorePatience, time);
            }
    }

    // If the store has lost writes, the list's grain fails once, and then reads what is there.
    private async Task Enlist()
    {
        try
        {
            await Set();
        }
        catch (InconsistentStateException)
        {
            await Set();
        }

        Task Set() => List.Set(Id, Batch.State is RunState.Running or RunState.Cancelling);
    }

    private void Tell(EventLevel level, string what, string detail) => activity.Tell(level, $"Batch {Request.Input.Name} {what}", detail);

    // Calls interleave, and storage would refuse the second of two concurrent writes.
    private Task Save()
    {
        Batch.Tally = JsonSerializer.Serialize(Tally);
        return _writing = After(_writing);

        async Task After(Task earlier)
        {
            await Settled(earlier);
            try
            {
                await writer.WriteWhile(() => !_isDeleted, state, GrainContext);
            }
            catch when (!_isDeleted)
            {
                DeactivateOnIdle(); // so that the next call reads what is really stored
                throw;
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "the store has lost answers of batch {Batch}, the first at index {Index}: they are made again")]
    private partial void LogLost(string batch, int index);

    [LoggerMessage(Level = LogLevel.Error, Message = "batch {Batch} failed")]
    private partial void LogFailed(Exception e, string batch);
}
