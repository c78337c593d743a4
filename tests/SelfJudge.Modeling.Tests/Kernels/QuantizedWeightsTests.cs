using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Tests.Kernels;

/// <summary>Products with quantized matrices against the same products with their weights in float32.</summary>
public sealed class QuantizedWeightsTests
{
    [Theory]
    [InlineData(1, 8, 1)]
    [InlineData(64, 32, 3)]
    [InlineData(1056, 32, 13)]
    [InlineData(1200, 24, 9)]
    public void They_have_the_results_of_the_dequantized_matrix(int width, int group, int rows)
    {
        var inputs = Math.Max(width, group);
        QuantizedRows[] parts =
        [
            Random(401, inputs, 4, group) with { HasOffsets = true },
            Random(7, inputs, 8, inputs),
            Random(48, inputs, 4, group) with { Levels = Values(16, 5) },
            Random(50, inputs, 8, group) with { HasOffsets = true },
        ];
        parts = [.. parts.Select(part => part.HasOffsets ? part : part with { Read = (row, c, s, _) => part.Read(row, c, s,
            new float[s.Length]) })];
        float[] weights = [.. parts.SelectMany(Dequantized)];
        var (outputs, kernels) = (weights.Length / inputs, CpuKernels.Instance);
        using var scope = Ops.Scope();
        var (whole, held) = (new WeightMatrix(Ops.FromArray(weights, Ops.Cpu, outputs, inputs)),
            new WeightMatrix(new QuantizedWeights([.. parts.Select(part => new QuantizedMatrix(part))])));
        var x = Ops.FromArray(Values(rows * inputs, 1), Ops.Cpu, rows, inputs);
        var y = Ops.FromArray(Values(rows * outputs, 2), Ops.Cpu, rows, outputs);

        Assert.Equal(Ops.Floats(kernels.Times(x, whole)).ToArray(), Ops.Floats(kernels.Times(x, held)).ToArray());
        Assert.Equal(Ops.Floats(kernels.Times(x, whole, y)).ToArray(), Ops.Floats(kernels.Times(x, held, y)).ToArray());
        Assert.All(Ops.Floats(kernels.TimesBackward(y, whole)).ToArray().Zip(Ops.Floats(kernels.TimesBackward(y, held)).ToArray()),
            pair => Assert.Equal(pair.First, pair.Second, 1e-3));
        foreach (var part in parts)
            Assert.Equal(Dequantized(part),
                Ops.Floats(new QuantizedWeights([new QuantizedMatrix(part)]).Embed([.. Enumerable.Range(0, part.Rows)])).ToArray());
    }

    private static float[] Dequantized(QuantizedRows rows)
    {
        var weights = new float[rows.Rows * rows.Columns];
        rows.Dequantize(0, weights);
        return weights;
    }

    private static float[] Values(int count, int seed)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, count).Select(_ => random.NextSingle() - 0.5f)];
    }

    internal static QuantizedRows Random(int rows, int columns, int bits, int group) => new(rows, columns, bits, group,
        (row, codes, scales, offsets) =>
        {
            var random = new Random((int)row + rows);
            for (var i = 0; i < codes.Length; i++)
                codes[i] = (sbyte)random.Next(1 << bits);
            for (var i = 0; i < scales.Length; i++)
                (scales[i], offsets[i]) = (random.NextSingle() / (1 << bits), random.NextSingle() - 0.5f);
        });
}
