using System.Text.Json.Nodes;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using static SelfJudge.Modeling.Checkpoints.ConfigValues;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The keys of a configuration that describe rotary positions. Both spellings are read, and the older one is written.</summary>
internal static class RopeKeys
{
    private const string LongRope = "longrope", Yarn = "yarn", Original = "original_max_position_embeddings", Theta = "rope_theta",
        Proportional = "proportional", LocalTheta = "rope_local_base_freq";

    public static DecoderConfig Read(JsonObject json, DecoderConfig config)
    {
        var (family, rope) = (config.Architecture, RopeOf(json));
        if (config.Factors.GetValueOrDefault(FactorKeys.RotaryShare) > 1 || config.RotaryDim < 2 || config.RotaryDim % 2 != 0)
            throw new InvalidDataException($"{FactorKeys.RotaryShare} must leave an even part of a head's {config.HeadDim} elements");
        if (family.DefaultLocalRopeTheta is { } usual)
        {
            // Newer files have parameters for each kind of layer.
            var local = rope?["sliding_attention"] as JsonObject;
            if (ParseScaling(local, config) is not null)
                throw new InvalidDataException("a rope scaling of sliding_attention is not supported");
            config = config with
            {
                LocalRopeTheta = Positive(local?.Value<double>(Theta) ?? json.Value<double>(LocalTheta) ?? usual, LocalTheta),
            };
            rope = local is not null && rope!["full_attention"] is JsonObject global ? global : rope;
        }
        config = config with
        {
            RopeTheta = Positive(rope?.Value<double>(Theta) ?? json.Value<double>(Theta) ?? family.DefaultRopeTheta, Theta),
            RopeScaling = ParseScaling(rope, config),
        };
        // YaRN divides by the logarithm of the base.
        if (config is { RopeScaling.Type: Yarn, RopeTheta: <= 1 })
            throw new InvalidDataException($"{Theta} must be more than 1 with a rope scaling of type yarn");
        return rope is not null && TypeOf(rope) == LongRope ? WithLongRope(json, rope, config) : config;
    }

    public static void Write(JsonObject json, DecoderConfig config)
    {
        json[Theta] = config.RopeTheta;
        if (config.LocalRopeTheta is { } local)
            json[LocalTheta] = local;
        json["rope_scaling"] = config.RopeScaling switch
        {
            null => null,
            { Type: "linear" } scaling => new JsonObject { ["rope_type"] = "linear", ["factor"] = scaling.Factor },
            { Type: Proportional } scaling => new JsonObject
            {
                ["rope_type"] = Proportional,
                ["factor"] = Fraction(scaling.Factor),
                [FactorKeys.RotaryShare] = Fraction(scaling.Share),
            },
            { Type: Yarn } scaling => new JsonObject
            {
                ["rope_type"] = Yarn,
                ["factor"] = Fraction(scaling.Factor),
                ["attention_factor"] = Fraction(scaling.Magnitude),
                ["beta_fast"] = Fraction(scaling.BetaFast),
                ["beta_slow"] = Fraction(scaling.BetaSlow),
                [Original] = scaling.OriginalMaxPositionEmbeddings,
            },
            { ShortFactors: { } near, LongFactors: { } far } => new JsonObject
            {
                ["type"] = LongRope,
                ["short_factor"] = new JsonArray([.. near.Select(Fraction)]),
                ["long_factor"] = new JsonArray([.. far.Select(Fraction)]),
            },
            var scaling => new JsonObject
            {
                ["rope_type"] = scaling.Type,
                ["factor"] = scaling.Factor,
                ["low_freq_factor"] = scaling.LowFreqFactor,
                ["high_freq_factor"] = scaling.HighFreqFactor,
                [Original] = scaling.OriginalMaxPositionEmbeddings,
            },
        };
        if (config.RopeScaling is not { Type: LongRope } stretched)
            return;
        json[Original] = stretched.OriginalMaxPositionEmbeddings;
        json["max_position_embeddings"] = (int)Math.Round(stretched.Factor * stretched.OriginalMaxPositionEmbeddings);
    }

