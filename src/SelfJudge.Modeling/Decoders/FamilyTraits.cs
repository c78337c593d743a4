using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Decoders;

/// <summary>The activation function of a gated MLP.</summary>
public enum Activation
{
    Silu,

    /// <summary>The tanh approximation of GELU.</summary>
    GeluTanh,
}

/// <summary>The checkpoint names of a layer's norms, by position; null where there is no norm.</summary>
public sealed record LayerNorms(string? BeforeAttention, string? AfterAttention, string? BeforeMlp, string? AfterMlp)
{
    public static LayerNorms Before { get; } = new("input_layernorm", null, "post_attention_layernorm", null);

    public static LayerNorms After { get; } = new(null, "post_attention_layernorm", null, "post_feedforward_layernorm");

    public static LayerNorms Around { get; } = After with { BeforeAttention = "input_layernorm", BeforeMlp = "pre_feedforward_layernorm" };
}

/// <summary>How a family's attention differs from Llama's.</summary>
public enum AttentionKind
{
    Plain,

    /// <summary>The queries' projection also gives a gate on each head's output (Qiu et al. 2025).</summary>
    Gated,

    /// <summary>Values are normed, scores are not scaled, and the last layers may use the keys and values of earlier ones.</summary>
    SharedKeys,
}

/// <summary>A block that keeps a state of a fixed size instead of keys and values.</summary>
public enum RecurrenceKind
{
    None,

    /// <summary>A gated convolution over the last few tokens.</summary>
    ShortConvolution,

    /// <summary>Linear attention by the gated delta rule (Yang et al. 2025).</summary>
    GatedDeltaNet,
}

/// <summary>The checkpoint names of the modules that every family has.</summary>
public sealed record ModuleNames
{
    public static ModuleNames Usual { get; } = new();

    public string Output { get; init; } = "o_proj";
    public string QueryNorm { get; init; } = "q_norm";
    public string KeyNorm { get; init; } = "k_norm";
    public string MlpPath { get; init; } = "mlp";
    public MlpNames Mlp { get; init; } = MlpNames.Usual;
    public string FinalNorm { get; init; } = "norm";
}

/// <summary>The checkpoint names of a gated MLP's projections. Gate and up projections with the same name are stored fused.</summary>
public sealed record MlpNames(string Gate, string Up, string Down)
{
    public static MlpNames Usual { get; } = new("gate_proj", "up_proj", "down_proj");
}

/// <summary>How a family stores its mixtures of experts, and the defaults of their configuration keys.</summary>
/// <param name="Path">The path of the mixture within a layer.</param>
/// <param name="CountKey">The key that published configurations use for the number of experts.</param>
/// <param name="DefaultSize">
/// The default of <c>moe_intermediate_size</c>. Null for a family without that key: all its layers have experts of size
/// <c>intermediate_size</c> with normalized weights.
/// </param>
public sealed record ExpertStyle(string Path, MlpNames Names, string CountKey, int DefaultCount, int DefaultPerToken,
    int? DefaultSize = null);

/// <summary>The mixtures of experts of one model.</summary>
/// <param name="NormalizesWeights">Whether the weights of a token's experts add up to 1.</param>
/// <param name="DenseLayers">The layers that have a plain MLP instead.</param>
public sealed record ExpertsConfig(int Count, int PerToken, int IntermediateSize, bool NormalizesWeights, IReadOnlyList<int> DenseLayers);

/// <summary>The recurrent blocks of one model.</summary>
/// <param name="Layers">For each layer, whether a recurrent block replaces attention.</param>
/// <param name="Taps">How many tokens its convolution reads.</param>
/// <param name="Heads">The heads of a Gated DeltaNet; null for a plain convolution.</param>
public sealed record RecurrentConfig(IReadOnlyList<bool> Layers, int Taps, DeltaHeads? Heads);

/// <summary>The additional settings of a model with <see cref="AttentionKind.SharedKeys"/>.</summary>
/// <param name="GlobalHeadDim">The size of a head in layers without a window.</param>
/// <param name="GlobalKeyValueHeads">The number of key and value heads in layers without a window.</param>
/// <param name="GlobalKeysAreValues">Whether one projection gives both keys and values in layers without a window.</param>
/// <param name="Layers">The number of last layers that have no keys and values of their own.</param>
/// <param name="DoublesMlp">Whether those last layers have an MLP of twice the size.</param>
public sealed record KeySharing(int GlobalHeadDim, int GlobalKeyValueHeads, bool GlobalKeysAreValues, int Layers, bool DoublesMlp);

/// <summary>Keys of a configuration whose numbers scale or cap something, for <see cref="Architecture.Factors"/>.</summary>
public static class FactorKeys
{
    public const string Embedding = "embedding_multiplier", Residual = "residual_multiplier", Attention = "attention_multiplier",
        LogitDivisor = "logits_scaling", QueryScalar = "query_pre_attn_scalar", ScoreCap = "attn_logit_softcapping",
        LogitCap = "final_logit_softcapping", RotaryShare = "partial_rotary_factor", QueryGrowth = "llama_4_scaling_beta";
}
