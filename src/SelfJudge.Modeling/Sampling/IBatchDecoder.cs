using SelfJudge.Modeling.Decoders;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>What computes for a <see cref="GenerationEngine"/>: it owns the key-value cache and draws the tokens.</summary>
internal interface IBatchDecoder : IDisposable
{
    /// <summary>Bytes of 32 tokens in its cache.</summary>
    long BlockBytes { get; }

    /// <summary>The number of allocated blocks.</summary>
    long Blocks { get; }

    /// <summary>It allocates ahead of its need, but not beyond this many blocks.</summary>
    long ExpectedBlocks { get; set; }

    /// <summary>What its samples take if all of them reach their limits.</summary>
    CacheNeed Need { get; }

    /// <summary>Gives the samples of each prompt their slots.</summary>
    void Seat(IReadOnlyList<ActiveSample[]> prompts);

    /// <summary>Fills a seated prompt's slot from a cache, and returns how many tokens the slot then has. At least two are left.</summary>
    int Recall(ActiveSample first) => 0;

    /// <summary>Reads seated prompts of one model, or on a CPU their next pieces, and returns the hidden states of the rows that are
    /// named, or of all.</summary>
    Tensor Prefill(IReadOnlyList<ActiveSample[]> prompts, PackedBatch batch, int[]? rows);

    /// <summary>Draws the first token of each sample from its prompt's row of logits.</summary>
    void DrawFirst(IReadOnlyList<ActiveSample[]> prompts, Tensor logits);

    /// <summary>Extends these samples, and others if that costs nothing, by one to <paramref name="most"/> tokens.</summary>
    /// <returns>By how many.</returns>
    int Extend(IReadOnlyList<ActiveSample> samples, int most);

    /// <summary>Frees a sample's slot.</summary>
    void Release(ActiveSample sample);
}

/// <summary>The blocks of a cache that samples take at their limits.</summary>
/// <param name="Slots">How many samples there are, if each takes as much as the longest; null if each takes what it needs.</param>
internal readonly record struct CacheNeed(long Blocks, int? Slots = null)
{
    private long Longest => Slots > 0 ? Blocks / Slots.Value : 0;

    /// <summary>With more samples of one prompt, whose blocks are as <see cref="KvCache.BlocksOf"/> gives them.</summary>
    public CacheNeed With((int Shared, int Own) blocks, int samples) => Slots is { } slots
        ? new((slots + samples) * Math.Max(Longest, blocks.Shared + blocks.Own), slots + samples)
        : new(Blocks + blocks.Shared + (long)samples * blocks.Own);

    /// <summary>How many such samples can be added within a limit; 0 or less if none.</summary>
    public long Room((int Shared, int Own) blocks, long limit) => Slots is { } slots
        ? limit / Math.Max(Longest, blocks.Shared + blocks.Own) - slots : (limit - Blocks - blocks.Shared) / blocks.Own;
}
