using System.Numerics.Tensors;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Numerics;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Causal attention over packed sequences in blocks of four query rows, each row's scores in full: on a CPU the scores
/// of four rows stay in the first-level cache, so nothing is gained by an online softmax. The gradient recomputes the
/// probabilities from the log-sum-exp, so no [time, time] matrix is kept. With a sliding window a block begins at the first
/// key that its first row sees, rounded down to a block of columns.
/// Methods are compiled for speed at once, as in <see cref="Blocks"/>.
/// </summary>
internal static unsafe partial class Attention
{
    private const int LongSequence = 256;

    /// <summary>
    /// As <see cref="IKernels.Attend"/>. The keys and values of the sequence before stay where they are: one that shares a beginning
    /// with it brings only its own. What is held of it comes first from <paramref name="heldKeysValues"/>.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Forward(float* qkv, float* @out, float* logSumExp, HeadLayout heads, int[] offsets, int[] shared,
        HeldRows? held, float* heldKeysValues, int[]? rows, Range groups)
    {
        int width = heads.RowWidth, dim = heads.HeadDim;
        int[] wanted = [.. rows ?? []], places = [.. Enumerable.Range(0, wanted.Length)];
        Array.Sort(wanted, places);
        for (int first = 0, end, asked = 0; first < shared.Length; first = end)
        {
            int Known(int s) => shared[s] + (held?.Count(s) ?? 0);
            int longest = Known(first) + offsets[first + 1] - offsets[first];
            for (end = first + 1; end < shared.Length && shared[end] > 0; end++)
                longest = Math.Max(longest, Known(end) + offsets[end + 1] - offsets[end]);
            var seen = Seen.Open(heads, longest);
            var before = asked;
            for (var group = groups.Start.Value; group < groups.End.GetOffset(heads.KeyValueHeads); group++)
            {
                asked = before;
                for (var s = first; s < end; s++)
                {
                    int begin = offsets[s], n = offsets[s + 1] - begin, known = Known(s);
                    if (held is not null)
                        LoadHeld(held, s, heldKeysValues + group * dim, heads, shared[s], seen);
                    Load(qkv + (long)begin * width + heads.QueryWidth + group * dim, width, n, heads, known, seen);
                    seen.End(known + n, dim);
                    var firstAsked = asked;
                    while (asked < wanted.Length && wanted[asked] < begin + n)
                        asked++;
                    for (var head = group * heads.HeadsPerGroup; head < (group + 1) * heads.HeadsPerGroup; head++)
                        if (rows is null)
                            for (var row = begin; row < begin + n; row += seen.Rows)
                                AttendRows(qkv + (long)row * width + head * dim, Math.Min(seen.Rows, begin + n - row), known + row - begin,
                                    heads, seen, @out + (long)row * heads.QueryWidth + head * dim,
                                    logSumExp + (long)row * heads.Heads + head);
                        else
                            for (var i = firstAsked; i < asked; i++)
                                AttendRows(qkv + (long)wanted[i] * width + head * dim, 1, known + wanted[i] - begin, heads, seen,
                                    @out + (long)places[i] * heads.QueryWidth + head * dim,
                                    logSumExp + (long)places[i] * heads.Heads + head);
                }
            }
        }
    }

    /// <summary>
    /// Of a group of heads: a sequence's keys, transposed [dim, columns], and its values [tokens, padded], or transposed too for
    /// <see cref="NarrowHeads"/>; memory for the scores and sums of as many rows as are computed at once.
    /// </summary>
    internal readonly struct Seen(float* keysT, int columns, float* values, int padded, float* scores, float* result, bool isNarrow)
    {
        public readonly float* KeysT = keysT, Values = values, Scores = scores, Result = result;
        public readonly int Columns = columns, Padded = padded, Rows = isNarrow ? NarrowHeads.MaxRows : Blocks.Rows;
        public readonly bool IsNarrow = isNarrow;

        public static Seen Open(HeadLayout heads, int longest)
        {
            int dim = heads.HeadDim, padded = Simd.RoundUp(dim, Simd.Width), columns = Simd.RoundUp(longest, Blocks.Columns);
            var isNarrow = NarrowHeads.Fit(heads);
            var rows = isNarrow ? NarrowHeads.MaxRows : Blocks.Rows;
            var scratch = Scratch.Open((long)(dim + padded + rows) * columns + Blocks.Rows * padded);
            return new Seen(scratch.Take((long)dim * columns), columns, scratch.Take((long)padded * columns), padded,
                scratch.Take((long)rows * columns), scratch.Take(Blocks.Rows * padded), isNarrow);
        }

        /// <summary>Transposed, values are read in whole vectors: behind the last token are zeros.</summary>
        public void End(int tokens, int dim)
        {
            for (var d = 0; d < dim && IsNarrow; d++)
                new Span<float>(Values + (long)d * Columns + tokens, Simd.RoundUp(tokens, Simd.Lanes) - tokens).Clear();
        }
    }

    // Keys and values of n tokens, from a row of which the keys of one group begin, to their places from a position on.
    private static void Load(float* keys, int stride, int n, HeadLayout heads, int position, in Seen seen)
    {
        Blocks.Transpose(keys, stride, n, heads.HeadDim, seen.KeysT + position, seen.Columns);
        if (seen.IsNarrow)
            Blocks.Transpose(keys + heads.KeyValueWidth, stride, n, heads.HeadDim, seen.Values + position, seen.Columns);
        else
            Blocks.CopyPadded(keys + heads.KeyValueWidth, stride, n, heads.HeadDim, seen.Values + (long)position * seen.Padded,
                seen.Padded);
    }

    // The same of held rows, as many at a time as follow each other.
    private static void LoadHeld(HeldRows held, int sequence, float* keys, HeadLayout heads, int position, in Seen seen)
    {
        var rows = held.Rows.AsSpan(held.Offsets[sequence], held.Count(sequence));
        for (int i = 0, end; i < rows.Length; i = end)
        {
            for (end = i + 1; end < rows.Length && rows[end] == rows[end - 1] + 1; end++)
            {
            }
            Load(keys + (long)rows[i] * 2 * heads.KeyValueWidth, 2 * heads.KeyValueWidth, end - i, heads, position + i, seen);
        }
    }

    // One head of rows that follow each other, up to as many as are computed at once, the first at a position of its sequence. A
    // log-sum-exp is written where there is a place for it.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    internal static void AttendRows(float* q, int rows, int position, HeadLayout heads, in Seen seen, float* @out, float* logSumExp)
    {
        ShowProgress(position);
        if (seen.IsNarrow)
        {
            NarrowHeads.Attend(q, heads.RowWidth, rows, position, seen.KeysT, seen.Values, seen.Columns, seen.Scores, heads, @out,
                logSumExp);
            return;
        }
        float* inverse = stackalloc float[Blocks.Rows], max = stackalloc float[Blocks.Rows], sum = stackalloc float[Blocks.Rows];
        int columns = seen.Columns, padded = seen.Padded, dim = heads.HeadDim;
        float* scores = seen.Scores, result = seen.Result;
        var from = Simd.RoundDown(heads.FirstSeen(position), Blocks.Columns);
        var visible = position + rows - from;
        Scores(q, heads.RowWidth, rows, dim, seen.KeysT + from, columns, visible, scores, columns);
        for (var r = 0; r < rows; r++)
        {
            var own = position + r;
            Cap(scores + r * columns, heads.FirstSeen(own) - from, own + 1 - from, heads);
            (max[r], sum[r]) = Softmax(scores + r * columns, heads.FirstSeen(own) - from, own + 1 - from, visible, heads.Scale);
        }
        (Vector128<float>.One / Vector128.Load(sum)).Store(inverse);
        if (logSumExp != null)
        {
            var logSums = Vector128.Load(max) + Vector128.Log(Vector128.Load(sum));
            for (var r = 0; r < rows; r++)
                logSumExp[r * heads.Heads] = logSums[r];
        }
        Blocks.Multiply(scores, scores + columns, scores + 2 * columns, scores + 3 * columns, visible,
            seen.Values + (long)from * padded, padded, padded, result, padded);
        for (var r = 0; r < rows; r++)
            Simd.CopyScaled(@out + (long)r * heads.QueryWidth, inverse[r], result + r * padded, dim);
    }

    // One layer's attention over a long sequence can take longer than a device may be silent.
    // Early rows are quick, and workers would only compete for the counter there.
    private static void ShowProgress(int position)
    {
        if (position >= LongSequence)
            Progress.Advance();
    }

    /// <summary>Unscaled scores of up to four rows against the first <paramref name="visible"/> keys; rows past <paramref name="rows"/>
    /// repeat the first.</summary>
    private static void Scores(float* q, int stride, int rows, int dim, float* keysT, int keyStride, int visible, float* scores,
        int columns) =>
        Blocks.Multiply(q, rows > 1 ? q + stride : q, rows > 2 ? q + 2L * stride : q, rows > 3 ? q + 3L * stride : q, dim,
            keysT, keyStride, Simd.RoundUp(visible, Blocks.Columns), scores, columns);

    /// <summary>
    /// In place: exp(scale·score − max) of the scores from <paramref name="first"/> up to <paramref name="own"/>, and zero
    /// before them and from there to the end of the block of columns that holds <paramref name="visible"/>. Dividing by the sum is left to
    /// the output, which is narrower. Returns the largest scaled score and the sum.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    internal static (float Max, float Sum) Softmax(float* scores, int first, int own, int visible, float scale)
    {
        Hide(scores, first, own);
        var n = Simd.RoundUp(own, Simd.Lanes);
        var m = Vector512.Load(scores);
        for (var j = Simd.Lanes; j < n; j += Simd.Lanes)
            m = Vector512.MaxNative(m, Vector512.Load(scores + j));
        var max = Simd.Max(m) * scale;
        Vector512<float> factor = Vector512.Create(scale), shift = Vector512.Create(-max), total = default;
        for (var j = 0; j < n; j += Simd.Lanes)
        {
            var e = VectorMath.Exp(Vector512.FusedMultiplyAdd(Vector512.Load(scores + j), factor, shift));
            e.Store(scores + j);
            total += e;
        }
        Simd.Clear(scores, n, Simd.RoundUp(visible, Blocks.Columns));
        return (max, Vector512.Sum(total));
    }

    /// <summary>Caps the unscaled scores from first up to own in place, if the heads have a cap.</summary>
    /// <param name="tanh">Takes the hyperbolic tangents, where a gradient needs them.</param>
    internal static void Cap(float* scores, int first, int own, HeadLayout heads, float* tanh = null)
    {
        if (heads.ScoreCap is not { } cap)
            return;
        var seen = new Span<float>(scores + first, own - first);
        var tangents = tanh == null ? seen : new Span<float>(tanh + first, own - first);
        TensorPrimitives.Multiply(seen, heads.Scale / cap, tangents);
        TensorPrimitives.Tanh(tangents, tangents);
        TensorPrimitives.Multiply(tangents, cap / heads.Scale, seen);
    }

    // Scores of keys before the row's window become −∞, and those of later keys up to the end of the vector in which the row's own keys
    // end.
    private static void Hide(float* scores, int first, int own)
    {
        if (first > 0)
            new Span<float>(scores, first).Fill(float.NegativeInfinity);
        var last = Simd.RoundDown(own - 1, Simd.Lanes);
        var isOwn = Vector512.LessThan(Vector512<int>.Indices, Vector512.Create(own - last)).AsSingle();
        Vector512.ConditionalSelect(isOwn, Vector512.Load(scores + last), Vector512.Create(float.NegativeInfinity)).Store(scores + last);
    }
}
