using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;

namespace SelfJudge.Modeling.Tests.Kernels;

public sealed class PackedWeightsTests
{
    [Theory]
    [InlineData(1, 1, 2, false, 1)]
    [InlineData(7, 53, 70, true, 1)]
    [InlineData(9, 1024, 208, false, 1)]
    [InlineData(30, 1101, 118, false, 3)]
    [InlineData(80, 601, 44, true, 3)]
    public void The_gradient_has_the_bits_that_the_same_weights_give_in_float32(int rows, int outputs, int inputs,
        bool isFloat16, int workers)
    {
        var random = new Random(1);
        // Both types of 16 bits hold these exactly.
        float[] weights = [.. Enumerable.Range(0, outputs * inputs).Select(_ => random.Next(-127, 128) / 64f)];
        float[] slopes = [.. Enumerable.Range(0, rows * outputs).Select(_ => random.NextSingle() - 0.5f)];
        using var packed = new PackedWeights(outputs, inputs, isFloat16);
        for (var panel = 0; panel < packed.Matrix.Panels; panel++)
            packed.Fill(panel, (row, target) => weights.AsSpan(row * inputs, inputs).CopyTo(target));
        using var pool = new WorkerPool(workers);

        new KernelTeam(workers, pool.Run).Run(() =>
        {
            using var scope = Ops.Scope();
            var dY = Ops.FromArray(slopes, Ops.Cpu, rows, outputs);
            var wide = new WeightMatrix(Ops.FromArray(weights, Ops.Cpu, outputs, inputs));
            Assert.Equal(Ops.ToArray(CpuKernels.Instance.TimesBackward(dY, wide)), Ops.ToArray(packed.Backward(dY)));
        });
    }
}
