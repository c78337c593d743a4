using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using SelfJudge.Preferences.Numerics;

namespace SelfJudge.Modeling.Kernels.Cpu;

internal static unsafe partial class Attention
{
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Backward(float* dOut, float* qkv, float* @out, float* logSumExp, float* dQkv, HeadLayout heads, int[] offsets,
        int[]? shared, Range groups)
    {
        if (NarrowHeads.Fit(heads) && shared is null)
        {
            NarrowBackward(dOut, qkv, @out, logSumExp, dQkv, heads, offsets, groups);
            return;
        }
        int width = heads.RowWidth, dim = heads.HeadDim, padded = Simd.RoundUp(dim, Simd.Width);
        int[] path = []; // the packed row of each token of the sequence
        for (var s = 0; s + 1 < offsets.Length; s++)
        {
            // Its own tokens lie as if it began so many rows earlier as it shares.
            int known = shared?[s] ?? 0, begin = offsets[s] - known, n = offsets[s + 1] - begin;
            path = [.. path.AsSpan(0, known), .. Enumerable.Range(offsets[s], n - known)];
            var columns = Simd.RoundUp(n, Blocks.Columns);
            var scratch = Scratch.Open(2L * dim * columns + 3L * n * padded + Blocks.Rows * (2L * columns + 3L * padded) + columns);
            float* keysT = scratch.Take((long)dim * columns), valuesT = scratch.Take((long)dim * columns);
            float* keys = scratch.Take((long)n * padded), dKeys = scratch.Take((long)n * padded), dValues = scratch.Take((long)n * padded);
            float* p = scratch.Take(Blocks.Rows * columns), dP = scratch.Take(Blocks.Rows * columns);
            float* queries = scratch.Take(Blocks.Rows * padded), dOuts = scratch.Take(Blocks.Rows * padded),
                dQueries = scratch.Take(Blocks.Rows * padded);
            var tanh = scratch.Take(columns);
            for (var group = groups.Start.Value; group < groups.End.GetOffset(heads.KeyValueHeads); group++)
            {
                var keyColumn = heads.QueryWidth + group * dim;
                for (var i = 0; i < n; i++)
                {
                    // The values pass through the memory of their gradient.
                    var key = qkv + (long)path[i] * width + keyColumn;
                    Blocks.CopyPadded(key, 0, 1, dim, keys + i * padded, padded);
                    Simd.Copy(dValues + i * padded, key + heads.KeyValueWidth, dim);
                }
                LoadKeysTransposed(keys, padded, n, dim, keysT, columns);
                LoadKeysTransposed(dValues, padded, n, dim, valuesT, columns);
                new Span<float>(dKeys, n * padded).Clear();
                new Span<float>(dValues, n * padded).Clear();
                for (var head = group * heads.HeadsPerGroup; head < (group + 1) * heads.HeadsPerGroup; head++)
                    for (var row = known; row < n; row += Blocks.Rows)
                    {
                        ShowProgress(row);
                        int rows = Math.Min(Blocks.Rows, n - row), from = Simd.RoundDown(heads.FirstSeen(row), Blocks.Columns),
                            visible = row + rows - from;
                        var q = qkv + (long)(begin + row) * width + head * dim;
                        var headOut = (long)(begin + row) * heads.QueryWidth + head * dim;
                        Scores(q, width, rows, dim, keysT + from, columns, visible, p, columns);
                        Scores(dOut + headOut, heads.QueryWidth, rows, dim, valuesT + from, columns, visible, dP, columns);
                        for (var r = 0; r < Blocks.Rows; r++)
                        {
                            // Rows past the end of the sequence contribute nothing.
                            if (r >= rows)
                            {
                                new Span<float>(p + r * columns, visible).Clear();
                                new Span<float>(dP + r * columns, visible).Clear();
                                continue;
                            }
                            var lse = logSumExp[(long)(begin + row + r) * heads.Heads + head];
                            var delta = Simd.Dot(dOut + headOut + r * heads.QueryWidth, @out + headOut + r * heads.QueryWidth, dim);
                            int first = heads.FirstSeen(row + r) - from, own = row + r + 1 - from;
                            Cap(p + r * columns, first, own, heads, tanh);
                            ScoreGradient(p + r * columns, dP + r * columns, first, own, visible, heads.Scale, lse, delta);
                            for (var j = first; heads.ScoreCap is not null && j < own; j++)
                                dP[r * columns + j] *= 1 - tanh[j] * tanh[j];
                        }
                        Blocks.CopyPadded(q, width, rows, dim, queries, padded);
                        Blocks.CopyPadded(dOut + headOut, heads.QueryWidth, rows, dim, dOuts, padded);
                        for (var i = rows * padded; i < Blocks.Rows * padded; i++)
                            queries[i] = dOuts[i] = 0;
                        Blocks.Multiply(dP, dP + columns, dP + 2 * columns, dP + 3 * columns, visible, keys + from * padded, padded, padded,
                            dQueries, padded);
                        Blocks.AddOuter(dP, columns, visible, queries, queries + padded, queries + 2 * padded, queries + 3 * padded, padded,
                            dKeys + from * padded, padded);
                        Blocks.AddOuter(p, columns, visible, dOuts, dOuts + padded, dOuts + 2 * padded, dOuts + 3 * padded, padded,
                            dValues + from * padded, padded);
                        for (var r = 0; r < rows; r++)
                            Simd.Copy(dQkv + (long)(begin + row + r) * width + head * dim, dQueries + r * padded, dim);
                    }
                for (var i = 0; i < known; i++)
                {
                    var target = dQkv + (long)path[i] * width + keyColumn;
                    Simd.AddScaled(target, 1f, dKeys + i * padded, dim);
                    Simd.AddScaled(target + heads.KeyValueWidth, 1f, dValues + i * padded, dim);
                }
                for (var i = known; i < n; i++)
                {
                    var target = dQkv + (long)path[i] * width + keyColumn;
                    Simd.Copy(target, dKeys + i * padded, dim);
                    Simd.Copy(target + heads.KeyValueWidth, dValues + i * padded, dim);
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void NarrowBackward(float* dOut, float* qkv, float* @out, float* logSumExp, float* dQkv, HeadLayout heads,
        int[] offsets, Range groups)
    {
        int width = heads.RowWidth, dim = heads.HeadDim;
        for (var s = 0; s + 1 < offsets.Length; s++)
        {
            int begin = offsets[s], n = offsets[s + 1] - begin, columns = Simd.RoundUp(n, Simd.Lanes), matrix = dim * columns;
            var scratch = Scratch.Open(4L * matrix + 2L * NarrowHeads.MaxRows * columns);
            float* keys = scratch.Take(matrix), values = scratch.Take(matrix), dKeys = scratch.Take(matrix), dValues = scratch.Take(matrix),
                scores = scratch.Take(2L * NarrowHeads.MaxRows * columns);
            for (var group = groups.Start.Value; group < groups.End.GetOffset(heads.KeyValueHeads); group++)
            {
                var keyRows = (long)begin * width + heads.QueryWidth + group * dim;
                LoadKeysTransposed(qkv + keyRows, width, n, dim, keys, columns);
                LoadKeysTransposed(qkv + keyRows + heads.KeyValueWidth, width, n, dim, values, columns);
                new Span<float>(dKeys, matrix).Clear();
                new Span<float>(dValues, matrix).Clear();
                for (var head = group * heads.HeadsPerGroup; head < (group + 1) * heads.HeadsPerGroup; head++)
                    for (var row = 0; row < n; row += NarrowHeads.MaxRows)
                    {
                        ShowProgress(row);
                        long at = begin + row, query = at * width + head * dim, result = at * heads.QueryWidth + head * dim;
                        NarrowHeads.Backward(qkv + query, dOut + result, @out + result, logSumExp + at * heads.Heads + head,
                            Math.Min(NarrowHeads.MaxRows, n - row), row, keys, values, columns, dQkv + query, dKeys, dValues, scores,
                            heads);
                    }
                Blocks.Transpose(dKeys, columns, dim, n, dQkv + keyRows, width);
                Blocks.Transpose(dValues, columns, dim, n, dQkv + keyRows + heads.KeyValueWidth, width);
            }
        }
    }

    /// <summary>Unscaled scores become probabilities p; the gradient of p becomes that of the unscaled scores, p·(dP −
    /// delta)·scale.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void ScoreGradient(float* p, float* dP, int first, int own, int visible, float scale, float logSumExp, float delta)
    {
        Hide(p, first, own);
        var n = Simd.RoundUp(own, Simd.Lanes);
        Vector512<float> factor = Vector512.Create(scale), shift = Vector512.Create(-logSumExp), d = Vector512.Create(delta);
        for (var j = 0; j < n; j += Simd.Lanes)
        {
            var e = VectorMath.Exp(Vector512.FusedMultiplyAdd(Vector512.Load(p + j), factor, shift));
            e.Store(p + j);
            (e * (Vector512.Load(dP + j) - d) * factor).Store(dP + j);
        }
        var end = Simd.RoundUp(visible, Blocks.Columns);
        Simd.Clear(p, n, end);
        Simd.Clear(dP, n, end);
    }

    private static void LoadKeysTransposed(float* source, int stride, int n, int dim, float* target, int columns)
    {
        Blocks.Transpose(source, stride, n, dim, target, columns);
        for (var d = 0; d < dim; d++)
            new Span<float>(target + (long)d * columns + n, columns - n).Clear();
    }
}
