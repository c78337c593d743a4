using System.Text.Json.Nodes;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using static SelfJudge.Modeling.Checkpoints.ConfigValues;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A Hugging Face <c>config.json</c>, in the older and the newer spelling of its keys.</summary>
internal static class ModelConfigFile
{
    // far beyond any model
    private const int MaxLayers = 1024;

    private const int DefaultMaxWindowLayers = 28; // of every family that has the key

    private const string SequenceClassification = "ForSequenceClassification";

    private static readonly string[] Heads = ["ForCausalLM", SequenceClassification, "Model"];

    // Of this family's kin: factors that change nothing where they are 1 ...
    private static readonly string[] Factors =
    [
        "embedding_multiplier", "residual_multiplier", "logits_scaling", "logit_scale", "scale_emb", "embedding_scale",
            "lm_head_multiplier", "key_multiplier",
        "attention_in_multiplier", "attention_out_multiplier", "partial_rotary_factor", "rotary_pct", "rotary_percent",
    ];

    // ... and what changes nothing where it is absent, null, false, 0 or empty.
    private static readonly string[] Switches =
    [
        "mlp_bias", "qkv_bias", "use_bias", "bias", "add_bias_linear", "use_qk_norm", "qk_norm", "qk_layernorm", "use_qk_layernorm",
            "final_logit_softcapping", "attn_logit_softcapping",
        "logits_soft_cap", "clip_qkv", "alibi", "use_alibi", "parallel_attn", "use_parallel_residual", "no_rope_layers",
            "no_rope_layer_interval", "num_local_experts", "num_experts",
        "n_routed_experts", "num_experts_per_tok", "attention_chunk_size", "attn_temperature_tuning", "sliding_window_pattern",
            "rope_interleaved", "rope_interleave",
        "is_encoder_decoder", "add_cross_attention", "cross_attention_layers", "kv_lora_rank", "q_lora_rank", "rope_local_base_freq",
            "dual_chunk_attention_config", "use_mrope", "scale_depth",
        "dim_model_base", "scale_attn_by_inverse_layer_idx", "compression_config", "use_bidirectional_attention", "lm_head_bias",
    ];

    /// <exception cref="InvalidDataException">A key is missing, damaged, or asks for what is not supported; the message names the
    /// key.</exception>
    public static DecoderConfig Parse(JsonObject json)
    {
        if (Multimodal.TextConfigOf(json) is { } text)
            return Parse(text) with { IsTextPart = true };
        var type = json.Text("model_type");
        var family = Architecture.All.FirstOrDefault(f => f.ModelType == type)
            ?? throw new InvalidDataException($"model_type is {type ?? "missing"}; supported are "
                + string.Join(", ", Architecture.All.Select(f => f.ModelType).Concat(Multimodal.ModelTypes)));
        QuantizationKeys.Check(json);
        return Parse(FamilySpellings.ToUsual(json, family), family);
    }

    private static DecoderConfig Parse(JsonObject json, Architecture family)
    {
        var isClassifier = ArchitectureOf(json, family).EndsWith(SequenceClassification, StringComparison.Ordinal);
        var attentionBias = json.Value<bool>("attention_bias") ?? false;
        if (attentionBias && family.QkvBias == Presence.Never)
            throw new InvalidDataException($"attention_bias is true, and a {family.ModelType} has no biases");
        CheckActivation(json, family);
        int hidden = Dimension(json, "hidden_size"), heads = Dimension(json, "num_attention_heads");
        var keyValueHeads = json["num_key_value_heads"] is not null ? Dimension(json, "num_key_value_heads")
            : !json.ContainsKey("num_key_value_heads") && family.DefaultKeyValueHeads is { } usual && heads % usual == 0 ? usual : heads;
        if (heads % keyValueHeads != 0)
            throw new InvalidDataException($"num_attention_heads ({heads}) is not a multiple of num_key_value_heads ({keyValueHeads})");
        var headDim = json["head_dim"] is not null ? Dimension(json, "head_dim")
            : family.DefaultHeadDim is { } size ? size
            : hidden % heads == 0 ? hidden / heads
            : throw new InvalidDataException(
                $"hidden_size ({hidden}) is not a multiple of num_attention_heads ({heads}), and head_dim is missing");
        if (headDim % 2 != 0)
            throw new InvalidDataException($"head_dim is {headDim}; rotary positions need an even one");
        if ((long)heads * headDim > MaxDimension)
            throw new InvalidDataException($"num_attention_heads ({heads}) times head_dim ({headDim}) is more than {MaxDimension}");
        CheckKin(json, family, headDim);
        var positions = json["max_position_embeddings"] is null ? family.DefaultPositions : Dimension(json, "max_position_embeddings");
        var layers = Dimension(json, "num_hidden_layers", MaxLayers);
        var (window, slidingLayers) = ParseWindow(json, family, positions, layers);
        return RopeKeys.Read(json, FamilyKeys.Read(json, LayerKeys.Read(json, new DecoderConfig
        {
            Architecture = family,
            VocabSize = Dimension(json, "vocab_size"),
            HiddenSize = hidden,
            IntermediateSize = Dimension(json, "intermediate_size"),
            NumHiddenLayers = layers,
            NumAttentionHeads = heads,
            NumKeyValueHeads = keyValueHeads,
            HeadDim = headDim,
            MaxPositionEmbeddings = positions,
            SlidingWindow = window,
            SlidingLayers = slidingLayers,
            RmsNormEps = NotNegative(json.Value<float>("rms_norm_eps") ?? family.DefaultEps, "rms_norm_eps"),
            AttentionBias = attentionBias && family.QkvBias == Presence.ByKey,
            TieWordEmbeddings = json.Value<bool>("tie_word_embeddings") ?? family.IsTiedByDefault,
            ScalarHead = isClassifier,
            BosTokenId = json.Value<int>("bos_token_id"),
            EosTokenIds = ParseEos(json, Dimension(json, "vocab_size")),
            InitializerRange = NotNegative(json.Value<float>("initializer_range") ?? 0.02f, "initializer_range"),
        })));
    }