    // LongRoPE rotates a whole sequence anew once it outgrows the original positions, which no cache of keys can follow. So the model
    // keeps to those positions.
    private static DecoderConfig WithLongRope(JsonObject json, JsonObject rope, DecoderConfig config)
    {
        var original = Dimension(json[Original] is null ? rope : json, Original, config.MaxPositionEmbeddings);
        var factor = (double)config.MaxPositionEmbeddings / original;
        List<double> Divisors(string key) => Numbers<double>(rope, key) is { } all && all.Count == config.RotaryDim / 2
            ? all.ConvertAll(divisor => Positive(divisor, key))
            : throw new InvalidDataException($"{key} of the rope scaling must be a list of {config.RotaryDim / 2} numbers");
        return config with
        {
            MaxPositionEmbeddings = original,
            RopeScaling = new RopeScaling(LongRope, factor, OriginalMaxPositionEmbeddings: original)
            {
                ShortFactors = Divisors("short_factor"),
                LongFactors = Divisors("long_factor"),
                Magnitude = Math.Sqrt(1 + Math.Log(factor) / Math.Log(Math.Max(2, original))),
            },
        };
    }

    private static string TypeOf(JsonObject rope) => rope.Text("rope_type") ?? rope.Text("type") ?? "default";

    // In newer files rope_parameters, in older ones rope_scaling.
    private static JsonObject? RopeOf(JsonObject json)
    {
        foreach (var key in new[] { "rope_parameters", "rope_scaling" })
            if (json[key] is { } value and not JsonObject)
                throw new InvalidDataException($"{key} is {JsonFile.Shown(value)}, which is no object");
        if (json["rope_parameters"] is { } newer && json["rope_scaling"] is { } older && !JsonNode.DeepEquals(newer, older))
            throw new InvalidDataException("rope_parameters and rope_scaling contradict each other: leave one of them out");
        return (json["rope_parameters"] ?? json["rope_scaling"]) as JsonObject;
    }

    private static RopeScaling? ParseScaling(JsonObject? rope, DecoderConfig config)
    {
        if (rope is null)
            return null;
        var family = config.Architecture;
        var type = TypeOf(rope);
        double Factor(string key) =>
            Positive(rope.Value<double>(key) ?? throw new InvalidDataException($"{key} of the rope scaling is missing"), key);
        string[] own = type switch
        {
            "default" => [],
            "linear" => ["factor"],
            "llama3" => ["factor", "low_freq_factor", "high_freq_factor"],
            // Phi's configurations mean LongRoPE by that name.
            Yarn when !family.HasLongRope => ["factor", "attention_factor", "beta_fast", "beta_slow"],
            Proportional when config.Sharing is not null => ["factor"],
            LongRope when family.HasLongRope => ["short_factor", "long_factor"],
            _ => throw new InvalidDataException($"rope scaling of type {type} is not supported; supported are linear, llama3 and yarn"),
        };
        if (!family.Factors.ContainsKey(FactorKeys.RotaryShare) && type != Proportional)
            CheckFactor(rope, FactorKeys.RotaryShare, 1);
        if (rope.FirstOrDefault(p => p.Value is not null && !own.Contains(p.Key)
            && p.Key is not ("rope_type" or "type" or "rope_theta" or "partial_rotary_factor" or "original_max_position_embeddings"))
            is { Key: { } unknown })
            throw new InvalidDataException($"{unknown} of the rope scaling is not supported where its type is {type}");
        double Optional(string key, double usual) => rope[key] is null ? usual : Factor(key);
        switch (type)
        {
            case Proportional:
                return new RopeScaling(type, Optional("factor", 1)) { Share = Math.Min(1, Optional(FactorKeys.RotaryShare, 1)) };
            case "linear":
                return new RopeScaling(type, Factor("factor"));
            case Yarn:
                return new RopeScaling(type, Factor("factor"))
                {
                    OriginalMaxPositionEmbeddings = Dimension(rope, Original, usual: config.MaxPositionEmbeddings),
                    BetaFast = Optional("beta_fast", 32),
                    BetaSlow = Optional("beta_slow", 1),
                    Magnitude = Optional("attention_factor", 1 + 0.1 * Math.Log(Math.Max(1, Factor("factor")))),
                };
            case "llama3":
                var (low, high) = (Factor("low_freq_factor"), Factor("high_freq_factor"));
                return high > low ? new RopeScaling(type, Factor("factor"), low, high, Dimension(rope, "original_max_position_embeddings"))
                    : throw new InvalidDataException(
                        $"high_freq_factor ({high}) of the rope scaling must be more than low_freq_factor ({low})");
            default:
                return null;
        }
    }
}
