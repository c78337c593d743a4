using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using SelfJudge.Preferences.Numerics;

namespace SelfJudge.Preferences.Sampling;

/// <summary>
/// The weights of tokens in the order of likelihood (largest first, equal ones by id), of which no sorted list is made:
/// a place in that order is found by bisection. Not safe for use by several threads at once: it keeps working memory.
/// </summary>
internal sealed class RankedWeights
{
    private const int Lanes = 16; // floats of the widest vector
    private const int Few = 16;   // so many are sorted

    // Where the sum of weights is so large, 1 being the largest, none has much of the mass: so many of the vectors tell where a share of
    // it ends, to within this margin.
    private const int Flat = 512;
    private const int PartVectors = 64;
    private const double Margin = 0.03;
    private const int Roughly = 1 << 17; // of a weight's bits: a sixty-fourth of it

    // The bits of floats that are not negative are ordered as the floats are.
    private const int Beyond = 0x3F800001; // weights are 1 at most

    // Of each choice among eight, by its bits: which are chosen, in their order, then any.
    private static readonly Vector256<int>[] Chosen = [.. Enumerable.Range(0, 256).Select(bits =>
        Vector256.Create(Enumerable.Range(0, 8).OrderBy(i => (bits >> i & 1) == 0).ToArray()))];

    // Zeros follow the last weight up to the end of a vector.
    private float[] _weights = [];
    private float[] _candidates = [];
    private float[] _narrowed = [];
    private int _count;

    /// <summary>Weighs tokens by exp(factor·(logit − max)) and returns the sum of their weights.</summary>
    /// <param name="logits">[vocab]</param>
    /// <param name="max">The largest of them.</param>
    public double Weigh(ReadOnlySpan<float> logits, float max, float factor)
    {
        var padded = (logits.Length + Lanes - 1) / Lanes * Lanes;
        if (_weights.Length < padded + Lanes)
        {
            _weights = new float[padded + Lanes];
            _candidates = new float[padded + Lanes];
            _narrowed = new float[padded + Lanes];
        }
        _count = logits.Length;
        // The last of them fill no vector.
        var whole = logits.Length / Lanes * Lanes;
        logits[whole..].CopyTo(_weights.AsSpan(whole));
        _weights.AsSpan(logits.Length, padded - logits.Length).Fill(float.NegativeInfinity);
        return Weigh(logits[..whole], _weights, max, factor)
            + Weigh(_weights.AsSpan(whole, padded - whole), _weights.AsSpan(whole), max, factor);
    }

    /// <summary>Takes the tokens of at least this weight as candidates (of those that have any weight) and returns their end, for
    /// <see cref="Find"/> to begin with.</summary>
    /// <param name="sum">The sum of all weights.</param>
    public Place TakeCandidates(float least, double sum)
    {
        least = MathF.Max(least, float.Epsilon);
        _count = Keep(_weights, _count, BitConverter.SingleToInt32Bits(least), Beyond, _candidates);
        return new Place(_count, sum, least, 0);
    }

    /// <summary>The first place, from the most likely candidate on, up to which the sum of weights reaches the mass; the end where none
    /// before it does.</summary>
    public Place Find(Place end, double mass)
    {
        scoped ReadOnlySpan<float> weights = _candidates;
        // The bits of the weight sought are in [low, high), where at most so many of n weights are left. Larger are so many of them, and
        // so many that were left out before.
        var n = _count;
        var left = _count;
        var larger = 0;
        var sumLarger = 0.0;
        var (before, sum) = (0, 0.0);
        var (low, high) = (BitConverter.SingleToInt32Bits(end.Weight), Beyond);
        var (likelyLow, likelyHigh) = end.Mass >= Flat && mass < end.Mass ? Estimate(weights, n, end, mass) : (0, 0);
        while (left > Few && high - low > 1)
        {
            var middle = likelyHigh > low && likelyHigh < high ? likelyHigh : likelyLow > low && likelyLow < high ? likelyLow
                : low + (high - low) / 2;
            var (above, sumAbove) = SumAtLeast(weights, n, BitConverter.Int32BitsToSingle(middle));
            if (before + above >= end.Rank || sum + sumAbove >= mass)
                (low, left) = (middle, above - larger);
            else
            {
                high = middle;
                left -= above - larger;
                larger = above;
                sumLarger = sumAbove;
            }
            if (left > n / 2)
                continue; // this would leave little out
            n = Keep(weights, n, low, high, _narrowed);
            weights = _narrowed;
            before += larger;
            sum += sumLarger;
            larger = 0;
            sumLarger = 0;
        }
        n = Keep(weights, n, low, high, _narrowed);
        (before, sum) = (before + larger, sum + sumLarger);

        weights = _narrowed.AsSpan(0, n);
        var last = 0;
        if (n <= Few)
        {
            Span<float> few = stackalloc float[n];
            weights.CopyTo(few);
            few.Sort();
            few.Reverse();
            weights = few;
        }
        else // all equal: from just before the place on
        {
            last = (int)Math.Clamp(Math.Min(end.Rank - before, (mass - sum) / weights[0]) - 2, 0, n - 1);
            sum += last * (double)weights[0];
        }
        for (; ; last++)
        {
            sum += weights[last];
            if (before + last + 1 >= end.Rank || sum >= mass || last == n - 1)
                return new Place(before + last + 1, sum, weights[last], last - weights.IndexOf(weights[last]));
        }
    }

