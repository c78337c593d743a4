using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;

namespace SelfJudge.Hosting;

/// <summary>Starts, finds and reads a cluster's batches.</summary>
internal static class ClusterBatches
{
    private const int ResultsAtOnce = 256;

    /// <summary>Stores prompts that have been checked, and begins their batch. Returns its id.</summary>
    /// <param name="count">How many the check found.</param>
    public static async Task<string> StartBatch(this IGrainFactory grains, PromptFile prompts, int count, BatchPlan plan, string owner,
        DateTimeOffset now, CancellationToken cancellation)
    {
        var (name, model, samples) = plan.Models.Single();
        var input = await grains.Upload(NamedModel.ShortName(prompts.Name), owner, now,
            prompts.Read(model).Select(prompt => prompt.ToJson()).ToAsyncEnumerable(), cancellation);
        try
        {
            if (input.Lines != count)
                throw new UserError($"{prompts.Name} changed while it was read: submit it again");
            var id = JobIds.OfNewBatch();
            await grains.GetGrain<IBatchGrain>(id).Start(new BatchRequest(input, $"best of {samples} by {name}", plan.ToJson()));
            await prompts.KeepWorkbook(ReviewGrain.BookOf(grains, id));
            return id;
        }
        catch (Exception e) when (e is UserError or UnauthorizedAccessException)
        {
            await grains.GetGrain<IStoredFileGrain>(input.Id).Delete();
            throw;
        }
    }

    public static async Task<BatchPlan> PlanOf(this IGrainFactory grains, BatchStatus batch) =>
        BatchPlan.FromJson(await grains.GetGrain<IBatchGrain>(batch.Id).GetPlan());

    /// <summary>Newest first.</summary>
    public static async Task<BatchStatus[]> AllBatches(this IGrainFactory grains) =>
        await StatusesOf(grains, (await grains.GetGrain<IBatchListGrain>(0).All()).Where(JobIds.IsBatch));

    /// <summary>Asking a batch also makes it go on if its silo has died.</summary>
    public static async Task<BatchStatus[]> RunningBatches(this IGrainFactory grains) =>
        await StatusesOf(grains, await grains.GetGrain<IBatchListGrain>(0).Running());

    /// <summary>Null if there is no such batch.</summary>
    public static Task<BatchStatus?> FindBatch(this IGrainFactory grains, string id) =>
        JobIds.IsBatch(id) ? grains.GetGrain<IBatchGrain>(id).GetStatus() : Task.FromResult<BatchStatus?>(null);

    /// <summary>The results from a place on, in the order of the input, up to those that the status counts.</summary>
    /// <exception cref="NotFoundException">The batch is deleted meanwhile.</exception>
    public static async IAsyncEnumerable<StoredLines> ResultsOf(this IGrainFactory grains, BatchStatus batch, int from = 0)
    {
        while (from < batch.Done)
        {
            var results = await grains.GetGrain<IBatchGrain>(batch.Id).Results(from, Math.Min(ResultsAtOnce, batch.Done - from));
            if (results.Length == 0)
                throw new NotFoundException($"batch {batch.Id} has been deleted, or has lost answers: ask again");
            foreach (var result in results)
                yield return result;
            from += results.Length;
        }
    }

    private static async Task<BatchStatus[]> StatusesOf(IGrainFactory grains, IEnumerable<string> ids) =>
        [.. (await Task.WhenAll(ids.Select(grains.FindBatch))).OfType<BatchStatus>()];
}
