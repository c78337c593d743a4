using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Decoders;

/// <summary>Token sequences laid end to end without padding.</summary>
public sealed class PackedBatch
{
    private PackedBatch(int[] tokens, int[] positions, int[] offsets, int[]? shared = null, PackedPrefixes? prefixes = null)
    {
        Tokens = tokens;
        Positions = positions;
        Offsets = offsets;
        Shared = shared;
        Prefixes = prefixes;
    }

    /// <summary>[T]</summary>
    public int[] Tokens { get; }

    /// <summary>[T] The position of each token in its sequence.</summary>
    public int[] Positions { get; }

    /// <summary>[sequences + 1] Where each sequence begins; the last entry is T.</summary>
    public int[] Offsets { get; }

    /// <summary>[sequences] The number of leading tokens that each sequence shares with the previous one, which are not packed again; null
    /// if all sequences are packed in full.</summary>
    public int[]? Shared { get; }

    /// <summary>The tokens that the batch reads from and writes to a prefix cache; null without a cache.</summary>
    public PackedPrefixes? Prefixes { get; }

    public int Sequences => Offsets.Length - 1;

    /// <summary>The rows of each sequence in order, with those that it shares.</summary>
    internal Chain[] Chains => field ??= Chain.All(Offsets, Shared);

    /// <summary>Packs whole sequences, or the continuations of sequences of which <paramref name="held"/>[i] tokens are already
    /// cached.</summary>
    public static PackedBatch Of(IReadOnlyList<ReadOnlyMemory<int>> sequences, IReadOnlyList<int>? held = null)
    {
        var offsets = new int[sequences.Count + 1];
        for (var i = 0; i < sequences.Count; i++)
            offsets[i + 1] = checked(offsets[i] + sequences[i].Length);
        var tokens = new int[offsets[^1]];
        var positions = new int[offsets[^1]];
        for (var i = 0; i < sequences.Count; i++)
        {
            sequences[i].CopyTo(tokens.AsMemory(offsets[i]));
            for (var t = offsets[i]; t < offsets[i + 1]; t++)
                positions[t] = t - offsets[i] + (held?[i] ?? 0);
        }
        return new PackedBatch(tokens, positions, offsets);
    }

    /// <summary>
    /// Packs sequences without their shared prefixes. Sequence i consists of the first <paramref name="shared"/>[i] tokens of sequence i −
    /// 1, then any further cached tokens, then <paramref name="parts"/>[i].
    /// </summary>
    public static PackedBatch Sharing(IReadOnlyList<ReadOnlyMemory<int>> parts, int[] shared, PackedPrefixes? prefixes = null)
    {
        var batch = Of(parts, prefixes is null ? shared : [.. shared.Select((n, i) => n + prefixes.Offsets[i + 1] - prefixes.Offsets[i])]);
        return new PackedBatch(batch.Tokens, batch.Positions, batch.Offsets, shared, prefixes);
    }

    /// <summary>Packs whole sequences, and gives the packed row of each of their tokens.</summary>
    /// <param name="sharesPrefixes">Whether tokens that several sequences begin with are packed once.</param>
    public static (PackedBatch Batch, int[][] Rows) WithRows(IReadOnlyList<ReadOnlyMemory<int>> sequences, bool sharesPrefixes)
    {
        if (!sharesPrefixes)
        {
            var whole = Of(sequences);
            return (whole, [.. sequences.Select((s, i) => Enumerable.Range(whole.Offsets[i], s.Length).ToArray())]);
        }
        var order = new PrefixOrder(sequences);
        int[] shared = [.. order.Shared.Zip(order.Lengths, (common, length) => Math.Min(common, length - 1))], path = [];
        var batch = Sharing([.. order.Items.Select((item, k) => sequences[item][shared[k]..])], shared);
        var rows = new int[sequences.Count][];
        foreach (var (k, item) in order.Items.Index())
            rows[item] = path = [.. path.AsSpan(0, shared[k]), .. Enumerable.Range(batch.Offsets[k], order.Lengths[k] - shared[k])];
        return (batch, rows);
    }

    /// <summary>One more token of each of several sequences, of which <paramref name="held"/>[i] tokens are cached.</summary>
    public static PackedBatch Next(int[] tokens, int[] held)
    {
        var offsets = new int[tokens.Length + 1];
        for (var i = 0; i < offsets.Length; i++)
            offsets[i] = i;
        return new PackedBatch(tokens, held, offsets);
    }
}
