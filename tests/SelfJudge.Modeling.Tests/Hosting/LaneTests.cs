using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Modeling.Tests.Hosting;

public sealed class LaneTests : IDisposable
{
    private static readonly long BlockBytes = KvCache.BytesOf(TestModels.Config(), 1, 32);

    private readonly DecoderWeights _weights = DecoderWeights.Random(TestModels.Config() with { EosTokenIds = [] }, 5);

    public void Dispose() => _weights.Dispose();

    [Theory]
    [InlineData(4)] // one sequence takes more than a worker's share
    [InlineData(12)] // the samples of a prompt are made in turns
    [InlineData(40)]
    public async Task Little_memory_changes_no_sample(int blocks)
    {
        static GenerationJob[] Jobs() => [.. Enumerable.Range(0, 8).Select(i => Job(8 + 8 * i, samples: 4, newTokens: 40))];
        GenerationJob[] ample = Jobs(), scarce = Jobs();
        Assert.True(Run(1000, ample) > 40 * BlockBytes);
        Assert.InRange(Run(blocks, scarce), 1, blocks * BlockBytes);
        foreach (var (expected, actual) in ample.Zip(scarce))
            Assert.Equal((await expected.Result).SelectMany(s => s.LogProbs), (await actual.Result).SelectMany(s => s.LogProbs));
    }

    [Fact]
    public async Task What_can_never_fit_fails_alone_and_says_what_to_lower()
    {
        GenerationJob[] jobs = [Job(70, 1, 5), Job(10, 1, 100), Job(10, 2, 20), Job(10, 2, 54)];
        Run(2, jobs);
        Assert.Contains("memory for 64 tokens (0 MiB), too few for a prompt of 70: lower model.max_length",
            (await Assert.ThrowsAsync<HostMemoryException>(() => jobs[0].Result)).Message);
        Assert.Contains("its unfinished answer of 65", (await Assert.ThrowsAsync<HostMemoryException>(() => jobs[1].Result)).Message);
        Assert.Equal([20, 20, 54, 54], (await jobs[2].Result).Concat(await jobs[3].Result).Select(s => s.Ids.Length));
    }

    private static GenerationJob Job(int prompt, int samples, int newTokens) => new(new SamplePrompt(TestModels.Tokens(prompt, 1),
        [.. Enumerable.Range(1, samples).Select(i => (ulong)i)], new SamplingOptions { MaxNewTokens = newTokens }), default);

    // On two workers. Returns the most bytes that the caches in use had together.
    private long Run(int blocks, GenerationJob[] jobs)
    {
        var budget = new CacheBudget(() => blocks * BlockBytes, workers: 2);
        using Lane first = new(TestModels.Model(_weights), 1024, budget), second = new(TestModels.Model(_weights), 1024, budget);
        Lane[] lanes = [first, second];
        foreach (var (i, job) in jobs.Index())
            lanes[i % 2].Add(job);
        long most = 0;
        for (var turn = 0; turn < 10_000; turn++)
        {
            lanes[turn % 2].Run(3, 512, (e, _) => e);
            most = Math.Max(most, lanes.Where(l => l.Active > 0).Sum(l => l.CacheBytes));
        }
        Assert.All(jobs, job => Assert.True(job.Result.IsCompleted));
        return most;
    }
}
