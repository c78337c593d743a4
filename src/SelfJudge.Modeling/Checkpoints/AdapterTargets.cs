using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// Which projections an <c>adapter_config.json</c> means, by PEFT's rules. A list holds ends of names, and a text is a pattern of whole
/// names. A name that the model lacks is skipped as long as another one matches.
/// </summary>
internal static class AdapterTargets
{
    private const int MostLayers = 1024;
    private const string Targets = "target_modules", Excluded = "exclude_modules", Layers = "layers_to_transform";

    private static readonly TimeSpan PatternTimeout = TimeSpan.FromSeconds(1.5);

    // What else of a model PEFT can adapt.
    private static readonly string[] OtherModules = ["lm_head", "model.embed_tokens", "score"];

    // Of any model: shapes play no part in names.
    private static readonly Lazy<Module[]>[] OfAnyModel =
    [
        .. Architecture.All.Where(family => family.Experts is null).DistinctBy(family => (family.Names, family.Attention))
            .Select(family => new Lazy<Module[]>(() => ModulesOf(AnyOf(family)))),
    ];

    private static string Supported => $"supported are {string.Join(", ", Projection.Modules)}";

    /// <param name="model">Null if it is not known yet. The targets are then those of any model.</param>
    /// <exception cref="InvalidDataException">They mean no projection, or a module that cannot be adapted.</exception>
    public static List<string> Of(JsonObject json, DecoderConfig? model)
    {
        try
        {
            return Select(json, model);
        }
        catch (Exception e) when (e is RegexParseException or RegexMatchTimeoutException)
        {
            var pattern = (e as RegexMatchTimeoutException)?.Pattern ?? $"{json[Targets]}";
            throw new InvalidDataException($"{Targets} is the pattern {pattern}, which cannot be used: {e.Message}", e);
        }
    }

    private static List<string> Select(JsonObject json, DecoderConfig? model)
    {
        var names = json[Targets] is JsonArray ? Names(json, Targets) : null;
        var isTarget = $"{json[Targets]}".Equals("all-linear", StringComparison.OrdinalIgnoreCase)
            ? name => !OtherModules.Contains(name) : Matcher(json, Targets);
        var isExcluded = JsonFile.IsSet(json[Excluded]) ? Exclusion(json) : _ => false;
        if (Array.Find(OtherModules, name => isTarget(name) && !isExcluded(name)) is { } other)
            throw new InvalidDataException(names is null
                ? $"{Targets} is the pattern {json[Targets]}, which means {other} too; {Supported}"
                : $"target module {names.Find(name => Projection.Means(name, other))} is not supported; {Supported}");
        var modules = model is not null ? ModulesOf(model)
            : OfAnyModel.Select(all => all.Value).FirstOrDefault(all => all.Any(m => m.Is(isTarget)), []);
        var matched = Array.FindAll(modules, m => m.Is(isTarget));
        if (matched.Length == 0)
            throw new InvalidDataException(WhyNone(json, names, model));
        var layers = LayersOf(json);
        // A module that is named in full is adapted whatever the layers are.
        var kept = Array.FindAll(matched,
            m => !m.Is(isExcluded) && (layers?.Contains(m.Layer) != false || names is not null && m.Is(names.Contains)));
        if (kept.Length == 0)
            throw new InvalidDataException($"{Excluded} and {Layers} leave none of the {Targets}");
        if (kept.Length == matched.Length && names?.Exists(name => name.Contains("language_model", StringComparison.Ordinal)) == false)
        {
            var known = model is null ? OfAnyModel.SelectMany(all => all.Value) : modules;
            return names.FindAll(name => known.Any(m => Projection.Means(name, m.Name)));
        }
        // Where a projection is meant in every layer that has it, its end says so.
        return [.. kept.GroupBy(m => m.Projection.Module).SelectMany(same =>
            same.Count() == modules.Count(m => m.Projection.Module == same.Key) ? [same.Key] : same.Select(m => m.Name))];
    }

    private static string WhyNone(JsonObject json, List<string>? names, DecoderConfig? model) => (names, model) switch
    {
        (null, _) => $"{Targets} is the pattern {json[Targets]}, which means no projection",
        ([], _) => $"{Targets} is empty",
        (_, null) => $"target module {names[0]} is not supported; {Supported}",
        _ => $"the adapter's target {names[0]} is no projection of the model; they are "
            + string.Join(", ", Projection.All(model).Select(p => p.Module)),
    };

    private static Predicate<string> Exclusion(JsonObject json)
    {
        try
        {
            return Matcher(json, Excluded);
        }
        catch (RegexParseException e)
        {
            throw new InvalidDataException($"{Excluded} is the pattern {json[Excluded]}, which cannot be used: {e.Message}", e);
        }
    }

    private static Predicate<string> Matcher(JsonObject json, string key)
    {
        if (json[key] is JsonValue value && value.TryGetValue<string>(out var pattern))
            return Whole($@"\A(?:{pattern})\z").IsMatch;
        var names = Names(json, key);
        return module => names.Exists(name => Projection.Means(name, module));
    }

    // A busy machine can exceed any time limit, so only patterns that need backtracking get one.
    private static Regex Whole(string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
        }
        catch (NotSupportedException)
        {
            return new Regex(pattern, RegexOptions.CultureInvariant, PatternTimeout);
        }
    }

    private static List<string> Names(JsonObject json, string key) => json[key] is JsonArray list
        ? [.. list.Select(item => item is JsonValue value && value.TryGetValue<string>(out var name) ? name
            : throw new InvalidDataException($"{key} is not a list of names")).Distinct()]
        : throw new InvalidDataException($"{key} is neither a list of names nor a pattern");

    private static List<int>? LayersOf(JsonObject json) => json[Layers] switch
    {
        null or JsonArray { Count: 0 } => null,
        JsonArray => ConfigValues.Numbers<int>(json, Layers),
        _ => [json.Value<int>(Layers)!.Value],
    };

    private static Module[] ModulesOf(DecoderConfig model) =>
    [
        .. from found in Projection.InLayers(model).GroupBy(found => found.Projection.Module).SelectMany(same => same)
           let name = found.Projection.NameIn(found.Layer)
           select new Module(model.IsTextPart ? Multimodal.NamesOf(name) : [name], found.Layer, found.Projection),
    ];

    private static DecoderConfig AnyOf(Architecture family) => new()
    {
        Architecture = family,
        VocabSize = 1,
        HiddenSize = 1,
        IntermediateSize = 1,
        NumHiddenLayers = MostLayers,
        NumAttentionHeads = 1,
        NumKeyValueHeads = 1,
        HeadDim = 1,
        MaxPositionEmbeddings = 1,
        Recurrent = family.Recurrence == RecurrenceKind.None ? null : new([.. Enumerable.Range(0, MostLayers).Select(int.IsEvenInteger)], 2,
            family.Recurrence == RecurrenceKind.GatedDeltaNet ? new(1, 1, 1, 1) : null),
        LayerEmbeddingSize = family.Attention == AttentionKind.SharedKeys ? 1 : 0,
        IsTextPart = family.Attention != AttentionKind.Plain,
    };

    private sealed record Module(string[] Names, int Layer, Projection Projection)
    {
        public string Name => Names[0];

        public bool Is(Predicate<string> isMeant) => Array.Exists(Names, isMeant);
    }
}
