using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Kernels over float32 tensors in host memory. Each makes one pass where a chain of tensor operations would make
/// five to ten, which on narrow models is most of the time. Single-threaded: a batch is split among workers above.
/// </summary>
public sealed unsafe partial class CpuKernels : IKernels
{
    private readonly bool _rounds, _inEightBits;

    private CpuKernels(bool rounds, bool inEightBits = false) => (_rounds, _inEightBits) = (rounds, inEightBits);

    public static CpuKernels Instance { get; } = new(rounds: false);

    /// <summary>Kernels that round activations to bfloat16 in products with a bfloat16 matrix (<see cref="RoundedProduct"/>). They need a
    /// processor with bfloat16 support.</summary>
    public static CpuKernels Rounding { get; } = new(rounds: true);

    /// <summary>For sampling and judging: products with frozen matrices are made in eight bits (<see cref="EightBitProduct"/>).</summary>
    internal static CpuKernels EightBits { get; } = new(rounds: false, inEightBits: true);

    public Tensor Embed(Tensor table, int[] ids)
    {
        IndexCheck.Rows(ids, table.size(0), "token");
        var width = table.size(1);
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, ids.Length, width);
        float* source = Ops.Address(table), target = Ops.Address(result);
        for (var i = 0; i < ids.Length; i++)
            Row(source, ids[i], width).CopyTo(Row(target, i, width));
        return result;
    }

    public void EmbedBackward(int[] ids, Tensor dOut, Tensor dTable)
    {
        IndexCheck.Rows(ids, dTable.size(0), "token");
        IndexCheck.Same(dOut.size(0), ids.Length, "rows of the gradient");
        IndexCheck.Same(dOut.size(1), dTable.size(1), "columns of the gradient");
        var width = (int)dTable.size(1);
        float* source = Ops.Address(dOut), target = Ops.Address(dTable);
        for (var i = 0; i < ids.Length; i++)
            Simd.AddScaled(target + (long)ids[i] * width, 1f, source + (long)i * width, width);
    }

    // Where there is no room for a packed copy, products pack what they read as they do without: more slowly, to the same bits.
    public void Prepare(WeightMatrix matrix) =>
        matrix.Prepared ??= _inEightBits && matrix.EightBits is not null ? null
            : PackedMatrix.TryPack(MatrixView.Of(matrix.Weight).Transposed);

    public Tensor Times(Tensor x, WeightMatrix matrix, Tensor? residual = null)
    {
        var y = Ops.Empty(Ops.Cpu, ScalarType.Float32, x.size(0), matrix.Outputs);
        var add = residual is null ? default : MatrixView.Of(residual);
        new WeightProduct(MatrixView.Of(x), matrix, MatrixView.Of(y), add, _rounds) { InEightBits = _inEightBits }.Compute();
        return y;
    }

    public Tensor TimesBackward(Tensor dY, WeightMatrix matrix)
    {
        if (matrix.Quantized is { } quantized)
            return quantized.Backward(dY);
        var dX = Ops.Empty(Ops.Cpu, ScalarType.Float32, dY.size(0), matrix.Weight.size(1));
        MatrixView left = MatrixView.Of(dY), weight = MatrixView.Of(matrix.Weight), result = MatrixView.Of(dX);
        if (_rounds && weight.IsNarrow)
            RoundedProduct.Multiply(left, weight, result);
        else
            MatrixProduct.Multiply(left, weight, result);
        return dX;
    }

    public void AddTimes(Tensor target, Tensor x, WeightMatrix matrix, float scale)
    {
        if (matrix.Prepared is PackedMatrix packed)
            MatrixProduct.Multiply(MatrixView.Of(x), packed, MatrixView.Of(target), scale, MatrixView.Of(target));
        else
            AddProduct(target, MatrixView.Of(x), MatrixView.Of(matrix.Weight).Transposed, scale);
    }

    public void AddTimesBackward(Tensor dX, Tensor dY, WeightMatrix matrix, float scale) =>
        AddProduct(dX, MatrixView.Of(dY), MatrixView.Of(matrix.Weight), scale);

    public void AddWeightGradient(Tensor dW, Tensor dY, Tensor x, float scale = 1f) =>
        AddProduct(dW, MatrixView.Of(dY).Transposed, MatrixView.Of(x), scale);

    public void LogitsInto(Tensor result, Tensor hidden, WeightMatrix head) =>
        new WeightProduct(MatrixView.Of(hidden), head, MatrixView.Of(result), default, _rounds) { InEightBits = _inEightBits }.Compute();

    public Tensor RmsNorm(Tensor x, Tensor weight, float eps)
    {
        int rows = (int)x.size(0), width = (int)x.size(1);
        IndexCheck.Same(weight.NumberOfElements, width, "elements of the norm's weight");
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, rows, width);
        float* source = Ops.Address(x), w = Ops.Address(weight), target = Ops.Address(result);
        KernelTeam.ForRows(rows, width, (first, end) =>
        {
            for (long t = first; t < end; t++)
                NormRow(source + t * width, w, target + t * width, width, eps);
        });
        return result;
    }

    public void RmsNormBackward(Tensor dOut, Tensor x, Tensor weight, float eps, Tensor dX, Tensor? dWeight)
    {
        int rows = (int)x.size(0), width = (int)x.size(1);
        IndexCheck.Same(weight.NumberOfElements, width, "elements of the norm's weight");
        IndexCheck.Same(dOut.NumberOfElements, x.NumberOfElements, "elements of the outputs' gradient");
        IndexCheck.Same(dX.NumberOfElements, x.NumberOfElements, "elements of the inputs' gradient");
        if (dWeight is not null)
            IndexCheck.Same(dWeight.NumberOfElements, width, "elements of the weight's gradient");
        float* dy = Ops.Address(dOut), source = Ops.Address(x), w = Ops.Address(weight), dx = Ops.Address(dX);
        var dw = dWeight is null ? null : Ops.Address(dWeight);
        // The weight's gradient is a sum over the rows in their order, so they are not divided then.
        KernelTeam.ForRows(rows, dw == null ? width : 0, (first, end) =>
        {
            for (long t = first; t < end; t++)
                NormRowBackward(dy + t * width, source + t * width, w, dx + t * width, dw, width, eps);
        });
    }

    public void Rotate(Tensor qkv, HeadLayout heads, int[] positions, RotaryTable table, bool inverse = false)
    {
        IndexCheck.Rotation(qkv, heads, positions, table);
        var rows = Ops.Address(qkv);
        KernelTeam.ForRows(positions.Length, heads.RowWidth, (first, end) =>
        {
            int half = table.Half, rotated = heads.Heads + heads.KeyValueHeads;
            var row = rows + (long)first * heads.RowWidth;
            fixed (float* cosTable = table.Cos, sinTable = table.Sin)
                for (var t = first; t < end; t++, row += heads.RowWidth)
                {
                    float* cos = cosTable + (long)positions[t] * half, sin = sinTable + (long)positions[t] * half;
                    for (var h = 0; h < rotated; h++)
                        RotateHead(row + h * heads.HeadDim, cos, sin, half, inverse ? -1f : 1f);
                }
        });
    }

    public (Tensor Out, Tensor Kept) Attend(
        Tensor qkv, HeadLayout heads, int[] offsets, int[]? shared = null, HeldRows? held = null, int[]? rows = null)
    {
        IndexCheck.Attention(qkv, heads, offsets, shared, held, rows);
        var count = rows?.Length ?? qkv.size(0);
        var @out = Ops.Empty(Ops.Cpu, ScalarType.Float32, count, heads.QueryWidth);
        var logSumExp = Ops.Empty(Ops.Cpu, ScalarType.Float32, count, heads.Heads);
        float* q = Ops.Address(qkv), o = Ops.Address(@out), sums = Ops.Address(logSumExp);
        shared ??= new int[offsets.Length - 1];
        if (held is null && rows is null)
            ForAttention(heads, offsets, shared, (some, common, groups) =>
                Attention.Forward(q, o, sums, heads, some, common!, null, null, null, groups));
        else
            Attention.Forward(q, o, sums, heads, offsets, shared, held, held is null ? null : Ops.Address(held.KeysValues), rows, ..);
        return (@out, logSumExp);
    }

    public Tensor AttendBackward(Tensor dOut, Tensor qkv, Tensor @out, Tensor kept, HeadLayout heads, int[] offsets,
        int[]? shared = null)
    {
        IndexCheck.Attention(qkv, heads, offsets, shared);
        IndexCheck.Same(dOut.NumberOfElements, qkv.size(0) * heads.QueryWidth, "elements of the outputs' gradient");
        IndexCheck.Same(@out.NumberOfElements, qkv.size(0) * heads.QueryWidth, "elements of the outputs");
        IndexCheck.Same(kept.NumberOfElements, qkv.size(0) * heads.Heads, "log-sum-exps");
        var dQkv = Ops.Empty(Ops.Cpu, ScalarType.Float32, qkv.size(0), qkv.size(1));
        float* dO = Ops.Address(dOut), q = Ops.Address(qkv), o = Ops.Address(@out), sums = Ops.Address(kept), dQ = Ops.Address(dQkv);
        ForAttention(heads, offsets, shared, (some, common, groups) => Attention.Backward(dO, q, o, sums, dQ, heads, some, common, groups));
        return dQkv;
    }

    public Tensor AttendCached(Tensor qkv, HeadLayout heads, int[] offsets, int[][] blocks, int[] lengths, CachedLayer cache)
    {
        IndexCheck.CachedAttention(qkv, heads, offsets, blocks, lengths, cache);
        var @out = Ops.Empty(Ops.Cpu, ScalarType.Float32, qkv.size(0), heads.QueryWidth);
        float* q = Ops.Address(qkv), o = Ops.Address(@out), keys = Ops.Address(cache.Keys), values = Ops.Address(cache.Values);
        for (var i = 0; i < blocks.Length; i++)
        {
            var following = i + 1 < blocks.Length && blocks[i + 1] is [var next, ..] ? next : 0;
            new PagedAttention(heads, keys, values, blocks[i], following).Attend(q + (long)offsets[i] * heads.RowWidth,
                offsets[i + 1] - offsets[i], lengths[i], o + (long)offsets[i] * heads.QueryWidth);
        }
        return @out;
    }

    // Memory is copied as it lies: for a model of a few layers, tensor operations would take longer than what they copy.
    public void CopyBlock(CachedLayer cache, int source, int[] targets)
    {
        IndexCheck.CopiedBlock(cache, source, targets);
        var size = cache.Keys.NumberOfElements / cache.Keys.size(0);
        float* keys = Ops.Address(cache.Keys), values = Ops.Address(cache.Values);
        foreach (var target in targets)
        {
            Row(keys, source, size).CopyTo(Row(keys, target, size));
            Row(values, source, size).CopyTo(Row(values, target, size));
        }
    }

    public void CopyKeysValues(Tensor qkv, HeadLayout heads, int[] rows, Tensor target, int[] places)
    {
        IndexCheck.CopiedKeysValues(qkv, heads, rows, target, places);
        float* from = Ops.Address(qkv) + heads.QueryWidth, to = Ops.Address(target);
        var width = 2L * heads.KeyValueWidth;
        for (var i = 0; i < rows.Length; i++)
            new Span<float>(from + (long)rows[i] * heads.RowWidth, (int)width).CopyTo(Row(to, places[i], width));
    }

    // A team divides attention by groups of heads, and by runs of sequences that share no beginning with another run.
    private static void ForAttention(HeadLayout heads, int[] offsets, int[]? shared, Action<int[], int[]?, Range> body)
    {
        if (!KernelTeam.IsAtHand)
        {
            body(offsets, shared, ..);
            return;
        }
        int[] starts = [.. Enumerable.Range(0, offsets.Length).Where(s => s == offsets.Length - 1 || (shared?[s] ?? 0) == 0)];
        KernelTeam.ForEach((starts.Length - 1) * heads.KeyValueHeads, part =>
        {
            var (run, group) = Math.DivRem(part, heads.KeyValueHeads);
            body(offsets[starts[run]..(starts[run + 1] + 1)], shared?[starts[run]..starts[run + 1]], group..(group + 1));
        });
    }

    private static void AddProduct(Tensor target, MatrixView a, MatrixView b, float scale)
    {
        var c = MatrixView.Of(target);
        MatrixProduct.Multiply(a, b, c, scale, add: c);
    }

    private static void Scale(float* a, float factor, long n)
    {
        for (long done = 0; done < n; done += int.MaxValue / 2)
            Simd.Scale(a + done, factor, (int)Math.Min(n - done, int.MaxValue / 2));
    }

    private static void RotateHead(float* head, float* cos, float* sin, int half, float sign)
    {
        var i = 0;
        for (; i <= half - Simd.Width; i += Simd.Width)
        {
            Vector256<float> a = Vector256.Load(head + i), b = Vector256.Load(head + half + i);
            Vector256<float> c = Vector256.Load(cos + i), s = Vector256.Load(sin + i) * sign;
            (a * c - b * s).Store(head + i);
            (b * c + a * s).Store(head + half + i);
        }
        for (; i <= half - Vector128<float>.Count; i += Vector128<float>.Count) // a head of eight is no wider
        {
            Vector128<float> a = Vector128.Load(head + i), b = Vector128.Load(head + half + i);
            Vector128<float> c = Vector128.Load(cos + i), s = Vector128.Load(sin + i) * sign;
            (a * c - b * s).Store(head + i);
            (b * c + a * s).Store(head + half + i);
        }
        for (; i < half; i++)
        {
            float a = head[i], b = head[half + i], s = sin[i] * sign;
            head[i] = a * cos[i] - b * s;
            head[half + i] = b * cos[i] + a * s;
        }
    }

    private static Span<float> Row(float* matrix, long row, long width) => new(matrix + row * width, (int)width);
}
