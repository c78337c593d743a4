using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Losses;
using SelfJudge.World;

namespace SelfJudge.Modeling.Tests.Learning;

/// <summary>Training in which all workers compute each batch together.</summary>
public sealed class SharedPassesTests
{
    // Large enough for its kernels to be divided.
    private static readonly DecoderConfig Config = TestModels.Config(vocab: BuiltInWorld.Meadow.Words.Count, headDim: 32) with
    {
        HiddenSize = 136,
        IntermediateSize = 200,
        MaxPositionEmbeddings = 256,
    };

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Weights_have_the_same_bits_for_any_number_of_workers(bool hasAdapter, bool sharesPrefixes)
    {
        List<PreferencePair> pairs = [.. Enumerable.Range(1, 3).Select(i =>
            new PreferencePair(TestModels.Tokens(30, (ulong)i), TestModels.Tokens(20 + i, 7), TestModels.Tokens(41, 8)))];
        async Task<(string Weights, double Gradient)> Train(int workers, bool shares)
        {
            using var host = new ModelHost(new ModelHostOptions { Workers = workers });
            await host.LoadAsync("m", new ModelSource(null, new InitialModel(Config, 3, WorldTokenizer.Create()), null, "world"), default);
            var lora = hasAdapter ? new LoraConfig(32, 8, ["q_proj", "up_proj"]) : null;
            await using var training = await host.OpenTrainingAsync(
                new TrainingSpec("policy", "m", "m", lora, 1, new() { SharePasses = shares, SharePrefixes = sharesPrefixes }), default);
            await training.StepAsync(new PreferenceObjective(pairs, new PreferenceLoss()), 1e-4);
            var report = await training.StepAsync(new PreferenceObjective(pairs, new PreferenceLoss()), 1e-4);
            return ((await host.WeightsAsync("policy")).Hash, report.GradientNorm);
        }
        var alone = await Train(1, shares: true);
        Assert.Equal(alone, await Train(2, shares: true));
        Assert.Equal(alone, await Train(5, shares: true));
        Assert.Equal(1, (await Train(2, shares: false)).Gradient / alone.Gradient, 1e-3);
    }

    /// <summary>The products of a layer of Llama 3.2 1B for a pair of 1,024 tokens, and of its gradients.</summary>
    [Theory]
    [InlineData(32)]
    [InlineData(64)]
    public void No_worker_of_many_has_a_fifth_more_than_its_share_of_a_product(int workers)
    {
        foreach (var (rows, columns) in new[] { (1024, 3072), (1024, 2048), (1024, 16384), (1024, 8192), (16384, 2048), (2048, 8192) })
        {
            var sizes = KernelTeam.BlocksOf(rows, columns, 2048, workers).ConvertAll(block => (long)block.Rows * block.Columns);
            Assert.Equal((long)rows * columns, sizes.Sum());
            Assert.InRange(sizes.Count, 1, workers);
            Assert.InRange((double)sizes.Max() * workers / sizes.Sum(), 1, 1.2);
        }
    }

    [Fact]
    public void The_failure_of_a_part_ends_the_pass_and_the_team_can_be_used_again()
    {
        using var workers = new WorkerPool(3);
        var team = new KernelTeam(workers.Count, workers.Run);
        Assert.Throws<InvalidDataException>(() => team.Run(() => KernelTeam.ForEach(9, _ => throw new InvalidDataException())));
        var done = new int[9];
        team.Run(() => KernelTeam.ForEach(done.Length, part => done[part]++));
        Assert.All(done, count => Assert.Equal(1, count));
    }

    [Fact]
    public void Planned_memory_does_not_grow_with_the_workers()
    {
        var load = new StageLoad { Config = Config, IsCpu = true, Trained = [.. Enumerable.Repeat(200, 64)], SharePasses = true };
        Assert.Equal(StageMemory.Peak(load), StageMemory.Peak(load with { Workers = 32 }));
    }
}
