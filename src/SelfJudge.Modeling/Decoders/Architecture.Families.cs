namespace SelfJudge.Modeling.Decoders;

// A family of known blocks is added here, and nowhere else.
public sealed partial record Architecture
{
    /// <summary>Llama 1, 2 and 3 (Touvron et al. 2023).</summary>
    public static Architecture Llama { get; } = new()
    {
        ModelType = "llama",
        ClassName = "Llama",
        KindredClasses = ["Mistral"],
        QkvBias = Presence.ByKey,
        OutputBias = Presence.ByKey,
        DefaultPositions = 2048,
    };

    /// <summary>A Llama whose tokens attend within a sliding window (Jiang et al. 2023).</summary>
    public static Architecture Mistral { get; } = new()
    {
        ModelType = "mistral",
        ClassName = "Mistral",
        KindredClasses = ["Llama"],
        Window = WindowKeys.Always,
        DefaultPositions = 131_072,
        DefaultWindow = 4096,
        DefaultKeyValueHeads = 8,
    };

    /// <summary>Qwen 1.5, 2 and 2.5: queries, keys and values have biases (Yang et al. 2024).</summary>
    public static Architecture Qwen2 { get; } = new()
    {
        ModelType = "qwen2",
        ClassName = "Qwen2",
        QkvBias = Presence.Always,
        Window = WindowKeys.Switched,
        DefaultPositions = 32_768,
        DefaultWindow = 4096,
        DefaultKeyValueHeads = 32,
    };

    /// <summary>Qwen 3: normalized queries and keys instead of biases, and an independent head size (Yang et al. 2025).</summary>
    public static Architecture Qwen3 { get; } = new()
    {
        ModelType = "qwen3",
        ClassName = "Qwen3",
        QkvBias = Presence.ByKey,
        OutputBias = Presence.ByKey,
        NormsQueriesAndKeys = true,
        Window = WindowKeys.Switched,
        DefaultPositions = 32_768,
        DefaultWindow = 4096,
        DefaultKeyValueHeads = 32,
        DefaultHeadDim = 128,
    };

    /// <summary>Qwen 3 with mixtures of experts in some or all layers.</summary>
    public static Architecture Qwen3Moe { get; } = Qwen3 with
    {
        ModelType = "qwen3_moe",
        ClassName = "Qwen3Moe",
        Window = WindowKeys.None,
        DefaultKeyValueHeads = 4,
        DefaultHeadDim = null,
        Experts = new("mlp", MlpNames.Usual, "num_experts", DefaultCount: 128, DefaultPerToken: 8, DefaultSize: 768),
        Unsupported = ["use_sliding_window"],
    };

    /// <summary>A Mistral with a mixture of experts in every layer.</summary>
    public static Architecture Mixtral { get; } = Mistral with
    {
        ModelType = "mixtral",
        ClassName = "Mixtral",
        KindredClasses = [],
        DefaultWindow = null,
        DefaultEps = 1e-5f,
        DefaultRopeTheta = 1e6,
        Experts = new("block_sparse_moe", new("w1", "w3", "w2"), "num_local_experts", DefaultCount: 8, DefaultPerToken: 2),
        Unsupported = ["layer_types"],
    };

    /// <summary>Gemma 2: norms around every block, a window in every second layer, and capped scores and logits.</summary>
    public static Architecture Gemma2 { get; } = new()
    {
        ModelType = "gemma2",
        ClassName = "Gemma2",
        QkvBias = Presence.ByKey,
        OutputBias = Presence.ByKey,
        Norms = LayerNorms.Around,
        NormsAddOne = true,
        ScalesEmbeddings = true,
        Activation = Activation.GeluTanh,
        Window = WindowKeys.Patterned,
        DefaultWindowPattern = 2,
        DefaultPositions = 8192,
        DefaultWindow = 4096,
        DefaultKeyValueHeads = 4,
        DefaultHeadDim = 256,
        IsTiedByDefault = true,
        Factors = new Dictionary<string, double?>
        {
            [FactorKeys.QueryScalar] = 256,
            [FactorKeys.ScoreCap] = 50,
            [FactorKeys.LogitCap] = 30,
        },
    };

    /// <summary>Gemma 3 without vision: queries and keys are normed, and layers with a window rotate faster.</summary>
    public static Architecture Gemma3 { get; } = Gemma2 with
    {
        ModelType = "gemma3_text",
        ClassName = "Gemma3",
        KindredClasses = ["Gemma3Text"],
        NormsQueriesAndKeys = true,
        DefaultWindowPattern = 6,
        DefaultPositions = 131_072,
        DefaultRopeTheta = 1e6,
        DefaultLocalRopeTheta = 10_000,
        Factors = new Dictionary<string, double?> { [FactorKeys.QueryScalar] = 256, [FactorKeys.LogitCap] = null },
    };

    /// <summary>Phi-3 and Phi-4: fused projections, and rotation of a part of each head.</summary>
    public static Architecture Phi3 { get; } = new()
    {
        ModelType = "phi3",
        ClassName = "Phi3",
        FusesProjections = true,
        Names = new() { Mlp = new("gate_up_proj", "gate_up_proj", "down_proj") },
        HasLongRope = true,
        Window = WindowKeys.Always,
        DefaultPositions = 4096,
        DefaultEps = 1e-5f,
        Factors = new Dictionary<string, double?> { [FactorKeys.RotaryShare] = 1 },
        Unsupported = ["layer_types"],
    };

