using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;

namespace SelfJudge.Modeling.Tests.Kernels;

/// <summary>
/// The kernels against scalar loops. These tests use no LibTorch, so that tests/arm/run can run them on Linux arm64.
/// Where the oracle leaves room for rounding they print a hash, which that script compares with the one of x64.
/// </summary>
public sealed unsafe class ManagedKernelTests(ITestOutputHelper output)
{
    // More than a block of the cache, and no multiple of a block of rows.
    private const int Tokens = 37;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(32, 2)]
    [InlineData(47, 40)]
    [InlineData(113, 19)]
    public void Every_tile_is_a_chain_of_multiply_adds(int columns, int depth)
    {
        var weights = Randoms(columns * depth, 1);
        var halves = Array.ConvertAll(weights, w => (ushort)(BitConverter.SingleToUInt32Bits(w) >> 16));
        var widened = Array.ConvertAll(halves, h => BitConverter.UInt32BitsToSingle((uint)h << 16));
        fixed (float* wide = weights)
        fixed (ushort* narrow = halves)
            for (var rows = 1; rows <= 9; rows++)
            {
                CheckProducts(rows, new MatrixView(wide, columns, depth, depth).Transposed, weights);
                CheckProducts(rows, new MatrixView(wide, depth, columns, columns), weights);
                CheckProducts(rows, new MatrixView(narrow, columns, depth).Transposed, widened);
                CheckProducts(rows, new MatrixView(narrow, depth, columns), widened);
            }
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(4, true)]
    [InlineData(8, false)]
    public void A_quantized_panel_has_the_weights_of_its_rows(int bits, bool hasLevels)
    {
        const int Outputs = PackedMatrix.PanelColumns, Inputs = 32;
        var rows = QuantizedWeightsTests.Random(Outputs, Inputs, bits, 16);
        var matrix = new QuantizedMatrix(rows with { HasOffsets = true, Levels = hasLevels ? Randoms(16, 1) : null });
        var panel = new float[Inputs * Outputs];
        fixed (float* target = panel)
            matrix.Dequantize(0, 0, Inputs, target, Outputs);
        var row = new float[Inputs];
        for (var j = 0; j < Outputs; j++)
        {
            matrix.Row(j, row);
            Assert.Equal(row, panel.Where((_, i) => i % Outputs == j));
        }
    }

    [Theory]
    [InlineData(2, 2, 8, null, null)]
    [InlineData(2, 2, 32, null, null)]
    [InlineData(3, 1, 64, null, null)]
    [InlineData(5, 1, 26, 19, null)]
    [InlineData(4, 2, 16, null, 2f)]
    public void Attention_is_that_of_double_precision(int count, int groups, int dim, int? window, float? cap)
    {
        var heads = new HeadLayout(count, groups, dim, window) { ScoreCap = cap };
        var qkv = Randoms(Tokens * heads.RowWidth, 1);
        var dOut = Randoms(Tokens * heads.QueryWidth, 2);
        var read = new float[dOut.Length];
        var gradient = new float[qkv.Length];
        fixed (float* x = qkv, y = read, dY = dOut, dX = gradient, logSums = new float[Tokens * count])
        {
            Attention.Forward(x, y, logSums, heads, [0, Tokens], [0], null, null, null, ..);
            Attention.Backward(dY, x, y, logSums, dX, heads, [0, Tokens], null, ..);
        }
        var decoded = Decode(qkv, heads);

        var expected = Array.ConvertAll(Attend([.. qkv], heads), y => (float)y);
        TestModels.AssertClose(expected, read, 1e-5f);
        TestModels.AssertClose(expected, decoded, 1e-5f);
        var direction = Randoms(qkv.Length, 3);
        Assert.Equal((Loss(1e-4) - Loss(-1e-4)) / 2e-4, gradient.Zip(direction, (g, d) => (double)g * d).Sum(), 1e-3);
        output.WriteLine($"bits of heads of {dim}: {Hash(read)} {Hash(decoded)} {Hash(gradient)}");

        double Loss(double step) =>
            Attend([.. qkv.Zip(direction, (x, d) => x + step * d)], heads).Zip(dOut, (y, d) => y * d).Sum();
    }

    // With a read along its rows and across them, and with and without a matrix to add.
    private static void CheckProducts(int rows, MatrixView b, float[] weights)
    {
        const float Scale = 0.3f;
        var depth = b.Rows;
        var added = Randoms(rows * b.Columns, 2);
        var result = new float[added.Length];
        fixed (float* x = Randoms(rows * depth, 3), add = added, c = result)
            foreach (var a in new[] { new(x, rows, depth, depth), new MatrixView(x, depth, rows, rows).Transposed })
            {
                var sums = new float[result.Length];
                for (var i = 0; i < sums.Length; i++)
                    for (var k = 0; k < depth; k++)
                        sums[i] = MathF.FusedMultiplyAdd(*(float*)a.Address(i / b.Columns, k),
                            weights[k * b.RowStride + i % b.Columns * b.ColumnStride], sums[i]);
                var target = new MatrixView(c, rows, b.Columns, b.Columns);
                MatrixProduct.Multiply(a, b, target, Scale);
                TestModels.AssertClose([.. sums.Select(sum => sum * Scale)], result, 0);
                MatrixProduct.Multiply(a, b, target, Scale, new MatrixView(add, rows, b.Columns, b.Columns));
                TestModels.AssertClose([.. sums.Zip(added, (s, y) => MathF.FusedMultiplyAdd(s, Scale, y))], result, 0);
            }
    }

    private static float[] Decode(float[] qkv, HeadLayout heads)
    {
        const int Prompt = 5;
        var result = new float[Tokens * heads.QueryWidth];
        var size = 2 * CachedLayer.BlockTokens * heads.KeyValueWidth;
        fixed (float* x = qkv, y = result, keys = new float[size], values = new float[size])
        {
            var cache = new PagedAttention(heads, keys, values, [1, 0], 0);
            cache.Attend(x, Prompt, 0, y);
            for (var t = Prompt; t < Tokens; t++)
                cache.Attend(x + t * heads.RowWidth, 1, t, y + t * heads.QueryWidth);
        }
        return result;
    }

    // softmax(q·kᵀ/√d)·v
    private static double[] Attend(double[] qkv, HeadLayout heads)
    {
        var dim = heads.HeadDim;
        var result = new double[Tokens * heads.QueryWidth];
        for (var row = 0; row < Tokens * heads.Heads; row++)
        {
            var (token, head) = Math.DivRem(row, heads.Heads);
            var total = 0.0;
            for (var seen = heads.FirstSeen(token); seen <= token; seen++)
            {
                var key = seen * heads.RowWidth + heads.QueryWidth + head / heads.HeadsPerGroup * dim;
                var score = 0.0;
                for (var d = 0; d < dim; d++)
                    score += qkv[token * heads.RowWidth + head * dim + d] * qkv[key + d];
                score /= Math.Sqrt(dim);
                var weight = Math.Exp(heads.ScoreCap is { } cap ? cap * Math.Tanh(score / cap) : score);
                total += weight;
                for (var d = 0; d < dim; d++)
                    result[row * dim + d] += weight * qkv[key + heads.KeyValueWidth + d];
            }
            for (var d = 0; d < dim; d++)
                result[row * dim + d] /= total;
        }
        return result;
    }

    // Uniform, because a normal draw would depend on the system's logarithm.
    private static float[] Randoms(int count, int seed)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, count).Select(_ => 4 * random.NextSingle() - 2)];
    }

    private static string Hash(ReadOnlySpan<float> values) =>
        Crc32.HashToUInt32(MemoryMarshal.AsBytes(values)).ToString("x8", CultureInfo.InvariantCulture);
}