    // The class that the model was saved as; a language model where none is named.
    private static string ArchitectureOf(JsonObject json, Architecture family)
    {
        var named = json["architectures"] switch
        {
            null => [],
            JsonArray list when list.All(a => a is JsonValue v && v.TryGetValue<string>(out _)) =>
                list.Select(a => a!.GetValue<string>()).ToList(),
            var other => throw new InvalidDataException($"architectures is {JsonFile.Shown(other)}, which is not a list of names"),
        };
        var known = family.KindredClasses.Append(family.ClassName).SelectMany(c => Heads.Select(h => c + h)).ToList();
        return named.Find(a => !known.Contains(a)) is { } unknown
            ? throw new InvalidDataException(
                $"architectures names {unknown}; supported are "
                + $"{string.Join(", ", Heads.Where(h => h != "Model").Select(h => family.ClassName + h))}")
            : named.FirstOrDefault() ?? "";
    }

    private static (string Key, string Name) ActivationOf(Architecture family) =>
        family.Activation == Activation.Silu ? ("hidden_act", "silu") : ("hidden_activation", "gelu_pytorch_tanh");

    // Gemma's configurations may also have a hidden_act, which transformers does not read.
    private static void CheckActivation(JsonObject json, Architecture family)
    {
        var (own, name) = ActivationOf(family);
        foreach (var key in new[] { own, "hidden_activation" })
            if (json.Text(key) is { } named && named != name && (named, name) != ("swish", "silu"))
                throw new InvalidDataException($"{key} is {named}; supported is {name}");
    }

    // What other families compute besides. transformers does not read it for this one, so a checkpoint that asks for it was made for
    // other code.
    private static void CheckKin(JsonObject json, Architecture family, int headDim)
    {
        var own = FamilyKeys.Of(family).ToList();
        (string Key, double Neutral)[] factors =
            [.. Factors.Select(key => (key, 1.0)), (FactorKeys.Attention, 1 / Math.Sqrt(headDim)), (FactorKeys.QueryScalar, headDim)];
        foreach (var (key, neutral) in factors.Where(factor => !own.Contains(factor.Key)))
            CheckFactor(json, key, neutral);
        if (Switches.Except(own).Concat(family.Unsupported).FirstOrDefault(k => JsonFile.IsSet(json[k])) is { } on)
            throw new InvalidDataException($"{on} is {JsonFile.Shown(json[on]!)}, which is not supported");
        if ((json.Text("position_embedding_type") ?? "rope") is var positions and not ("rope" or "rotary"))
            throw new InvalidDataException($"position_embedding_type is {positions}; supported is rope");
    }

    // A token sees itself and the window - 1 before it. A window of all positions is none. A Mistral with layer_types is loaded by
    // transformers as a Ministral, which goes by them.
    private static (int? Window, IReadOnlyList<bool>? Layers) ParseWindow(JsonObject json, Architecture family, int positions, int layers)
    {
        if (family.Window == WindowKeys.None)
            return (null, null);
        var isOn = family.Window != WindowKeys.Switched || json.Value<bool>("use_sliding_window") == true;
        var window = !isOn ? null
            : !json.ContainsKey("sliding_window") ? family.DefaultWindow
            : json["sliding_window"] is null ? null : Dimension(json, "sliding_window");
        List<bool>? sliding = json["layer_types"] switch
        {
            null when family.Window == WindowKeys.Patterned =>
                AllButEvery(Dimension(json, "sliding_window_pattern", usual: family.DefaultWindowPattern), layers),
            null => family.Window == WindowKeys.Switched && window is not null
                ? FromLayer(json.Value<int>("max_window_layers") ?? DefaultMaxWindowLayers, layers) : null,
            JsonArray types => [.. types.Select(t =>
                t is JsonValue v && v.TryGetValue<string>(out var name) && name is "full_attention" or "sliding_attention"
                    ? name == "sliding_attention"
                : throw new InvalidDataException(
                    $"layer_types names {t?.ToJsonString() ?? "null"}; supported are full_attention and sliding_attention"))],
            var other => throw new InvalidDataException($"layer_types is {JsonFile.Shown(other)}, which is not a list"),
        };
        if (sliding is not null && sliding.Count != layers)
            throw new InvalidDataException($"layer_types names {sliding.Count} layers, num_hidden_layers is {layers}");
        if (window is null && sliding?.Contains(true) == true)
            throw new InvalidDataException(
                $"layer_types names sliding_attention, and {(isOn ? "sliding_window is missing" : "use_sliding_window is not true")}");
        // Here the kind of a layer may decide more than its window.
        if (family.Window == WindowKeys.Patterned)
            return (window, sliding);
        if (window >= positions || sliding?.Contains(true) == false)
            return (null, null);
        return (window, window is null || sliding?.Contains(false) != true ? null : sliding);
    }