    /// <summary>OLMo 2: norms after the blocks, and over all queries and all keys.</summary>
    public static Architecture Olmo2 { get; } = Llama with
    {
        ModelType = "olmo2",
        ClassName = "Olmo2",
        KindredClasses = [],
        Norms = LayerNorms.After,
        NormsQueriesAndKeys = true,
        NormsAllHeadsTogether = true,
        DefaultEps = 1e-5f,
    };

    /// <summary>SmolLM 3: a Llama without rotary embeddings in every fourth layer.</summary>
    public static Architecture SmolLm3 { get; } = Llama with
    {
        ModelType = "smollm3",
        ClassName = "SmolLM3",
        KindredClasses = [],
        DefaultPositions = 32_768,
        DefaultKeyValueHeads = 4,
        DefaultRopeTheta = 2e6,
        DefaultNoRopeInterval = 4,
        IsTiedByDefault = true,
        Unsupported = ["use_sliding_window"],
    };

    /// <summary>Granite 3: a Llama with factors on embeddings, blocks, scores and logits.</summary>
    public static Architecture Granite { get; } = Llama with
    {
        ModelType = "granite",
        ClassName = "Granite",
        KindredClasses = [],
        Factors = new[] { FactorKeys.Embedding, FactorKeys.Residual, FactorKeys.Attention, FactorKeys.LogitDivisor }
            .ToDictionary(key => key, _ => (double?)1),
    };

    /// <summary>Granite 4 without Mamba layers and experts: a Granite 3 with a fused MLP under other names.</summary>
    public static Architecture Granite4 { get; } = Granite with
    {
        ModelType = "granitemoehybrid",
        ClassName = "GraniteMoeHybrid",
        Names = new() { MlpPath = "shared_mlp", Mlp = new("input_linear", "input_linear", "output_linear") },
    };

    /// <summary>OLMo 3: an OLMo 2 with a window in three layers of four. Only the others have their rotation scaled.</summary>
    public static Architecture Olmo3 { get; } = Olmo2 with
    {
        ModelType = "olmo3",
        ClassName = "Olmo3",
        Window = WindowKeys.Patterned,
        DefaultWindowPattern = 4,
        DefaultWindow = 4096,
        DefaultRopeTheta = 5e5,
        DefaultLocalRopeTheta = 5e5,
    };

    /// <summary>Ministral 3: a Mistral with YaRN, whose queries are scaled up beyond the original context length.</summary>
    public static Architecture Ministral3 { get; } = Mistral with
    {
        ModelType = "ministral3",
        ClassName = "Ministral3",
        KindredClasses = [],
        DefaultPositions = 262_144,
        DefaultWindow = null,
        DefaultHeadDim = 128,
        DefaultEps = 1e-5f,
        Factors = new Dictionary<string, double?> { [FactorKeys.QueryGrowth] = null },
        Unsupported = ["layer_types"],
    };

    /// <summary>LFM2 and LFM2.5: most layers have a short convolution in the place of attention.</summary>
    public static Architecture Lfm2 { get; } = new()
    {
        ModelType = "lfm2",
        ClassName = "Lfm2",
        Recurrence = RecurrenceKind.ShortConvolution,
        NormsQueriesAndKeys = true,
        Norms = new("operator_norm", null, "ffn_norm", null),
        Names = new()
        {
            Output = "out_proj",
            QueryNorm = "q_layernorm",
            KeyNorm = "k_layernorm",
            MlpPath = "feed_forward",
            Mlp = new("w1", "w3", "w2"),
            FinalNorm = "embedding_norm",
        },
        DefaultPositions = 128_000,
        DefaultKeyValueHeads = 8,
        DefaultEps = 1e-5f,
        DefaultRopeTheta = 1e6,
        IsTiedByDefault = true,
        Unsupported = ["conv_bias"],
    };

    /// <summary>Qwen3.5 without experts: Gated DeltaNet in three layers of four, and gated attention in the others.</summary>
    public static Architecture Qwen35 { get; } = Qwen3 with
    {
        ModelType = "qwen3_5_text",
        ClassName = "Qwen3_5",
        KindredClasses = ["Qwen3_5Text"],
        Attention = AttentionKind.Gated,
        Recurrence = RecurrenceKind.GatedDeltaNet,
        NormsAddOne = true,
        Window = WindowKeys.None,
        DefaultKeyValueHeads = 4,
        DefaultHeadDim = 256,
        Factors = new Dictionary<string, double?> { [FactorKeys.RotaryShare] = 0.25 },
    };

    /// <summary>Gemma 4 without experts: embeddings for each layer, shared keys and values, and two sizes of heads.</summary>
    public static Architecture Gemma4 { get; } = Gemma3 with
    {
        ModelType = "gemma4_text",
        ClassName = "Gemma4",
        KindredClasses = ["Gemma4Text"],
        Attention = AttentionKind.SharedKeys,
        NormsAddOne = false,
        ScalesLayers = true,
        DefaultWindow = 512,
        Factors = new Dictionary<string, double?> { [FactorKeys.LogitCap] = null },
        Unsupported = ["enable_moe_block"],
    };

    /// <summary>All supported families.</summary>
    public static IReadOnlyList<Architecture> All { get; } =
    [
        Llama, Mistral, Qwen2, Qwen3, Qwen3Moe, Mixtral, Gemma2, Gemma3, Phi3, Olmo2, SmolLm3, Granite,
        Granite4, Olmo3, Ministral3, Lfm2, Qwen35, Gemma4,
    ];
}
