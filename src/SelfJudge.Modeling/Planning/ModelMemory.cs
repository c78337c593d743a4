using System.Runtime.CompilerServices;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;

namespace SelfJudge.Modeling.Planning;

/// <summary>
/// Bytes that a model of a given shape takes, by what <see cref="DecoderModel"/>, <see cref="Tape"/> and
/// <see cref="KvCache"/> keep. These are the figures of a CPU, where activations are float32. D is the hidden size, and L the number of
/// layers.
/// </summary>
public static class ModelMemory
{
    /// <summary>Bytes of a float32.</summary>
    public const int FloatBytes = 4;

    /// <summary>Elements of all base weights.</summary>
    public static long Parameters(DecoderConfig config) => ParameterLayout.Of(config).Size;

    /// <summary>Elements of an adapter's matrices: rank · (inputs + outputs) of every adapted projection.</summary>
    public static long Parameters(DecoderConfig config, LoraConfig lora) => ParameterLayout.Of(config, lora.For(config)).Size;

    /// <summary>Floats that the largest layer leaves on the tape per token, with the adapter's rank for every adapted projection.</summary>
    public static long TapeFloats(DecoderConfig config, LoraConfig? lora) => LayerFloats(config, lora, block => block.KeptFloats);

    /// <summary>Bytes at the peak of one forward and backward pass over <paramref name="tokens"/> packed tokens.</summary>
    /// <param name="checkpointing">Only the input of each layer is kept, D per token; one layer at a time is computed anew.</param>
    public static long Training(DecoderConfig config, LoraConfig? lora, long tokens, bool checkpointing) =>
        FloatBytes * tokens * TrainingFloats(config, lora, checkpointing) + Logits(config, tokens);

    /// <summary>Activations per token at that peak.</summary>
    internal static long TrainingFloats(DecoderConfig config, LoraConfig? lora, bool checkpointing)
    {
        long hidden = config.HiddenSize;
        var layers = TapedLayers(config, lora);
        var kept = checkpointing ? (layers - 1) * hidden + TapeFloats(config, lora) : layers * TapeFloats(config, lora);
        // The last layer's output, its norm, and the gradients of both; then what the gradient of one layer takes, in its largest block.
        var passing = 4 * hidden + hidden + Layer.All(config).SelectMany(layer => layer.Blocks).Max(block => block.BackwardFloats);
        return kept + passing + 2 * SideStreams.Floats(config);
    }

    /// <summary>The layers that a backward pass goes through.</summary>
    internal static int TapedLayers(DecoderConfig config, LoraConfig? lora) =>
        config.NumHiddenLayers - (lora?.For(config).LayersBelow(config) ?? 0);

    /// <summary>Peak bytes of a forward pass without a tape: one layer's input, activations and output.</summary>
    public static long Forward(DecoderConfig config, LoraConfig? lora, long tokens) =>
        FloatBytes * tokens * ForwardFloats(config, lora) + Logits(config, tokens);

    /// <summary>Activations per token at that peak.</summary>
    internal static long ForwardFloats(DecoderConfig config, LoraConfig? lora) =>
        2L * config.HiddenSize + SideStreams.Floats(config) + LayerFloats(config, lora, block => block.ForwardFloats);

    /// <summary>Bytes of keys and values, as <see cref="KvCache.BytesOf"/> counts them.</summary>
    public static long KeyValueCache(DecoderConfig config, long slots, long capacity) => KvCache.BytesOf(config, slots, capacity);

    /// <summary>Bytes of a <see cref="PrefixCache"/> of at most <paramref name="maxBytes"/> after reading the given tokens.</summary>
    public static long PrefixCache(DecoderConfig config, long tokens, long maxBytes) =>
        config.Recurrent is not null ? 0 : Math.Min(tokens, maxBytes / KeyValueCache(config, 1, 1)) * KeyValueCache(config, 1, 1);

    /// <summary>Bytes of the packed matrix copies that a CPU generates with: the adapter's, the layers' and the head's. The last two are
    /// bfloat16 if <paramref name="isNarrow"/>. Quantized matrices need no copy. This is an upper bound: float32 weights that fit bfloat16
    /// take half.</summary>
    public static long Packed(DecoderConfig config, LoraConfig? lora, bool isNarrow, QuantizedSize? quantized = null)
    {
        long Frozen(string name, int inputs, int outputs) =>
            quantized?.Names.Contains(name) == true ? 0 : PackedMatrix.BytesOf(inputs, outputs, isNarrow);
        long Adapted(int i, Projection p)
        {
            var rank = lora!.RankOf(i, p);
            return PackedMatrix.BytesOf(p.Inputs, rank) + PackedMatrix.BytesOf(rank, p.Outputs);
        }
        lora = lora?.For(config);
        return Frozen(config.TieWordEmbeddings ? TensorNames.Embedding : TensorNames.Head, config.HiddenSize, config.VocabSize)
            + Layer.All(config).SelectMany(layer => layer.Linears)
            .Sum(linear => Frozen(linear.MatrixNames[0], linear.Inputs, linear.Outputs) + Targets(linear, lora).Sum(p =>
                Adapted(linear.Layer, p)));
    }

    /// <summary>Bytes of keys, values and recurrent states that the samples of one prompt take when all reach their limit.</summary>
    public static long Samples(DecoderConfig config, int prompt, int samples, int newTokens)
    {
        var (shared, own) = KvCache.BlocksOf(config, prompt, newTokens);
        return KeyValueCache(config, shared + (long)samples * own, CachedLayer.BlockTokens);
    }

    // What the largest layer has per token on its way to its output, its input included.
    private static long LayerFloats(DecoderConfig config, LoraConfig? lora, Func<Block, long> floatsOf)
    {
        lora = lora?.For(config);
        return Layer.All(config).Max(layer => layer.StreamFloats + layer.Blocks.Sum(floatsOf)
            + layer.Linears.Sum(linear => Targets(linear, lora).Sum(p => (long)lora!.RankOf(linear.Layer, p))));
    }

    private static IEnumerable<Projection> Targets(Linear linear, LoraConfig? lora) =>
        lora is null || !linear.IsAdaptable ? [] : linear.Parts.Where(p => lora.Targets(linear.Layer, p));

    // A block of logits, the hidden states that it is of, and their gradient. The slope of a cap takes three more blocks.
    private static long Logits(DecoderConfig config, long tokens) =>
        FloatBytes * Math.Min(tokens, Math.Max(1, TokenLogProbs.BlockElements / config.VocabSize))
            * ((config.LogitCap is null ? 1L : 4L) * config.VocabSize + 2L * config.HiddenSize);

    [Obsolete("Kept for compiled programs. Use the overload with quantized."), OverloadResolutionPriority(-1)]
    public static long Packed(DecoderConfig config, LoraConfig? lora, bool isNarrow) => Packed(config, lora, isNarrow, quantized: null);
}