    private static List<bool> AllButEvery(int period, int layers) => [.. Enumerable.Range(1, layers).Select(i => i % period != 0)];

    private static List<bool> FromLayer(int first, int layers) => [.. Enumerable.Range(0, layers).Select(i => i >= first)];

    /// <summary>The end tokens that a configuration names: none, one, or a list.</summary>
    public static IReadOnlyList<int> ParseEos(JsonObject json, int vocabulary)
    {
        IReadOnlyList<int> ids = json["eos_token_id"] switch
        {
            null => [],
            JsonArray several => [.. several.Select(id =>
                id is JsonValue v && v.TryGetValue<int>(out var found) ? found
                    : throw new InvalidDataException($"eos_token_id is {JsonFile.Shown(several)}, which is not a list of integers"))],
            _ => [json.Value<int>("eos_token_id")!.Value],
        };
        return ids.All(id => id >= 0 && id < vocabulary) ? ids
            : throw new InvalidDataException(
                $"eos_token_id is {JsonFile.Shown(json["eos_token_id"]!)}; the model knows the ids 0 to {vocabulary - 1} only (vocab_size "
                + $"{vocabulary})");
    }

    public static JsonObject Render(DecoderConfig config)
    {
        var json = RenderModel(config);
        RopeKeys.Write(json, config);
        FamilyKeys.Write(json, config);
        LayerKeys.Write(json, config);
        if (config.ScalarHead)
            json["num_labels"] = 1;
        if (config.Architecture.Window != WindowKeys.None)
            json["sliding_window"] = config.SlidingWindow;
        else if (config.SlidingWindow is not null)
            throw new ArgumentException($"a {config.Architecture.ModelType} has no sliding window");
        if (config.Architecture.Window == WindowKeys.Switched)
        {
            json["use_sliding_window"] = config.SlidingWindow is not null;
            // Older versions of transformers know no layer_types.
            json["max_window_layers"] = config.SlidingWindow is null ? config.NumHiddenLayers
                : config.SlidingLayers?.TakeWhile(sliding => !sliding).Count() ?? 0;
        }
        if (config.SlidingLayers is { } layers)
            json["layer_types"] = new JsonArray(
                [.. layers.Select(sliding => (JsonNode)(sliding ? "sliding_attention" : "full_attention"))]);
        FamilySpellings.ToOwn(json, config.Architecture);
        return json;
    }

    private static JsonObject RenderModel(DecoderConfig config) => new()
    {
        ["architectures"] = new JsonArray(ClassOf(config)),
        ["model_type"] = config.Architecture.ModelType,
        [ActivationOf(config.Architecture).Key] = ActivationOf(config.Architecture).Name,
        ["vocab_size"] = config.VocabSize,
        ["hidden_size"] = config.HiddenSize,
        ["intermediate_size"] = config.IntermediateSize,
        ["num_hidden_layers"] = config.NumHiddenLayers,
        ["num_attention_heads"] = config.NumAttentionHeads,
        ["num_key_value_heads"] = config.NumKeyValueHeads,
        ["head_dim"] = config.HeadDim,
        ["max_position_embeddings"] = config.MaxPositionEmbeddings,
        ["rms_norm_eps"] = config.RmsNormEps,
        ["attention_bias"] = config.AttentionBias,
        ["mlp_bias"] = false,
        ["tie_word_embeddings"] = config.TieWordEmbeddings,
        ["bos_token_id"] = config.BosTokenId,
        ["eos_token_id"] = EosOf(config),
        ["initializer_range"] = config.InitializerRange,
        ["torch_dtype"] = "float32",
    };

    /// <summary>The class of transformers that a model is.</summary>
    public static string ClassOf(DecoderConfig config) =>
        config.Architecture.ClassName + (config.ScalarHead ? SequenceClassification : "ForCausalLM");

    /// <summary>A <c>generation_config.json</c>.</summary>
    public static JsonObject RenderGeneration(DecoderConfig config) => new()
    {
        ["bos_token_id"] = config.BosTokenId,
        ["eos_token_id"] = EosOf(config),
        ["do_sample"] = true,
    };

    private static JsonNode? EosOf(DecoderConfig config) => config.EosTokenIds.Count switch
    {
        0 => null,
        1 => config.EosTokenIds[0],
        _ => new JsonArray([.. config.EosTokenIds.Select(id => (JsonNode)id)]),
    };
}
