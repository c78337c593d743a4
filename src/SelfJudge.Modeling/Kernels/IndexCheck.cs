using System.Numerics.Tensors;
using Tensor = TorchSharp.torch.Tensor;

namespace SelfJudge.Modeling.Kernels;

/// <summary>
/// Checks indices before kernels use them, because native memory has no bounds checks. The cost is negligible compared with computing the
/// batch.
/// </summary>
public static class IndexCheck
{
    /// <summary>The first index that is not in [0, <paramref name="count"/>), or null.</summary>
    public static int? FirstOutside(ReadOnlySpan<int> indices, long count)
    {
        if (indices.IsEmpty || TensorPrimitives.Min(indices) >= 0 && TensorPrimitives.Max(indices) < count)
            return null;
        foreach (var index in indices)
            if (index < 0 || index >= count)
                return index;
        return null;
    }

    /// <summary>Checks that every index refers to one of <paramref name="count"/> rows.</summary>
    /// <exception cref="ArgumentException">An index is out of range.</exception>
    public static void Rows(ReadOnlySpan<int> indices, long count, string what)
    {
        if (FirstOutside(indices, count) is { } outside)
            throw new ArgumentException($"{what} {outside} is not among the {count} that there are");
    }

    /// <summary>Checks that two counts are equal.</summary>
    /// <exception cref="ArgumentException">The counts differ.</exception>
    public static void Same(long count, long expected, string what)
    {
        if (count != expected)
            throw new ArgumentException($"{what}: {count}, where {expected} are needed");
    }

    /// <summary>Checks the inputs of head norms: the row width matches the heads, and each weight has one head's size.</summary>
    /// <exception cref="ArgumentException">A size is wrong.</exception>
    public static void HeadNorms(Tensor qkv, HeadLayout heads, params ReadOnlySpan<Tensor?> weights)
    {
        Same(qkv.size(1), heads.RowWidth, "columns of queries, keys and values");
        foreach (var weight in weights)
            Same(weight?.NumberOfElements ?? heads.HeadDim, heads.HeadDim, "elements of the norm of heads");
    }

    /// <summary>Checks the inputs of <see cref="IKernels.Rotate"/>: every row has a position within the table.</summary>
    /// <exception cref="ArgumentException">A size is wrong, or a position is out of range.</exception>
    public static void Rotation(Tensor qkv, HeadLayout heads, int[] positions, RotaryTable table)
    {
        Same(qkv.size(1), heads.RowWidth, "columns of queries, keys and values");
        Same(Math.Max(2L * table.Half, heads.HeadDim), heads.HeadDim, "elements that the rotary table turns");
        Same(positions.Length, qkv.size(0), "positions");
        Rows(positions, table.Positions, "position");
    }

    /// <summary>
    /// Checks the inputs of attention over packed rows: the offsets divide the rows into sequences, cached and requested rows exist, and
    /// each sequence's working memory is small enough to address.
    /// </summary>
    /// <exception cref="ArgumentException">A check fails.</exception>
    public static void Attention(Tensor qkv, HeadLayout heads, int[] offsets, int[]? shared = null, HeldRows? held = null,
        int[]? rows = null)
    {
        Same(qkv.size(1), heads.RowWidth, "columns of queries, keys and values");
        if (heads.Window < 1)
            throw new ArgumentException($"a token attends to a window of {heads.Window} tokens");
        if (offsets.Length == 0 || offsets[0] != 0 || offsets[^1] != qkv.size(0))
            throw new ArgumentException($"the sequences do not end where the {qkv.size(0)} rows do");
        for (var i = 1; i < offsets.Length; i++)
            Length(offsets[i] - offsets[i - 1], heads);
        if (held is not null)
            Held(heads, offsets, held);
        if (shared is not null || held is not null)
            Beginnings(heads, offsets, shared ?? new int[offsets.Length - 1], held);
        if (rows is not null)
            Rows(rows, qkv.size(0), "row");
    }

    /// <summary>Checks the inputs of cached attention, including that the blocks exist and have room for the new rows.</summary>
    /// <exception cref="ArgumentException">A check fails.</exception>
    public static void CachedAttention(Tensor qkv, HeadLayout heads, int[] offsets, int[][] blocks, int[] lengths, CachedLayer cache)
    {
        Attention(qkv, heads, offsets);
        var count = cache.Keys.size(0);
        Same(blocks.Length, offsets.Length - 1, "lists of blocks");
        Same(lengths.Length, offsets.Length - 1, "lengths of sequences");
        Same(cache.Keys.NumberOfElements, count * heads.KeyValueWidth * CachedLayer.BlockTokens, "elements of the cache's keys");
        Same(cache.Values.NumberOfElements, cache.Keys.NumberOfElements, "elements of the cache's values");
        for (var i = 0; i < blocks.Length; i++)
        {
            Rows(blocks[i], count, "block");
            var (room, added) = ((long)blocks[i].Length * CachedLayer.BlockTokens, offsets[i + 1] - offsets[i]);
            if (lengths[i] < 0 || (long)lengths[i] + added > room)
                throw new ArgumentException($"sequence {i} has room for {room} tokens; it holds {lengths[i]}, and {added} are to be added");
            Length(lengths[i] + added, heads);
        }
    }

