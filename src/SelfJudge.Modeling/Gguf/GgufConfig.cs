using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Gguf;

/// <summary>The <c>config.json</c> of the model that llama.cpp computes from a GGUF file.</summary>
internal static class GgufConfig
{
    private static readonly Dictionary<string, string> Renamed = new()
    {
        ["block_count"] = "num_hidden_layers",
        ["context_length"] = "max_position_embeddings",
        ["embedding_length"] = "hidden_size",
        ["feed_forward_length"] = "intermediate_size",
        ["attention.head_count"] = "num_attention_heads",
        ["attention.head_count_kv"] = "num_key_value_heads",
        ["attention.key_length"] = "head_dim",
        ["attention.layer_norm_rms_epsilon"] = "rms_norm_eps",
        ["rope.freq_base"] = "rope_theta",
        ["rope.freq_base_swa"] = "rope_local_base_freq",
        ["expert_used_count"] = "num_experts_per_tok",
        ["expert_feed_forward_length"] = "moe_intermediate_size",
        ["attn_logit_softcapping"] = FactorKeys.ScoreCap,
        ["final_logit_softcapping"] = FactorKeys.LogitCap,
        ["attention.scale"] = FactorKeys.Attention,
        ["embedding_scale"] = FactorKeys.Embedding,
        ["residual_scale"] = FactorKeys.Residual,
        ["logit_scale"] = FactorKeys.LogitDivisor,
    };

    /// <exception cref="InvalidDataException">The file has a key that would change the computation and is not understood.</exception>
    public static JsonObject Of(string path, GgufHeader header)
    {
        var name = header.Architecture;
        var keys = new JsonObject(header.Keys.Where(key => key.Key.StartsWith($"{name}.", StringComparison.Ordinal))
            .Select(key => KeyValuePair.Create(key.Key[(name.Length + 1)..], key.Value?.DeepClone())));
        var json = new JsonObject
        {
            ["model_type"] = name == "llama" && JsonFile.IsSet(keys["expert_count"]) ? "mixtral" : GgufFamily.ModelTypeOf(name),
            ["vocab_size"] = header.Tensors.GetValueOrDefault(GgufTensors.Embedding)?.Shape[0],
            ["tie_word_embeddings"] = !header.Tensors.ContainsKey(GgufTensors.Head),
            ["attention_bias"] = header.Tensors.ContainsKey("blk.0.attn_output.bias"),
            ["bos_token_id"] = header.Keys["tokenizer.ggml.bos_token_id"]?.DeepClone(),
            ["eos_token_id"] = new JsonArray([.. GgufTokenizerFiles.EndTokens(header.Keys).Select(id => (JsonNode)id)]),
            ["rope_theta"] = 10_000,
            ["sliding_window"] = null,
        };
        foreach (var (key, value) in keys.Where(key => Renamed.ContainsKey(key.Key) && JsonFile.IsSet(key.Value)))
            json[Renamed[key]] = value!.DeepClone();
        json["num_key_value_heads"] ??= json["num_attention_heads"]?.DeepClone();
        json["head_dim"] ??= keys.Value<int>("embedding_length") / Math.Max(1, keys.Value<int>("attention.head_count") ?? 1);
        AddFamilyKeys(json, keys, name);
        json["rope_scaling"] = RopeScaling(json, keys, vector => GgufCheckpoint.Vector(path, header, vector));
        json = JsonNode.Parse(json.ToJsonString())!.AsObject();
        var config = ModelConfigFile.Parse(json);
        CheckKeys(keys, config);
        json["architectures"] = new JsonArray(ModelConfigFile.ClassOf(config));
        return json;
    }

