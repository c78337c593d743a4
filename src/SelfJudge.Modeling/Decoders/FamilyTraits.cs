namespace SelfJudge.Modeling.Decoders;

/// <summary>What gates a gated MLP.</summary>
public enum Activation
{
    Silu,

    /// <summary>GELU in its approximation by tanh.</summary>
    GeluTanh,
}

/// <summary>Where a layer has its norms, by their names in a checkpoint; null where it has none.</summary>
public sealed record LayerNorms(string? BeforeAttention, string? AfterAttention, string? BeforeMlp, string? AfterMlp)
{
    public static LayerNorms Before { get; } = new("input_layernorm", null, "post_attention_layernorm", null);

    public static LayerNorms After { get; } = new(null, "post_attention_layernorm", null, "post_feedforward_layernorm");

    public static LayerNorms Around { get; } = After with { BeforeAttention = "input_layernorm", BeforeMlp = "pre_feedforward_layernorm" };
}

/// <summary>What checkpoints call the projections of a gated MLP.</summary>
public sealed record MlpNames(string Gate, string Up, string Down)
{
    public static MlpNames Usual { get; } = new("gate_proj", "up_proj", "down_proj");
}

/// <summary>How a family writes its mixtures of experts, and what it means where a key is left out.</summary>
/// <param name="Path">Of the mixture within a layer.</param>
/// <param name="CountKey">The key that published configurations use for the number of experts.</param>
/// <param name="DefaultSize">
/// <c>moe_intermediate_size</c> where it is left out. Null for a family without that key, all of whose layers have experts of
/// <c>intermediate_size</c> with normalized weights.
/// </param>
public sealed record ExpertStyle(string Path, MlpNames Names, string CountKey, int DefaultCount, int DefaultPerToken,
    int? DefaultSize = null);

/// <summary>The mixtures of experts of one model.</summary>
/// <param name="NormalizesWeights">Whether the weights of a token's experts add up to 1.</param>
/// <param name="DenseLayers">The layers that have a plain MLP instead.</param>
public sealed record ExpertsConfig(int Count, int PerToken, int IntermediateSize, bool NormalizesWeights, IReadOnlyList<int> DenseLayers);

/// <summary>Keys of a configuration whose numbers scale or cap something, for <see cref="Architecture.Factors"/>.</summary>
public static class FactorKeys
{
    public const string Embedding = "embedding_multiplier", Residual = "residual_multiplier", Attention = "attention_multiplier",
        LogitDivisor = "logits_scaling", QueryScalar = "query_pre_attn_scalar", ScoreCap = "attn_logit_softcapping",
        LogitCap = "final_logit_softcapping", RotaryShare = "partial_rotary_factor";
}
