using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>The activations that a forward pass keeps for its backward pass. The tensors belong to the dispose scope of the pass.</summary>
/// <param name="checkpointing">Keep only what enters each layer; the backward pass computes the rest again (Chen et al. 2016).</param>
public sealed class Tape(PackedBatch batch, bool checkpointing = false)
{
    public PackedBatch Batch { get; } = batch;
    internal bool Checkpointing { get; } = checkpointing;

    /// <summary>
    /// The lowest layer that is trained. Nothing is kept of those below it, and the lists begin here.
    /// </summary>
    internal int FirstLayer { get; init; }

    /// <summary>Per layer its activations; with checkpointing there are none.</summary>
    internal List<LayerTape> Layers { get; } = [];

    /// <summary>[T, D] per layer: the residual stream that enters it. Only with checkpointing.</summary>
    internal List<Tensor> Inputs { get; } = [];

    /// <summary>What its layers have read beside the residual stream.</summary>
    internal SideStreams? Side { get; set; }

    /// <summary>[T, D] The residual stream before the final norm.</summary>
    internal Tensor? Last { get; set; }
}

/// <summary>The activations of one layer that its gradient needs.</summary>
internal sealed class LayerTape
{
    /// <summary>For each block the residual stream [T, D] that enters it, and what it has kept.</summary>
    public List<(Tensor Input, BlockTape Kept)> Sublayers { get; } = [];

    /// <summary>[T, D] The residual stream that enters the layer.</summary>
    public Tensor Input => Sublayers[0].Input;

    /// <summary>All its other tensors.</summary>
    public IEnumerable<Tensor> Made => [.. Sublayers.Skip(1).Select(s => s.Input), .. Sublayers.SelectMany(s => s.Kept.Made)];

    public BlockTape Add(Tensor input, bool skipsResult)
    {
        Sublayers.Add((input, new BlockTape { SkipsResult = skipsResult }));
        return Sublayers[^1].Kept;
    }
}

/// <summary>The activations of one block, under names of its own.</summary>
internal sealed class BlockTape
{
    private readonly Dictionary<string, Tensor> _tensors = [];

    /// <summary>Whether only the activations are wanted, and nobody reads the block's result.</summary>
    public bool SkipsResult { get; init; }

    /// <summary>x·Aᵀ [T, rank] of each adapted projection.</summary>
    public Dictionary<LoraPart, Tensor> Down { get; } = [];

    /// <summary>The tapes of the blocks within it.</summary>
    public List<BlockTape> Parts { get; } = [];

    public IEnumerable<Tensor> Made => [.. _tensors.Values, .. Down.Values, .. Parts.SelectMany(part => part.Made)];

    public Tensor this[string name] => _tensors[name];

    public BlockTape Keep(string name, Tensor tensor)
    {
        _tensors.Add(name, tensor);
        return this;
    }

    public BlockTape AddPart()
    {
        Parts.Add(new BlockTape());
        return Parts[^1];
    }
}
