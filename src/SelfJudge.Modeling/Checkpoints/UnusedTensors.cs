using SelfJudge.Modeling.Decoders;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The tensors of a checkpoint that play no part in what its model makes of a text.</summary>
internal static class UnusedTensors
{
    /// <summary>Whether a tensor that is no parameter is one of them.</summary>
    public static bool Include(DecoderConfig config, string name) => AreImplied(config, name) || AreOwn(config, name);

    /// <summary>
    /// A model's tensors as they are written in place of those of its source. Those of a text part get the source's names, and the
    /// source's other tensors are kept beside them.
    /// </summary>
    public static List<TensorSource> Around(IEnumerable<TensorSource> own, CheckpointTensors source, DecoderConfig config) =>
        !config.IsTextPart ? [.. own]
        : [.. own.Select(t => t with { Name = source.StoredNameOf(t.Name) }), .. source.Sources(name => AreOwn(config, name))];

    // Older checkpoints hold the rotary frequencies, which follow from the configuration; tied ones may hold the embedding twice.
    private static bool AreImplied(DecoderConfig config, string name) =>
        name.EndsWith("rotary_emb.inv_freq", StringComparison.Ordinal) || config.TieWordEmbeddings && name == TensorNames.Head;

    // Towers; Qwen3.5's layer that drafts further tokens; and keys and values of Gemma 4's layers that use those of others.
    private static bool AreOwn(DecoderConfig config, string name) => config.IsTextPart && Multimodal.IsOfTower(name)
        || config.Recurrent?.Heads is not null && name.StartsWith("mtp.", StringComparison.Ordinal)
        || config.AttentionLayers.TakeLast(config.Sharing?.Layers ?? 0).Any(layer =>
            name.StartsWith(TensorNames.In(layer, "self_attn.k_"), StringComparison.Ordinal)
            || name.StartsWith(TensorNames.In(layer, "self_attn.v_"), StringComparison.Ordinal));
}
