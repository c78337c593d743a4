using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Tests.Shared;
using SelfJudge.World;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tests.Kernels;

public sealed class ProductTeamTests
{
    private const int Inputs = 544, Outputs = 250;

    /// <param name="rows">Of each worker; one of 0 only helps.</param>
    [Theory]
    [InlineData("float32", new[] { 1, 0 })]
    [InlineData("float32", new[] { 16, 15 })]
    [InlineData("float32", new[] { 3, 200, 0, 32, 7 })]
    [InlineData("float32", new[] { 32, 32, 31, 32, 32, 30, 32 })] // the rows are divided too
    [InlineData("float32", new[] { 0, 0, 1, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0 })] // more workers than panels and than rows
    [InlineData("bfloat16", new[] { 5, 9, 40 })]
    [InlineData("rounded", new[] { 5, 9, 40 })]
    [InlineData("quantized", new[] { 5, 9, 40 })]
    [InlineData("int8", new[] { 5, 9, 40 })]
    public void Workers_together_get_the_bits_that_each_gets_alone(string form, int[] rows)
    {
        Assert.SkipWhen(form == "rounded" && RoundedProduct.Problem is not null, RoundedProduct.Problem ?? "");
        Assert.SkipWhen(form == "int8" && EightBitProduct.Problem is not null, EightBitProduct.Problem ?? "");
        using var scope = Ops.Scope();
        var kernels = form switch { "rounded" => CpuKernels.Rounding, "int8" => CpuKernels.EightBits, _ => CpuKernels.Instance };
        WeightMatrix[] matrices = [Matrix(form, 1), Matrix(form, 2)];
        // Workers differ in how many products they have, in their matrices, and in whether they add to them.
        float[] Products(int worker)
        {
            using var own = Ops.Scope();
            Tensor x = Random((ulong)worker, rows[worker], Inputs), residual = Random(99, rows[worker], Outputs);
            return [.. Enumerable.Range(0, rows[worker] == 0 ? 0 : 4 + worker % 2).SelectMany(i =>
                Ops.ToArray(kernels.Times(x, matrices[i == 2 ? worker % 2 : 0], i == 1 || i == 3 && worker == 1 ? residual : null)))];
        }
        using var workers = new WorkerPool(rows.Length);
        var together = new float[rows.Length][];
        Team(workers, TimeProvider.System).Run(worker => together[worker] = Products(worker), 1);
        Assert.Equal(Enumerable.Range(0, rows.Length).Select(Products), together);
    }

    [Fact]
    public void A_worker_that_fails_goes_on_helping_the_others()
    {
        using var scope = Ops.Scope();
        var (matrix, x, result) = (Matrix("float32", 1), Random(1, 2, Inputs), Array.Empty<float>());
        using var workers = new WorkerPool(2);
        Assert.Contains("does not fit", Assert.Throws<ArgumentException>(() => Team(workers, TimeProvider.System).Run(worker =>
        {
            using var own = Ops.Scope();
            result = Ops.ToArray(CpuKernels.Instance.Times(worker == 0 ? x.narrow(1, 0, Inputs - 1) : x, matrix));
        }, 2)).Message);
        Assert.Equal(Ops.ToArray(CpuKernels.Instance.Times(x, matrix)), result);
    }

    [Fact]
    public void After_a_slow_worker_has_held_up_a_product_they_work_apart_for_a_while()
    {
        using var scope = Ops.Scope();
        var (matrix, x, clock) = (Matrix("float32", 1), Random(1, 2, Inputs), new StallingClock());
        using var workers = new WorkerPool(2);
        var team = Team(workers, clock);
        bool IsHelped()
        {
            var before = clock.HelpersReadings;
            team.Run(worker =>
            {
                using var own = Ops.Scope();
                if (worker == 0)
                    CpuKernels.Instance.Times(x, matrix);
            }, 1);
            return clock.HelpersReadings > before;
        }
        string Runs(int count) => string.Concat(Enumerable.Range(0, count).Select(_ => IsHelped() ? 'T' : '-'));
        Assert.Equal("TT", Runs(2));
        clock.HelpersTick = 10;
        Assert.Equal("T-T", Runs(3));
        clock.HelpersTick = 1;
        Assert.Equal("----TT", Runs(6));
        clock.HelpersTick = 10;
        Assert.Equal("T-T", Runs(3));
    }

    [Fact]
    public async Task A_host_samples_the_same_bits_with_any_number_of_workers()
    {
        var config = WorldDecoder.Config() with { HiddenSize = 256, IntermediateSize = 640, NumHiddenLayers = 2 };
        async Task<float[]> Sample(int workers)
        {
            using var host = new ModelHost(new ModelHostOptions { Workers = workers });
            await host.LoadAsync("m", new ModelSource(null, new InitialModel(config, 3, WorldTokenizer.Create()), null, "world"), default);
            var samples = await Task.WhenAll(Enumerable.Range(1, 5).Select(i => host.SampleAsync("m",
                new SamplePrompt(TestModels.Tokens(9 * i, 1), [1, 2], new SamplingOptions { MaxNewTokens = 4 * i }), null, default)));
            return [.. samples.SelectMany(each => each).SelectMany(sample => sample.LogProbs)];
        }
        Assert.Equal(await Sample(1), await Sample(3));
    }

    private static ProductTeam Team(WorkerPool workers, TimeProvider time) => new(workers.Count, workers.Run, time);

    private static WeightMatrix Matrix(string form, ulong seed)
    {
        if (form is "quantized" or "int8")
            return new(new QuantizedWeights([.. new[] { 150 + (int)seed, 100 - (int)seed }
                .Select(rows => new QuantizedMatrix(QuantizedWeightsTests.Random(rows, Inputs, 4, 32) with { HasOffsets = true }))]));
        var matrix = new WeightMatrix(Ops.To(Random(seed, Outputs, Inputs), form == "float32" ? ScalarType.Float32 : ScalarType.BFloat16));
        CpuKernels.Instance.Prepare(matrix);
        return matrix;
    }

    private static Tensor Random(ulong seed, int rows, int columns) =>
        rows == 0 ? Ops.Zeros(Ops.Cpu, 0, columns) : Ops.FromArray(TestModels.Randoms(rows * columns, seed), Ops.Cpu, rows, columns);

    // Each thread's time goes on by a tick with every reading. The helper is any thread but the test's own.
    private sealed class StallingClock : TimeProvider
    {
        private readonly int _owner = Environment.CurrentManagedThreadId;
        private long _now;

        public int HelpersReadings { get; private set; }
        public long HelpersTick { get; set; } = 1;

        public override long GetTimestamp() => Environment.CurrentManagedThreadId == _owner ? ++_now : ++HelpersReadings * HelpersTick;
    }
}
