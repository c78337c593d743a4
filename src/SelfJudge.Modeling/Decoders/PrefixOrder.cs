namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Sequences sorted by their tokens, so that those with a common prefix are adjacent: a prefix that two sequences share is shared by all
/// sequences between them.
/// </summary>
public sealed class PrefixOrder
{
    public PrefixOrder(IReadOnlyList<ReadOnlyMemory<int>> sequences)
    {
        Items = [.. Enumerable.Range(0, sequences.Count)];
        Array.Sort(Items, (a, b) => Compare(sequences[a].Span, sequences[b].Span) is var order and not 0 ? order : a.CompareTo(b));
        Lengths = Array.ConvertAll(Items, i => sequences[i].Length);
        Shared = new int[Items.Length];
        for (var k = 1; k < Items.Length; k++)
            Shared[k] = sequences[Items[k]].Span.CommonPrefixLength(sequences[Items[k - 1]].Span);
        Held = new int[Items.Length];
    }

    private PrefixOrder(PrefixOrder order, int[] held) => (Items, Lengths, Shared, Held) = (order.Items, order.Lengths, order.Shared, held);

    public int Count => Items.Length;

    /// <summary>The input index of each sequence, in sorted order. Identical sequences keep their input order.</summary>
    public int[] Items { get; }

    /// <summary>The length of each sequence in tokens, in sorted order.</summary>
    public int[] Lengths { get; }

    /// <summary>For each sequence, the number of leading tokens that it shares with the previous one.</summary>
    public int[] Shared { get; }

    /// <summary>For each sequence, the number of leading tokens that come from a cache.</summary>
    public int[] Held { get; }

    /// <summary>The same order, with each sequence's number of cached tokens filled in.</summary>
    public PrefixOrder With(IReadOnlyList<CachedPrefix> prefixes) => new(this, Array.ConvertAll(Items, i => prefixes[i].Held));

    /// <summary>The number of tokens to compute for the sequence at a sorted index, either alone or after the previous sequence.</summary>
    public int Computed(int place, bool alone) => Lengths[place] - (alone ? Held[place] : Math.Max(Held[place], Shared[place]));

    private static int Compare(ReadOnlySpan<int> a, ReadOnlySpan<int> b)
    {
        var common = a.CommonPrefixLength(b);
        return common < a.Length && common < b.Length ? a[common].CompareTo(b[common]) : a.Length.CompareTo(b.Length);
    }
}