    /// <summary>The token at a place.</summary>
    public int TokenAt(Place place)
    {
        ref var first = ref MemoryMarshal.GetArrayDataReference(_weights);
        var weight = new Vector<float>(place.Weight);
        var (token, tie) = (0, place.Tie);
        for (; ; token += Vector<float>.Count)
        {
            var equal = -Vector.Sum(Vector.Equals(Vector.LoadUnsafe(ref first, (nuint)token), weight));
            if (tie < equal)
                break;
            tie -= equal;
        }
        while (_weights[token] != place.Weight || tie-- > 0)
            token++;
        return token;
    }

    private static double Weigh(ReadOnlySpan<float> logits, Span<float> weights, float max, float factor) => Avx512F.IsSupported
        ? WeighWide(logits, weights, max, factor) : WeighNarrow(logits, weights[..logits.Length], max, factor);

    private static double WeighNarrow(ReadOnlySpan<float> logits, Span<float> weights, float max, float factor)
    {
        TensorPrimitives.Subtract(logits, max, weights);
        if (factor != 1)
            TensorPrimitives.Multiply(weights, factor, weights);
        TensorPrimitives.Exp(weights, weights);
        TensorPrimitives.Min(weights, 1, weights); // that of 0 may be an ulp more
        return SumAtLeast(weights, weights.Length, float.Epsilon).Sum;
    }

    private static double WeighWide(ReadOnlySpan<float> logits, Span<float> weights, float max, float factor)
    {
        ref var source = ref MemoryMarshal.GetReference(logits);
        ref var first = ref MemoryMarshal.GetReference(weights);
        Vector512<float> shift = Vector512.Create(max), scale = Vector512.Create(factor);
        Vector512<double> low = default, high = default;
        for (var i = 0; i < logits.Length; i += Lanes)
        {
            var weight = VectorMath.Exp((Vector512.LoadUnsafe(ref source, (nuint)i) - shift) * scale);
            weight.StoreUnsafe(ref first, (nuint)i);
            low += Vector512.WidenLower(weight);
            high += Vector512.WidenUpper(weight);
        }
        return Vector512.Sum(low + high);
    }

    // Bits between which the weight that Find looks for most likely is, as a part of the weights has it.
    private static (int Low, int High) Estimate(ReadOnlySpan<float> weights, int n, Place end, double mass)
    {
        Span<float> part = stackalloc float[PartVectors * Lanes];
        var size = 0;
        for (var step = Math.Max(n / Lanes / PartVectors, 1) * Lanes; size < part.Length && size / Lanes * step + Lanes <= n; size += Lanes)
            weights.Slice(size / Lanes * step, Lanes).CopyTo(part[size..]);
        var (sum, share) = (SumAtLeast(part, size, end.Weight).Sum, mass / end.Mass);
        return (BitsAt(part, share + Margin), BitsAt(part, share - Margin));

        int BitsAt(ReadOnlySpan<float> part, double share)
        {
            var (low, high) = (BitConverter.SingleToInt32Bits(end.Weight), Beyond);
            while (high - low > Roughly)
            {
                var middle = low + (high - low) / 2;
                if (SumAtLeast(part, size, BitConverter.Int32BitsToSingle(middle)).Sum >= share * sum)
                    low = middle;
                else
                    high = middle;
            }
            return low;
        }
    }