    // What llama.cpp fixes in its code for a family.
    private static void AddFamilyKeys(JsonObject json, JsonObject keys, string name)
    {
        var family = GgufFamily.Of(json.Text("model_type")!);
        var headDim = (int?)(double?)JsonSerializer.SerializeToNode(json["head_dim"]);
        if (JsonFile.IsSet(keys["expert_count"]))
            json[name == "llama" ? "num_local_experts" : "num_experts"] = keys["expert_count"]!.DeepClone();
        if (name == "qwen3moe")
            json["norm_topk_prob"] = true;
        if (name == "phi3" && keys.Value<double>("rope.dimension_count") is { } rotated && headDim > 0)
            json["partial_rotary_factor"] = rotated / headDim;
        if ((family.WindowPeriod is not null || name == "phi3") && JsonFile.IsSet(keys["attention.sliding_window"]))
            json["sliding_window"] = keys["attention.sliding_window"]!.DeepClone();
        if (family.LayersWithOwnScale is { } layers)
            json[FactorKeys.QueryScalar] = keys.Value<int>("block_count") != layers ? headDim
                : keys.Value<int>("embedding_length") / Math.Max(1, keys.Value<int>("attention.head_count") ?? 1);
    }

    private static JsonObject? RopeScaling(JsonObject json, JsonObject keys, Func<string, float[]?> vector)
    {
        // llama.cpp has further keys for it, which are not read.
        if (keys.Text("rope.scaling.type") == "yarn")
            throw new InvalidDataException("rope scaling of type yarn is not read from a GGUF file");
        // The file has only the resulting factors. All of Llama 3's share these settings; GgufCheckpoint checks the result.
        if (vector("rope_freqs.weight") is { } factors)
            return new()
            {
                ["rope_type"] = "llama3",
                ["factor"] = Finite(factors).Max(),
                ["low_freq_factor"] = 1,
                ["high_freq_factor"] = 4,
                ["original_max_position_embeddings"] = 8192,
            };
        if (vector("rope_factors_short.weight") is not { } near || vector("rope_factors_long.weight") is not { } far)
            return keys.Text("rope.scaling.type") is { } type and not "none"
                ? new() { ["rope_type"] = type, ["factor"] = keys["rope.scaling.factor"]?.DeepClone() } : null;
        json["original_max_position_embeddings"] = keys["rope.scaling.original_context_length"]?.DeepClone();
        // The magnitude tells how far the positions were stretched, even if the file keeps to the original ones.
        if (keys.Value<double>("rope.scaling.attn_factor") is { } magnitude
            && keys.Value<int>("rope.scaling.original_context_length") is { } original)
            json["max_position_embeddings"] = (int)Math.Round(Math.Pow(original, magnitude * magnitude - 1)) * original;
        return new()
        {
            ["rope_type"] = "longrope",
            ["short_factor"] = JsonSerializer.SerializeToNode(Finite(near)),
            ["long_factor"] = JsonSerializer.SerializeToNode(Finite(far)),
        };
    }

    private static float[] Finite(float[] factors) =>
        factors.All(float.IsFinite) ? factors : throw new InvalidDataException("its rope factors are damaged");

    // Every key must be one that was taken over, or one that the configuration would give again.
    private static void CheckKeys(JsonObject keys, DecoderConfig config)
    {
        var family = GgufFamily.Of(config);
        var expected = family.Keys(config).ToDictionary(key => key.Key[(family.Name.Length + 1)..], key => key.Value);
        string[] taken = [.. Renamed.Keys, "attention.sliding_window", "rope.scaling.original_context_length", "rope.scaling.finetuned"];
        foreach (var (key, value) in keys.Where(key => !taken.Contains(key.Key) && JsonFile.IsSet(key.Value)))
            if (!JsonNode.DeepEquals(value, JsonSerializer.SerializeToNode(expected.GetValueOrDefault(key)))
                && (key, $"{value}") is not (("rope.scaling.type", "none") or ("rope.scaling.attn_factor" or "rope.scaling.factor", "1")))
                throw new InvalidDataException($"{family.Name}.{key} is {JsonFile.Shown(value!)}, which is not supported");
    }
}
