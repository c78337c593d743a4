using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Learning;

namespace SelfJudge.Modeling.Planning;

/// <summary>What a GPU takes otherwise than <see cref="ModelMemory"/> counts for a CPU.</summary>
internal sealed class GpuMemory(StageLoad load)
{
    // An estimate of CUDA's context and of its libraries' working memory.
    private const long ContextBytes = 700_000_000;

    // The most logits that decoding.torchscript sorts at once.
    private const long SortedLogits = 1 << 24;

    private DecoderConfig Config => load.Config;

    // Activations have the type of the weights.
    private int ElementBytes => load.Lora is null ? load.WorkingBytes : load.FrozenBytes;

    // The padded copies that attention reads and writes, per token and layer.
    private long Padded => Config.GlobalHeads.RowWidth + Config.GlobalHeads.QueryWidth;

    /// <summary>An estimate of what is taken beside the tensors. The allocator keeps memory of those that come and go.</summary>
    public static long Reserve(long passingBytes) => ContextBytes + passingBytes / 4;

    /// <summary>As <see cref="ModelMemory.Training"/>.</summary>
    public long Training(long tokens)
    {
        var floats = ModelMemory.TrainingFloats(Config, load.Lora, load.GradientCheckpointing)
            + Padded * (load.GradientCheckpointing ? 1 : ModelMemory.TapedLayers(Config, load.Lora))
            + Config.IntermediateSize;
        // Hidden states and their gradient are float32 too. A block of logits has its log-softmax beside it, and a rounded copy.
        var logits = Math.Min(tokens * Config.VocabSize, TokenLogProbs.GpuBlockElements);
        return tokens * (ElementBytes * floats + 2L * ModelMemory.FloatBytes * Config.HiddenSize)
            + logits * (ModelMemory.FloatBytes * (Config.LogitCap is null ? 2 : 5) + 2);
    }

    /// <summary>As <see cref="ModelMemory.Forward"/>.</summary>
    public long Forward(long tokens) => ElementBytes * tokens * (ModelMemory.ForwardFloats(Config, load.Lora) + Padded);

    /// <summary>Bytes of a step's draws: logits and their log-softmax; sorted with their ids, weighed, and summed as doubles.</summary>
    public long Draws(int sequences) =>
        8L * sequences * Config.VocabSize + (4 + 8 + 4 + 2 * 8) * Math.Min((long)sequences * Config.VocabSize, SortedLogits);

    /// <summary>Bytes of the <see cref="SlotCache"/> for these prompts; null for a model that decodes with blocks.</summary>
    public long? Cache(IReadOnlyList<int> prompts)
    {
        if (!Layer.HaveScripts(Config))
            return null;
        var (shared, own) = KvCache.BlocksOf(Config, prompts.Max(), load.MaxNewTokens);
        return KvCache.BytesOf(Config, (long)prompts.Count * load.Samples, (long)(shared + own) * CachedLayer.BlockTokens)
            / ModelMemory.FloatBytes * ElementBytes;
    }
}
