using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Batches;

/// <summary>Batches of short answers by the small Llama.</summary>
internal static class TestBatches
{
    public static async Task<string> Submit(this IGrainFactory grains, int prompts)
    {
        var model = NamedModel.Resolve(TestData.Path("llama"), "plain", null);
        model = model with { Sampling = new SamplingOptions(1, MaxNewTokens: 3) };
        var lines = AsyncEnumerable.Range(0, prompts)
            .Select(i => new BatchPrompt([new PromptTurn(Role.User, $"dog {i}")], null).ToJson());
        var input = await grains.Upload("prompts", "", DateTimeOffset.UtcNow, lines, default);
        var id = JobIds.OfNewBatch();
        var plan = BatchPlan.Of(new BatchModel("llama", model, 1));
        await grains.GetGrain<IBatchGrain>(id).Start(new BatchRequest(input, "", plan.ToJson()));
        return id;
    }

    public static async Task<BatchStatus> Ended(this IGrainFactory grains, string id)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        BatchStatus batch;
        while ((batch = (await grains.FindBatch(id))!).IsActive)
            await Task.Delay(50, limit.Token);
        return batch;
    }
}
