using System.Numerics.Tensors;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tests.Decoders;
using SelfJudge.Preferences.Losses;

namespace SelfJudge.Modeling.Tests.Learning;

/// <summary>Mixed precision, offloading and several devices, with a GPU's kernels on the CPU. tests/gpu checks where tensors lie.</summary>
public sealed class LargeModelTrainingTests
{
    private static readonly OptimizerOptions Plain = new(WeightDecay: 0.1, ClipNorm: 0), Mixed = Plain with { MixedPrecision = true };

    private static readonly PreferenceObjective Pairs = new([.. Enumerable.Range(0, 3).Select(i =>
        new PreferencePair(Tokens(5, i), Tokens(12 + i, 10 + i), Tokens(9, 20 + i)))], new PreferenceLoss());

    public static TheoryData<string> Families => [.. TransformersTests.Families.Select(row => row.Data).Where(HasNoExperts)];

    // After one step, Adam's first moment is a tenth of the gradient.
    [Theory]
    [MemberData(nameof(Families))]
    public async Task The_gradient_in_mixed_precision_is_near_that_of_float32(string family)
    {
        using var host = await Open(family);
        var (expected, actual) = (await Train(host, Plain, 1), await Train(host, Mixed, 1));
        Assert.InRange(Distance(expected.Mean, actual.Mean), 1e-5, 0.1);
    }

    [Fact]
    public async Task Steps_that_are_smaller_than_the_rounding_of_bfloat16_add_up_in_the_master_weights()
    {
        const double Rate = 1e-6;
        using var host = await Open();
        var (start, trained) = (await Train(host, Mixed, 0), await Train(host, Mixed, 10, Rate));
        var moved = Flat(start.Weights).Zip(Flat(trained.Weights), (before, after) => Math.Abs(after - before)).Order().ToList();
        Assert.InRange(moved[moved.Count / 2], 9 * Rate, 11 * Rate);
    }

    [Theory]
    [InlineData(true, 1, false)]
    [InlineData(false, 2, false)]
    [InlineData(false, 2, true)]
    [InlineData(true, 4, false)]
    public async Task Offloading_and_further_devices_change_the_result_only_by_rounding(bool offload, int devices, bool adapter)
    {
        using var host = await Open(dtype: WeightDtype.Float32);
        var lora = adapter ? new LoraConfig(4, 8, ["q_proj", "v_proj"]) : null;
        var expected = await Train(host, Plain, 4, lora: lora);
        var actual = await Train(host, Plain with { Offload = offload, Devices = devices }, 4, lora: lora);
        Assert.InRange(Distance(expected.Mean, actual.Mean), 0, 1e-3);
        Assert.InRange(Distance(expected.Weights, actual.Weights), 0, 1e-4);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restored_training_goes_on_with_the_same_bits(bool offload)
    {
        using var host = await Open();
        var options = Mixed with { Offload = offload, Devices = 2 };
        var whole = await Train(host, options, 4);
        var resumed = await Train(host, options, 2, from: await Train(host, options, 2));
        Assert.Equal(Flat(whole.Weights), Flat(resumed.Weights));
    }

    // Rounding can send a token to another expert, which changes its gradient altogether.
    private static bool HasNoExperts(string family) => !family.StartsWith("more/", StringComparison.Ordinal);

    private static int[] Tokens(int count, int seed) => TestModels.Tokens(count, (ulong)seed, 256);

    private static async Task<ModelHost> Open(string family = "olmo3", WeightDtype dtype = WeightDtype.BFloat16)
    {
        var host = new ModelHost(new ModelHostOptions { Kernels = TorchKernels.Instance, Workers = 1, Dtype = dtype });
        await host.LoadAsync("start", new ModelSource(TransformersTests.PathOf(family), null, null, ModelFolder.IdsOnly), default);
        return host;
    }

    private static async Task<TrainingSnapshot> Train(ModelHost host, OptimizerOptions options, int steps, double rate = 1e-3,
        LoraConfig? lora = null, TrainingSnapshot? from = null)
    {
        await using var training = await host.OpenTrainingAsync(new TrainingSpec("policy", "start", "start", lora, 1, options), default);
        if (from is not null)
            await training.RestoreAsync(from);
        for (var step = 0; step < steps; step++)
            await training.StepAsync(Pairs, rate);
        return await training.SnapshotAsync();
    }

    private static float[] Flat(IReadOnlyList<NamedArray> arrays) => [.. arrays.SelectMany(array => array.Values)];

    private static double Distance(IReadOnlyList<NamedArray> expected, IReadOnlyList<NamedArray> actual) =>
        TensorPrimitives.Distance(Flat(expected), Flat(actual)) / TensorPrimitives.Norm(Flat(expected));
}
