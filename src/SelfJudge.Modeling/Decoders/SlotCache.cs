using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Keys and values of the sequences that a GPU generates, in the type of the weights. All slots are equally long, because LibTorch's
/// attention reads only such a rectangle in place. That takes more memory than <see cref="KvCache"/>'s blocks where lengths differ.
/// </summary>
internal sealed class SlotCache(DecoderWeights weights) : IDisposable
{
    /// <summary>Per layer [slots, key heads and then value heads, capacity, head dim]; none before it has a size.</summary>
    public Tensor[] Layers { get; private set; } = [];

    public int Slots { get; private set; }

    /// <summary>Tokens that each slot has room for.</summary>
    public int Capacity { get; private set; }

    public Device Device => weights.Buffer.Flat.device;

    /// <summary>Gives it another size, and keeps what fits. It goes layer by layer, so that only one layer is ever there twice.</summary>
    public void Resize(int slots, int capacity)
    {
        var (config, old) = (weights.Config, Layers);
        Tensor Common(Tensor layer) => layer.narrow(0, 0, Math.Min(slots, Slots)).narrow(2, 0, Math.Min(capacity, Capacity));
        Layers = old.Length > 0 ? old : new Tensor[config.NumHiddenLayers];
        for (var i = 0; i < Layers.Length; i++)
        {
            using var scope = Ops.Scope();
            // Zeros: attention multiplies what is masked by 0, which must not meet a NaN.
            var layer = Ops.Empty(Device, weights.Type, slots, 2L * config.NumKeyValueHeads, capacity, config.HeadDim);
            Ops.Zero(layer);
            if (old.Length > 0)
            {
                Ops.CopyInto(Common(layer), Common(old[i]));
                old[i].Dispose();
            }
            Layers[i] = Ops.Keep(layer);
        }
        (Slots, Capacity) = (slots, capacity);
    }

    /// <summary>What puts a layer's keys and values of packed prompts into their slots. It lasts as long as the current scope.</summary>
    public Action<int, Tensor> Writer(PackedBatch batch, int[] slots)
    {
        var heads = weights.Config.Heads;
        var slotOfRow = Ops.FromArray([.. slots.SelectMany((slot, i) => Enumerable.Repeat(slot, batch.Offsets[i + 1] - batch.Offsets[i]))],
            Device);
        var positions = Ops.FromArray(batch.Positions, Device);
        return (layer, qkv) => Ops.PutAtRows(Layers[layer], slotOfRow, positions,
            qkv.view(qkv.size(0), -1, heads.HeadDim).narrow(1, heads.Heads, 2L * heads.KeyValueHeads));
    }

    /// <summary>Copies the first tokens of slots into others.</summary>
    public void Copy(IReadOnlyList<(int From, int To)> slots, int tokens)
    {
        if (slots.Count == 0)
            return;
        using var scope = Ops.Scope();
        Tensor from = Ops.FromArray([.. slots.Select(s => s.From)], Device), to = Ops.FromArray([.. slots.Select(s => s.To)], Device);
        foreach (var layer in Layers)
        {
            using var own = Ops.Scope();
            var used = layer.narrow(2, 0, tokens);
            Ops.PutRows(used, to, Ops.Rows(used, from));
        }
    }

    public void Dispose()
    {
        foreach (var layer in Layers)
            layer?.Dispose(); // null after a first size for which there was no memory
    }
}
