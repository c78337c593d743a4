using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using SelfJudge.Preferences.Numerics;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Causal attention of heads of eight elements, which fill no vector. Keys and values lie transposed: those of 16 tokens stay in registers
/// while one query after the other is multiplied with them. Each step is done for all rows before the next, as within a row each waits for
/// the one before. Scores are scaled, and those of later keys are −∞.
/// </summary>
internal static unsafe class NarrowHeads
{
    /// <summary>The rows of one head that are computed at a time, so that their scores stay in the second-level cache.</summary>
    public const int MaxRows = 64;

    private const int Dim = 8, Half = Dim / 2;

    public static bool Fit(HeadLayout heads) => heads is { HeadDim: Dim, Window: null, ScoreCap: null };

    /// <summary>Rows that follow each other, the first at a position of its sequence.</summary>
    /// <param name="keys">[8, columns] Of all tokens up to the last row's, and zeros up to a whole vector; the values likewise.</param>
    /// <param name="scores">[rows, columns] Working memory.</param>
    /// <param name="logSumExp">Of each row, where there is a place for it.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Attend(float* q, long stride, int rows, int position, float* keys, float* values, int columns, float* scores,
        HeadLayout heads, float* @out, float* logSumExp)
    {
        float* max = stackalloc float[MaxRows], sum = stackalloc float[MaxRows];
        for (var j = 0; j < position + rows; j += Simd.Lanes)
            Scores(q, stride, Math.Max(0, j - position), rows, position - j, keys + j, columns, heads.Scale, scores + j);
        for (var r = 0; r < rows; r++)
        {
            var m = Vector512.Load(scores + r * columns);
            for (var j = Simd.Lanes; j <= position + r; j += Simd.Lanes)
                m = Vector512.MaxNative(m, Vector512.Load(scores + r * columns + j));
            max[r] = Simd.Max(m);
        }
        for (var j = 0; j < position + rows; j += Simd.Lanes)
            for (var r = Math.Max(0, j - position); r < rows; r++)
            {
                var score = scores + r * columns + j;
                VectorMath.Exp(Vector512.Load(score) - Vector512.Create(max[r])).Store(score);
            }
        for (var r = 0; r < rows; r++)
        {
            Vector512<float> total = default;
            Four first = default, second = default;
            for (var j = 0; j <= position + r; j += Simd.Lanes)
            {
                var p = Vector512.Load(scores + r * columns + j);
                total += p;
                first = first.Plus(p, values + j, columns);
                second = second.Plus(p, values + j + Half * columns, columns);
            }
            sum[r] = Vector512.Sum(total);
            (Sums(first, second) * Vector256.Create(1f / sum[r])).Store(@out + (long)r * heads.QueryWidth);
        }
        if (logSumExp == null)
            return;
        for (var r = 0; r < rows; r += Simd.Lanes)
            (Vector512.Load(max + r) + Vector512.Log(Vector512.Load(sum + r))).Store(sum + r);
        for (var r = 0; r < rows; r++)
            logSumExp[(long)r * heads.Heads] = sum[r];
    }

    /// <summary>The gradient of rows of one head.</summary>
    /// <param name="q">The first row's query; those of the other rows, and the gradients of all, are as far apart.</param>
    /// <param name="keys">As for <see cref="Attend"/>.</param>
    /// <param name="dKeys">[8, columns] To which the keys' gradient is added, as the values' is to <paramref name="dValues"/>.</param>
    /// <param name="scratch">[2, rows, columns] Working memory.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Backward(float* q, float* dOut, float* @out, float* logSumExp, int rows, int position, float* keys, float* values,
        int columns, float* dQ, float* dKeys, float* dValues, float* scratch, HeadLayout heads)
    {
        float* p = scratch, dScores = scratch + (long)rows * columns, shift = stackalloc float[MaxRows], delta = stackalloc float[MaxRows];
        long stride = heads.RowWidth, outStride = heads.QueryWidth;
        for (var r = 0; r < rows; r++)
        {
            shift[r] = logSumExp[(long)r * heads.Heads];
            delta[r] = Vector256.Sum(Vector256.Load(dOut + r * outStride) * Vector256.Load(@out + r * outStride));
        }
        for (var j = 0; j < position + rows; j += Simd.Lanes)
        {
            var from = Math.Max(0, j - position);
            Scores(q, stride, from, rows, position - j, keys + j, columns, heads.Scale, p + j);
            ScoreGradients(dOut, outStride, from, rows, values + j, columns, heads.Scale, shift, delta, p + j, dScores + j);
            AddProducts(q, stride, from, rows, dScores + j, columns, dKeys + j);
            AddProducts(dOut, outStride, from, rows, p + j, columns, dValues + j);
        }
        for (var r = 0; r < rows; r++)
        {
            Four first = default, second = default;
            for (var j = 0; j <= position + r; j += Simd.Lanes)
            {
                var d = Vector512.Load(dScores + r * columns + j);
                first = first.Plus(d, keys + j, columns);
                second = second.Plus(d, keys + j + Half * columns, columns);
            }
            Sums(first, second).Store(dQ + r * stride);
        }
    }

    // Of 16 keys and the rows from one on; the first of all rows lies so many tokens behind the first of the keys.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Scores(float* q, long stride, int from, int rows, int behind, float* keys, int columns, float scale, float* scores)
    {
        Four first = Four.Load(keys, columns) * scale, second = Four.Load(keys + Half * columns, columns) * scale;
        for (var r = from; r < rows; r++)
        {
            var score = first.Times(q + r * stride) + second.Times(q + r * stride + Half);
            if (behind + r < Simd.Lanes - 1)
            {
                var isSeen = Vector512.LessThanOrEqual(Vector512<int>.Indices, Vector512.Create(behind + r)).AsSingle();
                score = Vector512.ConditionalSelect(isSeen, score, Vector512.Create(float.NegativeInfinity));
            }
            score.Store(scores + r * columns);
        }
    }

    // Scores become probabilities, and beside them is put the gradient of what was scaled.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void ScoreGradients(float* dOut, long stride, int from, int rows, float* values, int columns, float scale, float* shift,
        float* delta, float* p, float* dScores)
    {
        Four first = Four.Load(values, columns), second = Four.Load(values + Half * columns, columns);
        var factor = Vector512.Create(scale);
        for (var r = from; r < rows; r++)
        {
            var probability = VectorMath.Exp(Vector512.Load(p + r * columns) - Vector512.Create(shift[r]));
            var dP = first.Times(dOut + r * stride) + second.Times(dOut + r * stride + Half);
            probability.Store(p + r * columns);
            (probability * (dP - Vector512.Create(delta[r])) * factor).Store(dScores + r * columns);
        }
    }

    // target[8, 16 of the columns] += xᵀ·factors
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddProducts(float* x, long stride, int from, int rows, float* factors, int columns, float* target)
    {
        Four first = Four.Load(target, columns), second = Four.Load(target + Half * columns, columns);
        for (var r = from; r < rows; r++)
        {
            var factor = Vector512.Load(factors + r * columns);
            first = first.Plus(x + r * stride, factor);
            second = second.Plus(x + r * stride + Half, factor);
        }
        first.Store(target, columns);
        second.Store(target + Half * columns, columns);
    }

    // Of each of the eight vectors.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Sums(Four first, Four second)
    {
        Vector256<float> a = first.PairSums(), b = second.PairSums();
        return Vector256.Create(a.GetLower() + a.GetUpper(), b.GetLower() + b.GetUpper());
    }

    /// <summary>Four rows of 16 columns, in registers.</summary>
    [method: MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly struct Four(Vector512<float> a, Vector512<float> b, Vector512<float> c, Vector512<float> d)
    {
        private readonly Vector512<float> _a = a, _b = b, _c = c, _d = d;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Four Load(float* x, long stride) =>
            new(Vector512.Load(x), Vector512.Load(x + stride), Vector512.Load(x + 2 * stride), Vector512.Load(x + 3 * stride));

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Store(float* x, long stride)
        {
            _a.Store(x);
            _b.Store(x + stride);
            _c.Store(x + 2 * stride);
            _d.Store(x + 3 * stride);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Four operator *(Four x, float y) => new(x._a * y, x._b * y, x._c * y, x._d * y);

        /// <summary>The sum of the rows, each by its factor.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector512<float> Times(float* factors) =>
            Vector512.FusedMultiplyAdd(Vector512.Create(factors[3]), _d, Vector512.FusedMultiplyAdd(Vector512.Create(factors[2]), _c,
                Vector512.FusedMultiplyAdd(Vector512.Create(factors[1]), _b, Vector512.Create(factors[0]) * _a)));

        /// <summary>To each row is added the same vector by a factor of the row's own.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Four Plus(float* factors, Vector512<float> x) => new(
            Vector512.FusedMultiplyAdd(Vector512.Create(factors[0]), x, _a),
            Vector512.FusedMultiplyAdd(Vector512.Create(factors[1]), x, _b),
            Vector512.FusedMultiplyAdd(Vector512.Create(factors[2]), x, _c),
            Vector512.FusedMultiplyAdd(Vector512.Create(factors[3]), x, _d));

        /// <summary>To each row is added one of a matrix, element by element times a vector.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Four Plus(Vector512<float> x, float* y, long stride) => new(
            Vector512.FusedMultiplyAdd(x, Vector512.Load(y), _a),
            Vector512.FusedMultiplyAdd(x, Vector512.Load(y + stride), _b),
            Vector512.FusedMultiplyAdd(x, Vector512.Load(y + 2 * stride), _c),
            Vector512.FusedMultiplyAdd(x, Vector512.Load(y + 3 * stride), _d));

        /// <summary>Of each row two sums, which together are its own: the four first ones, then the four others.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector256<float> PairSums() => Simd.AddPairs(
            Simd.AddPairs(_a.GetLower() + _a.GetUpper(), _b.GetLower() + _b.GetUpper()),
            Simd.AddPairs(_c.GetLower() + _c.GetUpper(), _d.GetLower() + _d.GetUpper()));
    }
}
