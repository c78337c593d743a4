using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tests.Kernels;

/// <summary>The oracle rounds each block as ggml's quantize_row_q8_0 does, and multiplies in double.</summary>
public sealed class EightBitProductTests
{
    private const int Outputs = 101;

    public EightBitProductTests() => Assert.SkipWhen(EightBitProduct.Problem is not null, EightBitProduct.Problem ?? "");

    [Theory]
    [InlineData(8, 32, false, 96)]
    [InlineData(8, 16, false, 48)]
    [InlineData(8, 8, true, 24)]
    [InlineData(4, 32, true, 256)]
    [InlineData(4, 128, true, 256)]
    public void A_product_is_that_of_the_rounded_rows_whatever_rows_are_beside_them(int bits, int group, bool hasOffsets, int inputs)
    {
        using var scope = Ops.Scope();
        var source = new QuantizedRows(Outputs, inputs, bits, group, (row, codes, scales, offsets) =>
        {
            // The first row has the codes whose sums would overflow first.
            var drawn = TestModels.Tokens(inputs, (ulong)row, 1 << bits);
            for (var i = 0; i < inputs; i++)
                codes[i] = (sbyte)(row > 0 ? drawn[i] : bits == 8 ? sbyte.MinValue : 15);
            TestModels.Randoms(scales.Length, (ulong)row, 0.01f).CopyTo(scales);
            TestModels.Randoms(scales.Length, 999, hasOffsets ? 0.1f : 0).CopyTo(offsets);
        })
        { HasOffsets = hasOffsets };
        var weights = new float[Outputs * inputs];
        source.Dequantize(0, weights);
        var matrix = new WeightMatrix(new QuantizedWeights([new QuantizedMatrix(source)]));
        float[] x = [.. Enumerable.Repeat(-3f, inputs), .. new float[inputs], .. TestModels.Randoms(139 * inputs, 1)];
        var residual = TestModels.Randoms(141 * Outputs, 2);
        float[] Product(int rows) => Ops.ToArray(CpuKernels.EightBits.Times(Ops.FromArray(x[..(rows * inputs)], Ops.Cpu, rows, inputs),
            matrix, Ops.FromArray(residual[..(rows * Outputs)], Ops.Cpu, rows, Outputs)));

        var all = Product(141);
        var rounded = Rounded(x, Math.Min(group, 32));
        TestModels.AssertClose([.. residual.Select((add, at) => (float)(add + Enumerable.Range(0, inputs)
            .Sum(k => rounded[at / Outputs * inputs + k] * weights[at % Outputs * inputs + k])))], all, 2e-4f);
        for (var rows = 1; rows <= 9; rows++)
            Assert.Equal(all[..(rows * Outputs)], Product(rows));
    }

    [Fact]
    public void Weights_are_rounded_by_the_same_rule_and_what_is_no_number_reaches_the_result()
    {
        using var scope = Ops.Scope();
        var narrow = Ops.To(Ops.FromArray(TestModels.Randoms(3 * 64, 1), Ops.Cpu, 3, 64), ScalarType.BFloat16);
        var copy = EightBitProduct.Quantize(MatrixView.Of(narrow))!;
        var row = new float[64];
        copy.Row(2, row);
        TestModels.AssertClose([.. Rounded(Ops.ToArray(Ops.To(narrow, ScalarType.Float32))[128..], 32).Select(w => (float)w)], row, 1e-6f);
        row[40] = float.NaN;
        var matrix = new WeightMatrix(narrow) { EightBits = new QuantizedWeights([copy]) };
        Assert.All(Ops.ToArray(CpuKernels.EightBits.Times(Ops.FromArray(row, Ops.Cpu, 1, 64), matrix)), y => Assert.True(float.IsNaN(y)));
    }

    private static double[] Rounded(float[] values, int block) =>
    [
        .. from some in values.Chunk(block)
           let largest = some.Max(Math.Abs)
           from value in some
           select largest == 0 ? 0 : (double)MathF.Round(value * (127 / largest)) * (largest / 127),
    ];
}
