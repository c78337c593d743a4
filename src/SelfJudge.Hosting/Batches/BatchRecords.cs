namespace SelfJudge.Hosting;

/// <summary>
/// What the store really has of a batch. After a crash or a failover, a store can lack its latest writes. So a seal is
/// written after all results: while it is there, none of them has been lost in that way.
/// </summary>
internal sealed class BatchRecords(string batch, RecordStore records)
{
    private readonly string _seal = $"{batch}/seal";

    public async Task<bool> IsSealed() => await records.Read(_seal, 0) is not null;

    public async Task Seal()
    {
        if (await IsSealed())
            await records.RemoveAll(_seal, 1);
        await records.Add(_seal, 0, new StoredLines { Lines = [batch] });
    }

    /// <summary>Reads so many results, and counts those before the first that is missing.</summary>
    public async Task<BatchProgress> Count(int expected, CancellationToken cancellation)
    {
        var found = new BatchProgress(0, 0);
        foreach (var some in Enumerable.Range(0, expected).Chunk(BatchExecution.AtOnce))
        {
            cancellation.ThrowIfCancellationRequested();
            foreach (var result in await Task.WhenAll(some.Select(index => records.Read(batch, index))))
            {
                if (result is null)
                    return found;
                found = found.After(result);
            }
        }
        return found;
    }

    public async Task Remove(int prompts)
    {
        await records.RemoveAll(batch, prompts);
        await new BatchReviewStore(batch, records).Remove();
        await new AnswerIndex(batch, records).Remove(prompts);
        await records.RemoveAll(_seal, 1);
    }
}
