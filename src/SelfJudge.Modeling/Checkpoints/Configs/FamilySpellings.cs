using System.Text.Json.Nodes;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using static SelfJudge.Modeling.Checkpoints.ConfigValues;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Translates between the keys of families that say usual things in their own words, and the usual keys.</summary>
internal static class FamilySpellings
{
    private const string Inner = "intermediate_size", Eps = "rms_norm_eps", Rope = "rope_parameters", Scaling = "rope_scaling",
        Theta = "rope_theta", LocalTheta = "rope_local_base_freq", Positions = "position_embedding_type", Experts = "num_local_experts";

    private static readonly Dictionary<string, (Action<JsonObject> ToUsual, Action<JsonObject> ToOwn)> Families = new()
    {
        [Architecture.Granite4.ModelType] = (FromGranite4, ToGranite4),
        [Architecture.Olmo3.ModelType] = (FromOlmo3, ToRopeByKind),
        [Architecture.Ministral3.ModelType] = (FromMinistral3, ToMinistral3),
        [Architecture.Lfm2.ModelType] = (FromLfm2, ToLfm2),
        [Architecture.Qwen35.ModelType] = (FromQwen35, Unchanged),
        [Architecture.Gemma4.ModelType] = (FromGemma4, ToRopeByKind),
    };

    private static void Unchanged(JsonObject json)
    {
    }

    /// <summary>A configuration in the usual keys. The given one is not changed.</summary>
    /// <exception cref="InvalidDataException">It asks for a part of its family that is not supported.</exception>
    public static JsonObject ToUsual(JsonObject json, Architecture family)
    {
        if (!Families.TryGetValue(family.ModelType, out var spelling))
            return json;
        var copy = json.DeepClone().AsObject();
        spelling.ToUsual(copy);
        return copy;
    }

    /// <summary>In place.</summary>
    public static void ToOwn(JsonObject json, Architecture family) => Families.GetValueOrDefault(family.ModelType).ToOwn?.Invoke(json);

    private static void FromGranite4(JsonObject json)
    {
        if (json["layer_types"] is not JsonArray types || types.Any(type => $"{type}" is not ("attention" or "full_attention")))
            throw new InvalidDataException("layer_types must name attention for every layer: Granite's Mamba layers are not supported");
        if (json.Value<int>(Experts) != 0)
            throw new InvalidDataException($"{Experts} must be 0: Granite's experts are not supported");
        json.Remove("num_experts_per_tok");
        json[Positions] ??= "missing";
        json[Inner] = Dimension(json, "shared_intermediate_size", usual: 1024);
    }

    private static void ToGranite4(JsonObject json)
    {
        (json["shared_intermediate_size"], json[Experts], json[Positions]) = (json[Inner]!.DeepClone(), 0, "rope");
        json["layer_types"] = new JsonArray([.. Enumerable.Range(0, (int)json["num_hidden_layers"]!).Select(_ => (JsonNode)"attention")]);
        // transformers checks that the heads of Mamba layers would fit, even where there are none.
        json["mamba_n_heads"] = 1;
    }

    // Its one base is that of both kinds of layers.
    private static void FromOlmo3(JsonObject json) => json[LocalTheta] = (RopeOf(json)?[Theta] ?? json[Theta])?.DeepClone();

    private static void FromMinistral3(JsonObject json)
    {
        if (RopeOf(json) is not { } rope)
            throw new InvalidDataException($"{Rope} is missing");
        rope.Remove("max_position_embeddings");
        if (Take(rope, FactorKeys.QueryGrowth) is not (null or 0) and var growth)
            json[FactorKeys.QueryGrowth] = (rope["rope_type"] ?? rope["type"])?.ToString() == "yarn" ? growth
                : throw new InvalidDataException($"{FactorKeys.QueryGrowth} is supported only with a rope scaling of type yarn");
        if ((Take(rope, "mscale"), Take(rope, "mscale_all_dim")) is ({ } own and not 0, { } all and not 0)
            && 0.1 * Math.Log(Math.Max(1, rope.Value<double>("factor") ?? 1)) is var slope)
            rope["attention_factor"] ??= (1 + own * slope) / (1 + all * slope);
    }

    private static void ToMinistral3(JsonObject json)
    {
        var rope = TakeRope(json);
        rope[FactorKeys.QueryGrowth] = Fraction(Take(json, FactorKeys.QueryGrowth) ?? 0);
        rope["original_max_position_embeddings"] ??= json["max_position_embeddings"]!.DeepClone();
        json[Rope] = rope;
    }

    private static void FromLfm2(JsonObject json)
    {
        json[Eps] = json["norm_eps"]?.DeepClone();
        json["tie_word_embeddings"] = (json["tie_embedding"] ?? json["tie_word_embeddings"])?.DeepClone();
        double inner = Dimension(json, json["block_ff_dim"] is null ? Inner : "block_ff_dim");
        if (json.Value<bool>("block_auto_adjust_ff_dim") != false)
        {
            const string Multiplier = "block_ffn_dim_multiplier";
            var unit = Dimension(json, "block_multiple_of", usual: 256);
            inner = Math.Floor(2 * inner / 3);
            if (!json.ContainsKey(Multiplier) || json[Multiplier] is not null)
                inner = unit * Math.Ceiling(Math.Floor(inner * Positive(json.Value<double>(Multiplier) ?? 1, Multiplier)) / unit);
        }
        json[Inner] = (int)Math.Min(inner, int.MaxValue);
    }

    private static void ToLfm2(JsonObject json)
    {
        (json["norm_eps"], json["block_auto_adjust_ff_dim"]) = (json[Eps]!.DeepClone(), false);
        json.Remove(Eps);
    }

    // Pictures rotate along three axes. In text all three have the token's position, which is the usual rotation.
    private static void FromQwen35(JsonObject json)
    {
        RopeOf(json)?.Remove("mrope_section");
        RopeOf(json)?.Remove("mrope_interleaved");
        if (json.Value<bool>("attn_output_gate") == false)
            throw new InvalidDataException("attn_output_gate is false, which is not supported");
    }

    private static void FromGemma4(JsonObject json)
    {
        const string Both = "use_bidirectional_attention";
        if ($"{json[Both]}" == "vision")
            json.Remove(Both);
        if (!JsonFile.IsSet(json["enable_moe_block"]))
            json.Remove("num_experts");
        else
            throw new InvalidDataException("enable_moe_block is true: Gemma 4's experts are not supported");
        json[Rope] ??= JsonNode.Parse("""
            {"sliding_attention": {}, "full_attention": {"rope_type": "proportional", "partial_rotary_factor": 0.25}}
            """);
    }

    private static void ToRopeByKind(JsonObject json) => json[Rope] = new JsonObject
    {
        ["sliding_attention"] = new JsonObject { ["rope_type"] = "default", [Theta] = Fraction(Take(json, LocalTheta) ?? 0) },
        ["full_attention"] = TakeRope(json),
    };

    private static JsonObject? RopeOf(JsonObject json) => (json[Rope] ?? json[Scaling]) as JsonObject;

    // Removes the older keys, and returns what they say as rope_parameters.
    private static JsonObject TakeRope(JsonObject json)
    {
        json.Remove(Scaling, out var scaling);
        var rope = scaling as JsonObject ?? new() { ["rope_type"] = "default" };
        rope[Theta] = Fraction(Take(json, Theta)!.Value);
        return rope;
    }

    private static double? Take(JsonObject json, string key)
    {
        var value = json.Value<double>(key);
        json.Remove(key);
        return value;
    }
}
