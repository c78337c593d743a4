using System.Text.Json.Nodes;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using static SelfJudge.Modeling.Checkpoints.ConfigValues;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The keys of a configuration that only some families have: factors, experts, and layers without rotation.</summary>
internal static class FamilyKeys
{
    private const int MostExperts = 512;

    private static readonly string[] Counts = ["num_experts", "num_local_experts"];

    /// <summary>The keys that a family reads, and that would be refused in any other.</summary>
    public static IEnumerable<string> Of(Architecture family) =>
    [
        .. family.Factors.Keys, .. family.Experts is null ? [] : Counts.Append("num_experts_per_tok"),
        .. family.DefaultNoRopeInterval is null ? [] : new[] { "no_rope_layers", "no_rope_layer_interval" },
        .. family.DefaultLocalRopeTheta is null ? [] : new[] { "rope_local_base_freq", "sliding_window_pattern" },
    ];

    public static DecoderConfig Read(JsonObject json, DecoderConfig config)
    {
        var family = config.Architecture;
        if (family.Factors.Count > 0)
            config = config with { Factors = family.Factors.SelectMany(factor => FactorOf(json, factor.Key, factor.Value)).ToDictionary() };
        if (family.Experts is { } style)
            config = config with { Experts = ExpertsOf(json, config, style) };
        return family.DefaultNoRopeInterval is { } interval ? config with { RotatedLayers = Rotated(json, config, interval) } : config;
    }

    public static void Write(JsonObject json, DecoderConfig config)
    {
        foreach (var key in config.Architecture.Factors.Keys)
            json[key] = config.Factors.TryGetValue(key, out var factor) ? key == FactorKeys.QueryScalar ? factor : Fraction(factor) : null;
        if (config.Architecture.DefaultNoRopeInterval is not null)
            json["no_rope_layers"] = ListOf(Enumerable.Range(0, config.NumHiddenLayers).Select(i => config.RotatedLayers?[i] == false ? 0
                : 1));
        if (config is not { Experts: { } experts, Architecture.Experts: { } style })
            return;
        (json[style.CountKey], json["num_experts_per_tok"]) = (experts.Count, experts.PerToken);
        if (style.DefaultSize is not null)
            (json["moe_intermediate_size"], json["norm_topk_prob"], json["mlp_only_layers"]) =
                (experts.IntermediateSize, experts.NormalizesWeights, ListOf(experts.DenseLayers));
    }

    // A null switches a cap off. Newer files have the rotary share among the rope parameters.
    private static KeyValuePair<string, double>[] FactorOf(JsonObject json, string key, double? usual)
    {
        var holder = json["rope_parameters"] is JsonObject rope && rope.ContainsKey(key) ? rope : json;
        var value = holder.Value<double>(key) ?? (holder.ContainsKey(key) && key is FactorKeys.ScoreCap or FactorKeys.LogitCap ? null
            : usual);
        return value is { } factor ? [new(key, Positive(factor, key))] : [];
    }

    private static ExpertsConfig ExpertsOf(JsonObject json, DecoderConfig config, ExpertStyle style)
    {
        var counts = Counts.Where(key => json[key] is not null).Select(key => Dimension(json, key, MostExperts)).Distinct().ToList();
        var count = counts.Count < 2 ? counts.FirstOrDefault(style.DefaultCount)
            : throw new InvalidDataException($"{string.Join(" and ", Counts)} contradict each other: leave one of them out");
        var perToken = Dimension(json, "num_experts_per_tok", count, style.DefaultPerToken);
        if (style.DefaultSize is not { } size)
            return new ExpertsConfig(count, perToken, config.IntermediateSize, NormalizesWeights: true, []);
        var (dense, step) = (Numbers<int>(json, "mlp_only_layers") ?? [], Dimension(json, "decoder_sparse_step", usual: 1));
        return new ExpertsConfig(count, perToken, Dimension(json, "moe_intermediate_size", usual: size),
            json.Value<bool>("norm_topk_prob") ?? false,
            [.. Enumerable.Range(0, config.NumHiddenLayers).Where(layer => dense.Contains(layer) || (layer + 1) % step != 0)]);
    }

    // Despite its name, no_rope_layers has 1 for a layer that rotates.
    private static List<bool> Rotated(JsonObject json, DecoderConfig config, int usual)
    {
        var (listed, interval) = (Numbers<int>(json, "no_rope_layers"), Dimension(json, "no_rope_layer_interval", usual: usual));
        return listed?.Count < config.NumHiddenLayers
            ? throw new InvalidDataException($"no_rope_layers names {listed.Count} layers, num_hidden_layers is {config.NumHiddenLayers}")
            : [.. Enumerable.Range(0, config.NumHiddenLayers).Select(i => listed is null ? (i + 1) % interval != 0 : listed[i] != 0)];
    }
}
