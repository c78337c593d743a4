using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>Runs the work at a run's end, so that it shows its progress and can be cancelled.</summary>
internal sealed class EvaluationPhases(PhaseMeter meter, CancellationToken cancellation)
{
    public void Begin(string name, int count, int done = 0) => meter.Begin(name, count, done);

    /// <summary>Runs a whole phase at once, with one task for each place from 0.</summary>
    public Task<T[]> Run<T>(string name, int count, Func<int, CancellationToken, Task<T>> work)
    {
        Begin(name, count);
        return RunPart(Enumerable.Range(0, count), work);
    }

    /// <summary>Returns the results in order. The first failure cancels the other tasks.</summary>
    public async Task<T[]> RunPart<T>(IEnumerable<int> places, Func<int, CancellationToken, Task<T>> work)
    {
        cancellation.ThrowIfCancellationRequested();
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var tasks = places.Select(place => meter.Count(work(place, abandon.Token))).ToList();
        try
        {
            await FirstFailure.OrAll(tasks);
        }
        catch
        {
            await abandon.CancelAsync();
            throw;
        }
        return await Task.WhenAll(tasks);
    }
}
