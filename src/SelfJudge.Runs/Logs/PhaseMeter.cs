using SelfJudge.Abstractions;

namespace SelfJudge.Runs.Logs;

/// <summary>Counts a run's work besides its steps, for those who watch. It is used in the turns of one grain.</summary>
internal sealed class PhaseMeter(TimeProvider time)
{
    private const int Reports = 20, SmallestBatch = 16;

    private RunPhase? _phase;
    private long _began;
    private int _doneBefore;

    /// <summary>Null if all work that was begun is done.</summary>
    public RunPhase? Current => _phase?.Done < _phase?.Count ? _phase : null;

    public void Begin(string name, int count, int done = 0)
    {
        _phase = new RunPhase(name, done, count, null);
        _began = time.GetTimestamp();
        _doneBefore = done;
    }

    /// <summary>Counts work when it is done.</summary>
    public async Task<T> Count<T>(Task<T> work, int items = 1)
    {
        var result = await work;
        Reach(_phase!.Done + items);
        return result;
    }

    public void Reach(int done) => _phase = _phase! with
    {
        Done = done,
        SecondsLeft = TimeLeft.Seconds(time.GetElapsedTime(_began), done - _doneBefore, _phase.Count - done),
    };

    /// <summary>Runs a whole phase in consecutive batches.</summary>
    public async Task<IReadOnlyList<TResult>> InBatches<TItem, TResult>(string name, IReadOnlyList<TItem> items,
        Func<TItem[], Task<IReadOnlyList<TResult>>> work)
    {
        Begin(name, items.Count);
        var results = new List<TResult>();
        foreach (var batch in items.Chunk(Math.Max(SmallestBatch, items.Count / Reports)))
            results.AddRange(await Count(work(batch), batch.Length));
        return results;
    }
}
