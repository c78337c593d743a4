using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Grains.Monitoring;

namespace SelfJudge.Hosting;

/// <summary>How many of a batch's first prompts have results, and how many of those are errors.</summary>
internal sealed record BatchProgress(int Done, int Failed);

/// <summary>Names the prompt at which a batch failed.</summary>
internal sealed class PromptFailedException(int index, Exception cause)
    : Exception($"prompt {index} failed: {cause.Message}", cause);

/// <summary>Turns the lines of a batch's input into results.</summary>
internal interface IBatchWork : IDisposable
{
    /// <summary>Loads the models.</summary>
    Task Open();

    Task<StoredLines> Answer(int index, string line, CancellationToken cancellation);
}

/// <summary>Answers the rest of a batch, a window of prompts at a time, and waits out silos and stores that are away.</summary>
internal sealed class BatchExecution(string id, string input, BatchPlan plan, BatchProgress before, IGrainFactory grains,
    RecordStore records, TimeProvider time) : IDisposable
{
    public const int AtOnce = 128;

    private const int AtFirst = 16, MostTallied = 1000;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly int _first = before.Done;
    private readonly CancellationTokenSource _stop = new();
    private readonly LastMinute _answered = new(1, time);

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

    public void Stop() => _stop.Cancel();

    public void Dispose() => _stop.Dispose();

    /// <exception cref="OperationCanceledException">It was stopped.</exception>
    public async Task Run()
    {
        var cancellation = _stop.Token;
        while (true)
            try
            {
                if (time.GetUtcNow() >= PausedUntil && await AnswerRest(cancellation))
                    return;
                Awaited = "waiting for a model host to leave";
                await Task.Delay(Pause, time, cancellation);
            }
            catch (Exception e) when (Failures.Classify(e).IsTransient || cancellation.IsCancellationRequested)
            {
                Awaited = e is NoModelHostException ? "waiting for a model host" : "waiting for the cluster's silos and store to answer";
                await Task.Delay(Pause, time, cancellation);
            }
    }

    // False if it was paused. The prompts that had begun are finished in either case.
    private async Task<bool> AnswerRest(CancellationToken cancellation)
    {
        plan.CheckModels();
        using IBatchWork work = plan.Endpoint is null ? new PromptWork(id, plan, grains) : new RequestWork(id, plan, grains, time);
        await work.Open().WaitAsync(cancellation);
        Awaited = null;
        var window = new WorkWindow { AtFirst = AtFirst, AtOnce = AtOnce, IsOrdered = true };
        var goesOn = true;
        await window.Run(grains.ReadLines(input).Index().Skip(Progress.Done).TakeWhile(_ => goesOn = time.GetUtcNow() >= PausedUntil),
            (line, stop) => Answer(work, line.Index, line.Item, stop), Count, cancellation);
        return goesOn;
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
        return await records.Add(id, index, result);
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
        if (result.Timeline is not null && Math.Max(Tally.Prompts, Tally.Judged) < MostTallied)
            Tally.Add(PromptResult.FromJson(result.Lines[0]));
        Progress = new BatchProgress(Progress.Done + 1, Progress.Failed + (result.HasFailed ? 1 : 0));
        if (plan.Endpoint is null && Progress.Done % AnswerIndex.BlockSize == 0)
            await new AnswerIndex(id, records).Block(Progress.Done / AnswerIndex.BlockSize - 1);
    }
}
