using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Attention of one sequence whose keys and values lie in blocks of a cache. Sums run over the tokens in their order, across blocks,
/// so where the blocks lie changes no bit. Decoding waits for memory: while one block is read, the next one is prefetched.
/// </summary>
/// <param name="following">The block that is read after this sequence.</param>
internal readonly unsafe struct PagedAttention(HeadLayout heads, float* keys, float* values, int[] blocks, int following)
{
    private const int Tokens = CachedLayer.BlockTokens;

    /// <summary>Whether a token that is decoded gets the bits that it would get within a prompt.</summary>
    public static bool DecodesAsItReads(HeadLayout heads, int tokens) => heads.HeadDim % Simd.Lanes == 0 && !(tokens > heads.Window);

    /// <summary>Appends the keys and values of new rows behind the held ones, then lets each row attend to all up to itself.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Attend(float* qkv, int rows, int held, float* @out)
    {
        var dim = heads.HeadDim;
        for (var t = held; t < held + rows; t++)
            for (var group = 0; group < heads.KeyValueHeads; group++)
            {
                var key = qkv + (long)(t - held) * heads.RowWidth + heads.QueryWidth + group * dim;
                var column = keys + Offset(t / Tokens, group) + t % Tokens;
                for (var d = 0; d < dim; d++)
                    column[d * Tokens] = key[d];
                Simd.Copy(Value(t, group), key + heads.KeyValueWidth, dim);
            }
        if (rows == 1)
            Decode(qkv, held, @out);
        else
            Prefill(qkv, rows, held, @out);
    }

    // Where a group's part of the sequence's n-th block begins.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private long Offset(int n, int group) =>
        ((long)(n < blocks.Length ? blocks[n] : following) * heads.KeyValueHeads + group) * heads.HeadDim * Tokens;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private float* Value(int token, int group) => values + Offset(token / Tokens, group) + token % Tokens * heads.HeadDim;

    private void Prefill(float* qkv, int rows, int held, float* @out)
    {
        int dim = heads.HeadDim, total = held + rows;
        var seen = Attention.Seen.Open(heads, total);
        for (var group = 0; group < heads.KeyValueHeads; group++)
        {
            for (var t = 0; t < total; t += Tokens)
            {
                var n = Math.Min(Tokens, total - t);
                for (var d = 0; d < dim; d++)
                    Simd.Copy(seen.KeysT + (long)d * seen.Columns + t, keys + Offset(t / Tokens, group) + d * Tokens,
                        Simd.RoundUp(n, Simd.Lanes));
                if (seen.IsNarrow)
                    Blocks.Transpose(Value(t, group), dim, n, dim, seen.Values + t, seen.Columns);
                else
                    Blocks.CopyPadded(Value(t, group), dim, n, dim, seen.Values + (long)t * seen.Padded, seen.Padded);
            }
            seen.End(total, dim);
            for (var head = group * heads.HeadsPerGroup; head < (group + 1) * heads.HeadsPerGroup; head++)
                for (var row = 0; row < rows; row += seen.Rows)
                    Attention.AttendRows(qkv + (long)row * heads.RowWidth + head * dim, Math.Min(seen.Rows, rows - row), held + row,
                        heads, seen, @out + (long)row * heads.QueryWidth + head * dim, null);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Decode(float* q, int held, float* @out)
    {
        int dim = heads.HeadDim, perGroup = heads.HeadsPerGroup, first = heads.FirstSeen(held), end = held + 1;
        int origin = Simd.RoundDown(first, Tokens), stride = Simd.RoundUp(end - origin, Tokens) + Simd.Lanes;
        var scratch = Scratch.Open(heads.Heads * (stride + 1L));
        float* scores = scratch.Take((long)heads.Heads * stride), inverse = scratch.Take(heads.Heads);
        new Span<float>(scores, heads.Heads * stride).Clear();
        new Span<float>(@out, heads.QueryWidth).Clear();
        scores -= origin; // from here on indexed by position
        for (var t = origin; t < end; t += Tokens)
            for (var group = 0; group < heads.KeyValueHeads; group++)
                AddProducts(q + group * perGroup * dim, dim, dim, keys + Offset(t / Tokens, group), Tokens,
                    Math.Min(Tokens, Simd.RoundUp(end - t, Simd.Lanes)), scores + (long)group * perGroup * stride + t, stride,
                    t + Tokens < end ? keys + Offset(t / Tokens + 1, group) : Value(origin, group));
        for (var head = 0; head < heads.Heads; head++)
        {
            Attention.Cap(scores + (long)head * stride, first, end, heads);
            inverse[head] = 1f / Attention.Softmax(scores + (long)head * stride + first, 0, end - first, end - first, heads.Scale).Sum;
        }
        var wide = Simd.RoundDown(dim, Simd.Lanes);
        for (int t = first, next; t < end && wide > 0; t = next)
        {
            next = Math.Min(end, Simd.RoundDown(t, Tokens) + Tokens);
            for (var group = 0; group < heads.KeyValueHeads; group++)
                AddProducts(scores + (long)group * perGroup * stride + t, stride, next - t, Value(t, group), dim, wide,
                    @out + group * perGroup * dim, dim, next < end ? Value(next, group) : keys + Offset(blocks.Length, group));
        }
        for (var head = 0; head < heads.Heads; head++)
        {
            if (wide < dim)
                SumLastColumns(scores + (long)head * stride, first, end, head / perGroup, wide, @out + head * dim);
            Simd.CopyScaled(@out + head * dim, inverse[head], @out + head * dim, dim);
        }
    }

    // c[r, 0..n) += a[r, 0..k)·b[0..k, 0..n) for the heads r of a group; n is a multiple of the lanes.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddProducts(float* a, int aStride, int k, float* b, int bStride, int n, float* c, int cStride, float* ahead)
    {
        if (heads.Heads == heads.KeyValueHeads)
            AddRow(a, k, b, bStride, n, c, ahead);
        else
            for (int r = 0, rows = heads.HeadsPerGroup; r < rows; r += Blocks.Rows)
                AddRows(Math.Min(Blocks.Rows, rows - r) - 1, a + r * aStride, aStride, k, b, bStride, n, c + r * cStride, cStride, ahead);
    }

    // Four rows at once. Where there are fewer, the last is computed several times, to the same place.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddRows(int last, float* a, int aStride, int k, float* b, int bStride, int n, float* c, int cStride, float* ahead)
    {
        int second = Math.Min(1, last), third = Math.Min(2, last);
        float* a1 = a + second * aStride, a2 = a + third * aStride, a3 = a + last * aStride;
        for (var j = 0; j < n; j += Simd.Lanes, c += Simd.Lanes)
        {
            Vector512<float> c0 = Vector512.Load(c), c1 = Vector512.Load(c + second * cStride), c2 = Vector512.Load(c + third * cStride),
                c3 = Vector512.Load(c + last * cStride);
            var row = b + j;
            for (nint i = 0; i < k; i++, row += bStride, ahead += Simd.Lanes)
            {
                Simd.Prefetch(ahead);
                var bi = Vector512.Load(row);
                c0 = Vector512.FusedMultiplyAdd(Vector512.Create(a[i]), bi, c0);
                c1 = Vector512.FusedMultiplyAdd(Vector512.Create(a1[i]), bi, c1);
                c2 = Vector512.FusedMultiplyAdd(Vector512.Create(a2[i]), bi, c2);
                c3 = Vector512.FusedMultiplyAdd(Vector512.Create(a3[i]), bi, c3);
            }
            c0.Store(c);
            c1.Store(c + second * cStride);
            c2.Store(c + third * cStride);
            c3.Store(c + last * cStride);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddRow(float* a, int k, float* b, int bStride, int n, float* c, float* ahead)
    {
        for (var j = 0; j < n; j += Simd.Lanes)
        {
            var sum = Vector512.Load(c + j);
            var row = b + j;
            for (nint i = 0; i < k; i++, row += bStride, ahead += Simd.Lanes)
            {
                Simd.Prefetch(ahead);
                sum = Vector512.FusedMultiplyAdd(Vector512.Create(a[i]), Vector512.Load(row), sum);
            }
            sum.Store(c + j);
        }
    }

    // The columns of a head that fill no vector. A head that has its values to itself takes four sums, as one would wait for itself.
    // The order of these sums decides the bits of stored runs.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void SumLastColumns(float* p, int first, int end, int group, int column, float* result)
    {
        var dim = heads.HeadDim;
        if (column + Simd.Width <= dim)
        {
            Vector256<float> c0 = default, c1 = default, c2 = default, c3 = default;
            var inFours = heads.Heads == heads.KeyValueHeads || dim % Simd.Width != 0;
            var t = first;
            for (; inFours && t <= end - 4; t += 4)
            {
                var v = Value(t, group) + column;
                var inOneBlock = t % Tokens <= Tokens - 4;
                c0 = Add(p[t], v, c0);
                c1 = Add(p[t + 1], inOneBlock ? v + dim : Value(t + 1, group) + column, c1);
                c2 = Add(p[t + 2], inOneBlock ? v + 2 * dim : Value(t + 2, group) + column, c2);
                c3 = Add(p[t + 3], inOneBlock ? v + 3 * dim : Value(t + 3, group) + column, c3);
            }
            for (; t < end; t++)
                c0 = Add(p[t], Value(t, group) + column, c0);
            (c0 + c1 + (c2 + c3)).Store(result + column);
            column += Simd.Width;
        }
        for (; column < dim; column++)
            for (var t = first; t < end; t++)
                result[column] = MathF.FusedMultiplyAdd(p[t], Value(t, group)[column], result[column]);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static Vector256<float> Add(float weight, float* value, Vector256<float> sum) =>
            Vector256.FusedMultiplyAdd(Vector256.Create(weight), Vector256.Load(value), sum);
    }
}
