using System.Text.Json;

namespace SelfJudge.Preferences.Grammars;

/// <summary>The keywords of a JSON schema that constrain one value.</summary>
/// <param name="Path">The value's place, such as $.orders[].id.</param>
/// <param name="IsStrict">Whether a keyword that cannot be enforced is refused. Otherwise it is passed over.</param>
internal sealed record Schema(IReadOnlyDictionary<string, JsonElement> Keywords, string Path, bool IsStrict)
{
    private static readonly string[] OfAll = ["type", "nullable", "enum", "const", "$ref", "allOf", "anyOf", "oneOf"];
    private static readonly string[] OfNumbers = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"];

    private static readonly Dictionary<string, string[]> OfType = new()
    {
        ["object"] = ["properties", "required", "additionalProperties", "propertyNames", "minProperties", "maxProperties",
            "patternProperties", "unevaluatedProperties", "dependentRequired", "dependentSchemas", "dependencies"],
        ["array"] = ["items", "prefixItems", "additionalItems", "minItems", "maxItems", "uniqueItems", "contains", "unevaluatedItems"],
        ["string"] = ["minLength", "maxLength", "pattern", "format"],
        ["integer"] = OfNumbers,
        ["number"] = OfNumbers,
        ["boolean"] = [],
        ["null"] = [],
    };

    public static string[] Conditions { get; } = ["not", "if", "$dynamicRef", "$recursiveRef"];

    private static HashSet<string> Known { get; } = [.. OfAll, .. Conditions, .. OfType.Values.SelectMany(keywords => keywords)];

    /// <summary>Whether it plainly allows no value. zod writes an absent value so.</summary>
    public bool IsNever => Types is [] || this["not"] is { } not && Child(not).Keywords.Count == 0;

    /// <summary>Null if it names none.</summary>
    public List<string>? Types => this["type"] is not { } type ? null : [.. (type.ValueKind == JsonValueKind.Array ? List("type") : [type])
        .Select(name => $"{name}")];

    /// <summary>The types of which values are written. Without a stated type, they are those that the keywords speak of.</summary>
    public List<string> WrittenTypes => Types?.Find(name => !OfType.ContainsKey(name)) is { } unknown
        ? throw new ArgumentException($"the schema has the unknown type '{unknown}' at {Path}")
        : Types ?? (OfType.Keys.Where(Constrains).ToList() is [_, ..] spoken ? spoken : [.. OfType.Keys]);

    /// <summary>The values that it lists; null if it has no list.</summary>
    public List<JsonElement>? Values => this["const"] is { } only
        ? this["enum"] is null || List("enum").Exists(value => JsonElement.DeepEquals(value, only)) ? [only] : []
        : this["enum"] is null ? null : List("enum");

    public HashSet<string> Required => [.. List("required").Select(name => name.GetString()!)];

    public OrderedDictionary<string, JsonElement> Properties => new(this["properties"]?.EnumerateObject().Reverse()
        .DistinctBy(p => p.Name).Reverse().Select(p => KeyValuePair.Create(p.Name, p.Value)) ?? []);

    public JsonElement? this[string keyword] => Keywords.TryGetValue(keyword, out var value) ? value : null;

    /// <summary>A schema that allows anything.</summary>
    public static Schema Root(bool isStrict) => new(new Dictionary<string, JsonElement>(), "$", isStrict);

    public static string TypeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Number when double.IsInteger(value.GetDouble()) => "integer",
        JsonValueKind.True or JsonValueKind.False => "boolean",
        var kind => $"{kind}".ToLowerInvariant(),
    };

    public bool Allows(string type) => Types is not { } types || types.Contains(type) || type == "integer" && types.Contains("number");

    public bool Constrains(string type) => OfType[type].Any(Keywords.ContainsKey);

    public List<JsonElement> List(string keyword) => this[keyword]?.EnumerateArray().ToList() ?? [];

    /// <param name="json">Null allows anything.</param>
    /// <param name="step">What it adds to the path.</param>
    public Schema Child(JsonElement? json, string step = "") => json?.ValueKind switch
    {
        null or JsonValueKind.True => Root(IsStrict) with { Path = Path + step },
        JsonValueKind.False => Child(null, step).With("type", Array.Empty<string>()),
        _ => new(json.Value.EnumerateObject().Where(Counts).GroupBy(p => p.Name).ToDictionary(same => same.Key, same => same.Last().Value),
            Path + step, IsStrict),
    };

    public Schema With<T>(string keyword, T value) =>
        this with { Keywords = new Dictionary<string, JsonElement>(Keywords) { [keyword] = JsonSerializer.SerializeToElement(value) } };

    public Schema Without(params string[] keywords) =>
        this with { Keywords = Keywords.Where(entry => !keywords.Contains(entry.Key)).ToDictionary() };

    public (int Least, int? Most) Counts(string fewest, string most)
    {
        var counts = (Least: (int?)this[fewest]?.GetDouble() ?? 0, Most: (int?)this[most]?.GetDouble());
        return counts.Least < 0 || counts.Least > counts.Most ? throw Empty(fewest) : counts;
    }

    /// <summary>Refuses the first of these keywords that it has, if it is strict.</summary>
    public void Unenforced(params IEnumerable<string> keywords)
    {
        if (IsStrict && keywords.FirstOrDefault(Keywords.ContainsKey) is { } keyword)
            throw new ArgumentException($"the schema's keyword '{keyword}' is not enforced at {Path}: leave that constraint out, and "
                + "check it in your program");
    }

    public void UnenforcedFor(string type) => Unenforced(OfType[type]);

    public ArgumentException Empty(string keyword) => new($"no value fits the schema's '{keyword}' at {Path}");

    private static bool Counts(JsonProperty keyword) => Known.Contains(keyword.Name) && (keyword.Name, keyword.Value.ValueKind) is not
        (("nullable" or "uniqueItems" or "exclusiveMinimum" or "exclusiveMaximum", JsonValueKind.False)
            or ("additionalProperties" or "unevaluatedProperties" or "unevaluatedItems", JsonValueKind.True)
            or (not "const", JsonValueKind.Null));
}