    // Number and sum of the first n weights that are at least the pivot, which is more than 0.
    private static (int Count, double Sum) SumAtLeast(ReadOnlySpan<float> weights, int n, float pivot) =>
        Avx512F.IsSupported ? SumAtLeastWide(weights, n, pivot) : SumAtLeastNarrow(weights, n, pivot);

    private static (int Count, double Sum) SumAtLeastWide(ReadOnlySpan<float> weights, int n, float pivot)
    {
        ref var first = ref MemoryMarshal.GetReference(weights);
        var least = Vector512.Create(pivot);
        Vector512<double> low = default, high = default;
        var count = 0;
        for (var i = 0; i < n; i += Lanes)
        {
            var weight = Vector512.LoadUnsafe(ref first, (nuint)i);
            var chosen = Vector512.GreaterThanOrEqual(weight, least);
            count += BitOperations.PopCount(chosen.ExtractMostSignificantBits());
            weight &= chosen;
            low += Vector512.WidenLower(weight);
            high += Vector512.WidenUpper(weight);
        }
        return (count, Vector512.Sum(low + high));
    }

    private static (int Count, double Sum) SumAtLeastNarrow(ReadOnlySpan<float> weights, int n, float pivot)
    {
        ref var first = ref MemoryMarshal.GetReference(weights);
        var least = new Vector<float>(pivot);
        Vector<double> low = default, high = default;
        var count = Vector<int>.Zero;
        for (var i = 0; i < n; i += Vector<float>.Count)
        {
            var weight = Vector.LoadUnsafe(ref first, (nuint)i);
            var chosen = Vector.GreaterThanOrEqual(weight, least);
            count -= chosen; // true is −1
            Vector.Widen(weight & Vector.AsVectorSingle(chosen), out var lower, out var upper);
            low += lower;
            high += upper;
        }
        return (Vector.Sum(count), Vector.Sum(low + high));
    }

    // Moves those of the first n weights whose bits are in [low, high) to the beginning of the target, which may be where
    // they are, and returns their number.
    private static int Keep(ReadOnlySpan<float> weights, int n, int low, int high, float[] target)
    {
        var kept = 0;
        ref var source = ref MemoryMarshal.GetReference(weights);
        ref var kepts = ref MemoryMarshal.GetArrayDataReference(target);
        if (Avx512F.IsSupported)
        {
            Vector512<uint> first = Vector512.Create((uint)low), width = Vector512.Create((uint)(high - low));
            for (var i = 0; i < n; i += Lanes)
            {
                var weight = Vector512.LoadUnsafe(ref source, (nuint)i);
                var chosen = Vector512.LessThan(weight.AsUInt32() - first, width).AsSingle();
                Avx512F.Compress(Vector512<float>.Zero, chosen, weight).StoreUnsafe(ref kepts, (nuint)kept);
                kept += BitOperations.PopCount(chosen.ExtractMostSignificantBits());
            }
        }
        else if (Avx2.IsSupported)
        {
            // As above: eight at a time, moved by a permutation for each choice of them.
            Vector256<int> below = Vector256.Create(low - 1), end = Vector256.Create(high);
            for (var i = 0; i < n; i += Vector256<float>.Count)
            {
                var weight = Vector256.LoadUnsafe(ref source, (nuint)i);
                var chosen = (Vector256.GreaterThan(weight.AsInt32(), below) & Vector256.GreaterThan(end, weight.AsInt32()))
                    .ExtractMostSignificantBits();
                if (chosen == 0)
                    continue;
                Avx2.PermuteVar8x32(weight, Chosen[chosen]).StoreUnsafe(ref kepts, (nuint)kept);
                kept += BitOperations.PopCount(chosen);
            }
        }
        else
        {
            foreach (var weight in weights[..n])
            {
                Unsafe.Add(ref kepts, kept) = weight;
                kept += BitConverter.SingleToUInt32Bits(weight) - (uint)low < (uint)(high - low) ? 1 : 0; // without a branch
            }
        }
        target.AsSpan(kept, Lanes).Clear();
        return kept;
    }
}

/// <summary>A token in the order of likelihood.</summary>
/// <param name="Rank">How many tokens there are up to it, itself included.</param>
/// <param name="Mass">The sum of their weights.</param>
/// <param name="Weight">Its own.</param>
/// <param name="Tie">How many of the same weight come before it.</param>
internal readonly record struct Place(int Rank, double Mass, float Weight, int Tie);