    /// <summary>Checks that the source and target blocks of a copy exist.</summary>
    /// <exception cref="ArgumentException">A size is wrong, or a block is out of range.</exception>
    public static void CopiedBlock(CachedLayer cache, int source, int[] targets)
    {
        Same(cache.Values.NumberOfElements, cache.Keys.NumberOfElements, "elements of the cache's values");
        Rows([source, .. targets], cache.Keys.size(0), "block");
    }

    /// <summary>Checks a copy of keys and values: every row exists and has a place in the target.</summary>
    /// <exception cref="ArgumentException">A size is wrong, or a row or place is out of range.</exception>
    public static void CopiedKeysValues(Tensor qkv, HeadLayout heads, int[] rows, Tensor target, int[] places)
    {
        Same(qkv.size(1), heads.RowWidth, "columns of queries, keys and values");
        Same(target.size(1), 2L * heads.KeyValueWidth, "columns of held keys and values");
        Same(places.Length, rows.Length, "places");
        Rows(rows, qkv.size(0), "row");
        Rows(places, target.size(0), "place");
    }

    /// <summary>Checks that every row of logits has a target within the vocabulary.</summary>
    /// <exception cref="ArgumentException">The number of targets is wrong, or a target is out of range.</exception>
    public static void Targets(Tensor logits, int[] targets)
    {
        Same(targets.Length, logits.size(0), "targets");
        Rows(targets, logits.size(1), "target token");
    }

    /// <summary>Checks that each pair of a row and a token refers to an element of the logits.</summary>
    /// <exception cref="ArgumentException">The counts differ, or a row or token is out of range.</exception>
    public static void Elements(Tensor logits, int[] rows, int[] tokens)
    {
        Same(tokens.Length, rows.Length, "tokens");
        Rows(rows, logits.size(0), "row");
        Rows(tokens, logits.size(1), "token");
    }

    /// <summary>Checks the inputs of an optimizer update: the buffers have equal lengths and contain the decay ranges.</summary>
    /// <exception cref="ArgumentException">The lengths differ, or a range is out of bounds.</exception>
    public static void Update(Tensor weights, Tensor gradient, Tensor mean, Tensor variance, AdamWStep step)
    {
        Same(gradient.NumberOfElements, weights.NumberOfElements, "elements of the gradient");
        Same(mean.NumberOfElements, weights.NumberOfElements, "elements of the first moment");
        Same(variance.NumberOfElements, weights.NumberOfElements, "elements of the second moment");
        foreach (var (start, length) in step.DecayRanges)
            if (start < 0 || length < 0 || length > weights.NumberOfElements - start)
                throw new ArgumentException($"{length} weights from {start} on are to decay, and there are {weights.NumberOfElements}");
    }

    // Every sequence has its stretch of the held rows.
    private static void Held(HeadLayout heads, int[] offsets, HeldRows held)
    {
        Same(held.KeysValues.size(1), 2L * heads.KeyValueWidth, "columns of held keys and values");
        Same(held.Offsets.Length, offsets.Length, "offsets of held rows");
        if (held.Offsets[0] != 0 || held.Offsets[^1] != held.Rows.Length)
            throw new ArgumentException($"the sequences do not divide the {held.Rows.Length} held rows");
        for (var i = 0; i + 1 < offsets.Length; i++)
            Length(held.Count(i), heads);
        Rows(held.Rows, held.KeysValues.size(0), "held row");
    }

    // Of each sequence the one before it has at least the tokens that it shares.
    private static void Beginnings(HeadLayout heads, int[] offsets, int[] shared, HeldRows? held)
    {
        Same(shared.Length, offsets.Length - 1, "counts of shared tokens");
        for (int i = 0, before = 0; i < shared.Length; i++)
        {
            if (shared[i] < 0 || shared[i] > before)
                throw new ArgumentException($"sequence {i} would share {shared[i]} tokens with the one before it, which has {before}");
            before = checked(shared[i] + (held?.Count(i) ?? 0) + offsets[i + 1] - offsets[i]);
            Length(before, heads);
        }
    }

    // Offsets into the working memory of one sequence are 32 bits wide.
    private static void Length(int tokens, HeadLayout heads)
    {
        if (tokens < 0)
            throw new ArgumentException($"a sequence would have {tokens} tokens");
        if ((tokens + 64L) * (heads.HeadDim + 64L) > int.MaxValue)
            throw new ArgumentException($"a sequence of {tokens} tokens is too long for heads of {heads.HeadDim} elements");
    }
}
