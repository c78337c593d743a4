using SelfJudge.Modeling.Decoders;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>What llama.cpp computes for an architecture. It fixes some things in its code that a Hugging Face configuration may
/// vary.</summary>
/// <param name="Name">Its <c>general.architecture</c>.</param>
internal sealed record GgufFamily(string Name)
{
    /// <summary>Whether it rotates neighbouring elements of a head together, where transformers pairs the head's two halves.</summary>
    public bool Interleaves { get; init; }

    /// <summary>Every so many layers one sees all tokens and the others have the window; null if it knows no window.</summary>
    public int? WindowPeriod { get; init; }

    /// <summary>The depth of the one published size whose scores are scaled by hidden size / heads, and not by the head's size.</summary>
    public int? LayersWithOwnScale { get; init; }

    /// <summary>The <c>model_type</c> of a model without experts, or of Qwen's with them.</summary>
    public static string ModelTypeOf(string name) => Architecture.All.Select(family => family.ModelType).Order(StringComparer.Ordinal)
        .FirstOrDefault(type => Find(type)?.Name == name) ?? throw new InvalidDataException($"general.architecture is {name}; supported "
            + $"are {string.Join(", ", Architecture.All.Select(family => Find(family.ModelType)?.Name).OfType<string>().Distinct())}");

    public static GgufFamily Of(DecoderConfig config) => Of(config.Architecture.ModelType);

    public static GgufFamily Of(string modelType) => Find(modelType)
        ?? throw new InvalidDataException($"models of type {modelType} cannot be written as GGUF. Write a Hugging Face folder instead, "
            + "and give that to llama.cpp's convert_hf_to_gguf.py");

    /// <summary>Null for a family that is neither read from GGUF nor written as that.</summary>
    public static GgufFamily? Find(string modelType) => modelType switch
    {
        "llama" or "mistral" or "mixtral" => new("llama") { Interleaves = true },
        "granite" or "smollm3" => new(modelType) { Interleaves = true },
        "qwen2" or "qwen3" or "phi3" or "olmo2" => new(modelType),
        "qwen3_moe" => new("qwen3moe"),
        "gemma2" => new("gemma2") { WindowPeriod = 2, LayersWithOwnScale = 46 },
        "gemma3_text" => new("gemma3") { WindowPeriod = 6, LayersWithOwnScale = 62 },
        _ => null,
    };

    /// <summary>What of a model llama.cpp would compute differently; null if there is nothing.</summary>
    public string? Mismatch(DecoderConfig config)
    {
        var layers = Enumerable.Range(0, config.NumHiddenLayers).ToList();
        var scalar = config.NumHiddenLayers == LayersWithOwnScale ? config.HiddenSize / config.NumAttentionHeads : config.HeadDim;
        (bool Differs, string What)[] checks =
        [
            (config.ScalarHead, "a scalar head"),
            (config.AttentionBias && Name is not ("llama" or "granite"), "attention_bias"),
            (config.HeadDim * config.NumAttentionHeads != config.HiddenSize && Name is "qwen2" or "phi3" or "olmo2", "its own head_dim"),
            (config.RopeScaling?.Type == "llama3" && Name != "llama", "rope scaling of type llama3"),
            (config.RopeScaling?.Type == "yarn", "rope scaling of type yarn"),
            (config.Experts is { DenseLayers.Count: > 0 }, "layers without experts"),
            (config.Experts is { NormalizesWeights: false }, "norm_topk_prob false"),
            (config.RotatedLayers?.Index().Any(l => l.Item != (l.Index % 4 != 3)) ?? Name == "smollm3" && layers.Count >= 4,
                "its own no_rope_layers"),
            (config.LocalRopeTheta is not (null or 10_000), "its own rope_local_base_freq"),
            (config.Factors.GetValueOrDefault(FactorKeys.QueryScalar, scalar) != scalar, $"its own {FactorKeys.QueryScalar}"),
            (WindowPeriod is { } period && layers.Any(l => config.HeadsOf(l).Window is null != (l % period == period - 1)),
                "its own layer_types"),
            (Name == "gemma2" && !(config.TieWordEmbeddings && config.LogitCap is not null && config.HeadsOf(0).ScoreCap is not null),
                "an untied head or a missing soft cap"),
        ];
        return Array.Find(checks, check => check.Differs).What;
    }

    /// <summary>The positions of a model as published. With LongRoPE they are more than this program samples.</summary>
    public static int PositionsOf(DecoderConfig config) => config.RopeScaling is { LongFactors: not null } stretched
        ? (int)Math.Round(stretched.Factor * stretched.OriginalMaxPositionEmbeddings) : config.MaxPositionEmbeddings;

    /// <summary>The positions for which llama.cpp is exact. Without a model's window, these are as many as the window has.</summary>
    public int ContextOf(DecoderConfig config) =>
        WindowPeriod is null && config.SlidingWindow is { } window ? Math.Min(window, PositionsOf(config)) : PositionsOf(config);

    /// <summary>The keys of the model's shape.</summary>
    public IEnumerable<(string Key, object Value)> Keys(DecoderConfig config)
    {
        var (scaling, experts) = (config.RopeScaling, config.Experts);
        float? Factor(string key) => config.Factors.TryGetValue(key, out var value) ? (float)value : null;
        (string Key, object? Value)[] keys =
        [
            ("block_count", config.NumHiddenLayers),
            ("context_length", ContextOf(config)),
            ("vocab_size", config.VocabSize),
            ("embedding_length", config.HiddenSize),
            ("feed_forward_length", config.IntermediateSize),
            ("attention.head_count", config.NumAttentionHeads),
            ("attention.head_count_kv", config.NumKeyValueHeads),
            ("attention.key_length", config.HeadDim),
            ("attention.value_length", config.HeadDim),
            ("attention.layer_norm_rms_epsilon", config.RmsNormEps),
            ("attention.sliding_window", Name == "phi3" ? 0 : WindowPeriod is null ? null : config.SlidingWindow),
            ("rope.dimension_count", config.RotaryDim),
            ("rope.freq_base", (float)config.RopeTheta),
            ("rope.scaling.type", scaling?.Type == "linear" ? "linear" : null),
            ("rope.scaling.factor", scaling?.Type == "linear" ? (float)scaling.Factor : null),
            ("rope.scaling.original_context_length", scaling?.LongFactors is null ? null : scaling.OriginalMaxPositionEmbeddings),
            ("rope.scaling.attn_factor", scaling?.LongFactors is null ? null : (float)scaling.Magnitude),
            ("expert_count", experts?.Count),
            ("expert_used_count", experts?.PerToken),
            ("expert_feed_forward_length", experts?.IntermediateSize),
            ("attn_logit_softcapping", Factor(FactorKeys.ScoreCap)),
            ("final_logit_softcapping", Factor(FactorKeys.LogitCap)),
            ("attention.scale", Factor(FactorKeys.Attention)),
            ("embedding_scale", Factor(FactorKeys.Embedding)),
            ("residual_scale", Factor(FactorKeys.Residual)),
            ("logit_scale", Factor(FactorKeys.LogitDivisor)),
        ];
        return keys.Where(k => k.Value is not null).Select(k => ($"{Name}.{k.Key}", k.Value is int count ? (uint)count : k.Value!));
    }
}
