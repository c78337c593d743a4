using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Placement;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>How many of a batch's first prompts have results, and how many of those are errors.</summary>
internal sealed record BatchProgress(int Done, int Failed)
{
    public BatchProgress After(StoredLines result) => new(Done + 1, Failed + (result.HasFailed ? 1 : 0));
}

/// <summary>Turns the lines of a batch's input into results.</summary>
internal interface IBatchWork : IDisposable
{
    /// <summary>Why its calls keep failing; null if they do not.</summary>
    string? Retrying { get; }

    /// <summary>Loads the models.</summary>
    Task Open();

    Task<StoredLines> Answer(int index, string line, CancellationToken cancellation);
}

/// <summary>Answers the rest of a batch, a window of prompts at a time, and waits out silos and stores that are away.</summary>
internal sealed class BatchExecution(string id, StoredFile input, BatchPlan plan, BatchProgress before, IGrainFactory grains,
    RecordStore records, TimeProvider time) : IDisposable
{
    public const int AtOnce = 128;

    private const int AtFirst = 16, MostTallied = 1000, MostLosses = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly int _first = before.Done;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _repeating = new(1);
    private readonly LastMinute _answered = new(1, time);
    private readonly BatchRecords _stored = new(id, records);
    private readonly Retries _retries = new(time, reason => Notes.Say($"batch {id} is {reason}"));
    private IBatchWork? _work;
    private int _tallied = before.Done, _losses;
    private volatile bool _isInDoubt;

    public BatchProgress Progress { get; private set; } = before;

    /// <summary>It covers only the first results, which are enough to know the judge.</summary>
    public AnswerTally Tally { get; init; } = new();

    /// <summary>Describes the silos that have just left the cluster.</summary>
    public Func<string?> LeftLately { get; init; } = () => null;

    /// <summary>Whether it takes the place of an execution that ended with its silo.</summary>
    public bool TakesOver { get; init; }

    /// <summary>No further prompt begins before this time.</summary>
    public DateTimeOffset PausedUntil { get; set; }

    public double PromptsPerSecond => _answered.Rate(0);

    /// <summary>What it waits for, in words for its status; null if it does not wait.</summary>
    public string? Awaited { get; private set; }

    /// <summary>Why its work keeps failing; null if it does not.</summary>
    public string? Retrying => _work?.Retrying ?? _retries.Reason;

    /// <summary>Is told the index of the first result that the store has lost.</summary>
    public Action<int> Lost { get; init; } = _ => { };

    /// <summary>Has it check the stored results, and go on from the first that is missing.</summary>
    public void Doubt() => _isInDoubt = true;

    public void Stop() => _stop.Cancel();

    public void Dispose()
    {
        _stop.Dispose();
        _repeating.Dispose();
    }

    /// <exception cref="OperationCanceledException">It was stopped.</exception>
    public async Task Run()
    {
        var cancellation = _stop.Token;
        while (true)
            try
            {
                if (_isInDoubt)
                    await Recount(cancellation);
                if (Progress.Done == input.Lines && await IsWhole(cancellation))
                {
                    await CheckScored(cancellation);
                    await PrepareReview(cancellation);
                    return;
                }
                if (time.GetUtcNow() >= PausedUntil)
                    await AnswerRest(cancellation);
                else
                {
                    Awaited = "waiting for a model host to leave";
                    await Task.Delay(Pause, time, cancellation);
                }
            }
            catch (NotFoundException)
            {
                throw new UserError($"the cluster's store no longer has all of {input.Name}: submit its prompts "
                    + $"{Progress.Done + 1} to {input.Lines} as a new batch");
            }
            // Only Stop cancels the batch, through the delay below. Any other cancelled call is repeated.
            catch (Exception e) when (Failures.Classify(e).IsTransient || e is OperationCanceledException
                || cancellation.IsCancellationRequested)
            {
                _work = null;
                if (e is not NoModelHostException && !cancellation.IsCancellationRequested)
                    _retries.Failed(e);
                Awaited = e is NoModelHostException ? "waiting for a model host" : "waiting for the cluster's silos and store to answer";
                await Task.Delay(Pause, time, cancellation);
            }
    }

    // The seal comes first, so that no loss can fall between the count and the seal.
    private async Task<bool> IsWhole(CancellationToken cancellation)
    {
        await _stored.Seal();
        await Recount(cancellation);
        return Progress.Done == input.Lines;
    }

    // The tally covers only the first results, and a grader may apply only to later ones.
    private async Task CheckScored(CancellationToken cancellation)
    {
        if (plan is not { Endpoint: null, Models: [{ Model.Graders: not null, Samples: > 1 }] })
            return;
        var all = new AnswerTally();
        for (var index = 0; index < input.Lines && all.Scored == 0; index++)
            if (await records.Read(id, index).WaitAsync(cancellation) is { } result)
                all.Add(PromptResult.FromJson(result.Lines[0]));
        if (all is { Prompts: > 0, Scored: 0 })
            throw new UserError(AnswerTally.NothingScored);
    }

    private async Task PrepareReview(CancellationToken cancellation)
    {
        if (plan is { Endpoint: null, Models: [{ Model.Card: { } card }] })
            await ReviewedSheet.Prepare(new(new BatchReviewStore(id, records)), card, Results());

        async IAsyncEnumerable<PromptResult> Results()
        {
            for (var index = 0; index < input.Lines; index++)
                if (await records.Read(id, index).WaitAsync(cancellation) is { } stored)
                    yield return PromptResult.FromJson(stored.Lines[0]);
        }
    }

    private async Task Recount(CancellationToken cancellation)
    {
        var found = await _stored.Count(Progress.Done, cancellation);
        if (found.Done < Progress.Done)
        {
            _losses++;
            Lost(found.Done);
        }
        Progress = found;
        _isInDoubt = false;
        if (_losses > MostLosses)
            throw new UserError("the cluster's store keeps losing answers: with Redis, set maxmemory-policy noeviction");
    }

    // A pause or a doubt ends it early. The prompts that had begun are finished in any case.
    private async Task AnswerRest(CancellationToken cancellation)
    {
        plan.CheckModels();
        using IBatchWork work = plan.Endpoint is null ? new PromptWork(id, plan, grains) : new RequestWork(id, plan, grains, time);
        _work = work;
        await work.Open().WaitAsync(cancellation);
        Awaited = null;
        var window = new WorkWindow { AtFirst = AtFirst, AtOnce = AtOnce, IsOrdered = true };
        var rest = grains.ReadLines(input.Id).Index().Skip(Progress.Done)
            .TakeWhile(_ => !_isInDoubt && time.GetUtcNow() >= PausedUntil);
        await window.Run(rest, (line, stop) => Answer(work, line.Index, line.Item, stop), Count, cancellation);
    }

    private async Task<StoredLines> Answer(IBatchWork work, int index, string line, CancellationToken cancellation)
    {
        if (await records.Read(id, index) is { } earlier)
            return earlier;
        StoredLines result;
        try
        {
            result = await work.Answer(index, line, cancellation);
        }
        catch (Exception e) when (e is not OperationCanceledException && !Failures.Classify(e).IsTransient)
        {
            throw new PromptFailedException(index, e);
        }
        _answered.Add(0);
        result.Timeline = result.Timeline is { } spans ? [.. Explained(spans, index)] : null;
        return await TryStore(index, result) ?? await StoreLater(index, result, cancellation);
    }

    private async Task<StoredLines?> TryStore(int index, StoredLines result)
    {
        try
        {
            return await records.Add(id, index, result);
        }
        catch (StoreException e)
        {
            _retries.Failed(e);
            return null;
        }
    }

    // The answer has been paid for, so only the write is repeated. One at a time, or the refused writes would take all
    // connections from those who fetch and delete batches.
    private async Task<StoredLines> StoreLater(int index, StoredLines result, CancellationToken cancellation)
    {
        await _repeating.WaitAsync(cancellation);
        try
        {
            StoredLines? stored;
            while ((stored = await TryStore(index, result)) is null)
                await Task.Delay(Pause, time, cancellation);
            return stored;
        }
        finally
        {
            _repeating.Release();
        }
    }

    private IEnumerable<PromptSpan> Explained(PromptSpan[] spans, int index)
    {
        if (TakesOver && index < _first + AtOnce)
            yield return new PromptSpan($"The batch went on after {LeftLately() ?? "its silo"} ended", "", spans[0].Began, spans[0].Began);
        foreach (var span in spans)
            yield return span.What != PromptSpan.Interrupted ? span
                : span with { What = $"{span.What}, and repeated after {(LeftLately() is { } silo ? $"{silo} ended" : "a call failed")}" };
        var now = time.GetUtcNow();
        yield return new PromptSpan("Delivered", "", now, now);
    }

    private async Task Count(StoredLines result)
    {
        _retries.Succeeded();
        var isNew = Progress.Done >= _tallied;
        if (isNew && result.Timeline is not null && Math.Max(Tally.Prompts, Tally.Judged) < MostTallied)
            Tally.Add(PromptResult.FromJson(result.Lines[0]));
        Progress = Progress.After(result);
        _tallied = Math.Max(_tallied, Progress.Done);
        if (plan.Endpoint is null && Progress.Done % AnswerIndex.BlockSize == 0)
            await new AnswerIndex(id, records).Block(Progress.Done / AnswerIndex.BlockSize - 1);
    }
}
