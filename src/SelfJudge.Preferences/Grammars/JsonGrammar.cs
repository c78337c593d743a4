using System.Text.Encodings.Web;
using System.Text.Json;

namespace SelfJudge.Preferences.Grammars;

/// <summary>
/// Turns a JSON schema into a grammar whose texts all fit the schema. Properties come in the schema's order, and no others are written. A
/// keyword that the grammar cannot enforce is refused.
/// </summary>
public sealed class JsonGrammar
{
    private const int DeepestReference = 100;

    // Larger whole numbers lose digits in JavaScript.
    private const long LargestWhole = (1L << 53) - 1;

    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly string[] Notes =
        ["$schema", "$id", "$comment", "$defs", "definitions", "title", "description", "default", "examples", "deprecated"];

    private static readonly Dictionary<string, string[]> KeywordsOf = new()
    {
        ["object"] = ["properties", "required", "additionalProperties"],
        ["array"] = ["items", "minItems", "maxItems"],
        ["string"] = ["minLength", "maxLength"],
        ["integer"] = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"],
        ["number"] = [],
        ["boolean"] = [],
        ["null"] = [],
    };

    private static readonly JsonElement Anything = JsonElement.Parse("{}");

    private readonly JsonSyntax _syntax = new();
    private readonly Dictionary<string, GrammarNode> _rules = [];
    private readonly Queue<(GrammarNode Rule, JsonElement Schema)> _unbuilt = [];
    private readonly JsonElement _root;

    private JsonGrammar(JsonElement root) => _root = root;

    /// <summary>The state before the first byte.</summary>
    /// <param name="opening">Text that stands before the value, as <paramref name="closing"/> stands behind it.</param>
    /// <exception cref="ArgumentException">The schema is not well formed, or has a keyword that is not enforced.</exception>
    public static GrammarState Start(string schema, string opening = "", string closing = "")
    {
        try
        {
            var grammar = new JsonGrammar(JsonElement.Parse(schema));
            var syntax = grammar._syntax;
            var start = JsonSyntax.Rule(end => syntax.Literal(opening,
                syntax.Space(grammar.Referred("#", closing.Length == 0 ? end : syntax.Space(syntax.Literal(closing, end))))));
            while (grammar._unbuilt.TryDequeue(out var next))
                next.Rule.Next.Add(JsonSyntax.Rule(end => grammar.Value(next.Schema, end)));
            return GrammarState.Start(start);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or OverflowException)
        {
            throw new ArgumentException($"the schema is not well formed: {e.Message}");
        }
    }

    private GrammarNode Value(JsonElement schema, GrammarNode next)
    {
        List<string> keywords = schema.ValueKind == JsonValueKind.True ? []
            : [.. schema.EnumerateObject().Select(p => p.Name).Except(Notes)];
        if (keywords.Count == 0)
            return _syntax.Call(RuleOf("", JsonElement.Parse($$"""{"type": {{JsonSerializer.Serialize(KeywordsOf.Keys)}}}""")), next);
        if (Get(schema, "$ref") is { } reference)
            return Only(keywords, ["$ref"], () => Referred($"{reference}", next));
        if (Get(schema, "anyOf") is { } ways)
            return Only(keywords, ["anyOf"], () => Some("anyOf", ways.EnumerateArray().Select(way => Value(way, next))));
        var types = Get(schema, "type") is { } type ? ListOf(type).ConvertAll(name => $"{name}") : null;
        if (types?.Find(name => !KeywordsOf.ContainsKey(name)) is { } unknown)
            throw new ArgumentException($"the schema has the unknown type '{unknown}'");
        if (keywords.Find(keyword => keyword is "enum" or "const") is { } listing)
        {
            var values = listing == "const" ? [schema.GetProperty(listing)] : schema.GetProperty(listing).EnumerateArray().ToList();
            return Only(keywords, [listing, "type"], () => Some(listing, values.Where(value => types?.Exists(t => Is(value, t)) != false)
                .Select(value => _syntax.Literal(JsonSerializer.Serialize(value, Plain), next))));
        }
        types ??= [.. KeywordsOf.Where(kind => kind.Value.Intersect(keywords).Any()).Select(kind => kind.Key)];
        // Bounds hold for all numbers, and are enforced only for whole ones.
        var enforced = types.Where(name => name != "integer" || !types.Contains("number")).SelectMany(name => KeywordsOf[name]);
        return Only(keywords, ["type", .. enforced], () => Some("type", types.Select(name => OfType(name, schema, next))));
    }

    private GrammarNode OfType(string type, JsonElement schema, GrammarNode next) => type switch
    {
        "object" => Properties(schema, next),
        "array" => Items(schema, next),
        "string" => Text(schema, next),
        "integer" => Whole(schema, next),
        "number" => _syntax.Number(next),
        "boolean" => _syntax.Either(_syntax.Literal("true", next), _syntax.Literal("false", next)),
        _ => _syntax.Literal("null", next),
    };

    private GrammarNode Properties(JsonElement schema, GrammarNode next)
    {
        var properties = (Get(schema, "properties") ?? Anything).EnumerateObject().Reverse().DistinctBy(p => p.Name).ToList();
        var required = Get(schema, "required")?.EnumerateArray().Select(name => name.GetString()!).ToHashSet() ?? [];
        if (required.Except(properties.Select(property => property.Name)).FirstOrDefault() is { } missing)
            throw new ArgumentException($"the schema requires '{missing}', which is not among its properties");
        if (properties.Count == 0 && (Get(schema, "additionalProperties") ?? Anything) is { ValueKind: not JsonValueKind.False } values)
            return _syntax.Members("{", JsonSyntax.Rule(end =>
                _syntax.Text(0, null, _syntax.Literal(":", _syntax.Space(Value(values, end))))), 0, null, "}", next);
        // From the last property backwards: where to go on if none has been written yet, and if one has.
        var first = _syntax.Space(_syntax.Literal("}", next));
        var later = first;
        foreach (var property in properties)
        {
            var member = _syntax.Space(_syntax.Literal($"{JsonSerializer.Serialize(property.Name, Plain)}:",
                _syntax.Space(Value(property.Value, later))));
            first = required.Contains(property.Name) ? member : _syntax.Either(member, first);
            later = required.Contains(property.Name) ? _syntax.Literal(",", member) : _syntax.Either(_syntax.Literal(",", member), later);
        }
        return _syntax.Literal("{", first);
    }

    private GrammarNode Items(JsonElement schema, GrammarNode next)
    {
        var (least, most) = Counts(schema, "minItems", "maxItems");
        return _syntax.Members("[", JsonSyntax.Rule(end => Value(Get(schema, "items") ?? Anything, end)), least, most, "]", next);
    }

    private GrammarNode Text(JsonElement schema, GrammarNode next)
    {
        var (least, most) = Counts(schema, "minLength", "maxLength");
        return _syntax.Text(least, most, next);
    }

    private GrammarNode Whole(JsonElement schema, GrammarNode next)
    {
        double Bound(string keyword, double none) => Get(schema, keyword)?.GetDouble() ?? none;
        var least = new[] { -LargestWhole, Math.Ceiling(Bound("minimum", double.MinValue)),
            Math.Floor(Bound("exclusiveMinimum", double.MinValue)) + 1 }.Max();
        var most = new[] { LargestWhole, Math.Floor(Bound("maximum", double.MaxValue)),
            Math.Ceiling(Bound("exclusiveMaximum", double.MaxValue)) - 1 }.Min();
        return least <= most ? _syntax.Whole((long)least, (long)most, next) : throw Empty("minimum");
    }

    private GrammarNode Referred(string reference, GrammarNode next)
    {
        var schema = Resolve(reference);
        if (!_rules.ContainsKey(reference))
            CheckProgress(schema, [reference], []);
        return _syntax.Call(RuleOf(reference, schema), next);
    }

    // A rule is built later, because it may refer to itself.
    private GrammarNode RuleOf(string name, JsonElement schema)
    {
        if (!_rules.TryGetValue(name, out var rule))
            _unbuilt.Enqueue((_rules[name] = rule = new GrammarNode(), schema));
        return rule;
    }

    // A rule that comes back to itself before it has read a byte would never read one.
    private void CheckProgress(JsonElement schema, List<string> entered, HashSet<string> checkedAlready)
    {
        if (Get(schema, "$ref")?.GetString() is { } reference)
        {
            if (entered.Contains(reference) || entered.Count > DeepestReference)
                throw new ArgumentException($"the schema's $ref {reference} leads only back to itself");
            if (checkedAlready.Add(reference))
                CheckProgress(Resolve(reference), [.. entered, reference], checkedAlready);
        }
        foreach (var way in Get(schema, "anyOf")?.EnumerateArray().ToList() ?? [])
            CheckProgress(way, entered, checkedAlready);
    }

    private JsonElement Resolve(string reference)
    {
        var steps = Uri.UnescapeDataString(reference).Split('/');
        var found = steps[0] == "#" ? _root : (JsonElement?)null;
        foreach (var step in steps.Skip(1).Select(step => step.Replace("~1", "/").Replace("~0", "~")))
            found = found is { } above ? Get(above, step) : null;
        return found ?? throw new ArgumentException($"the schema's $ref {reference} names nothing within the schema");
    }

    private GrammarNode Some(string keyword, IEnumerable<GrammarNode> ways) =>
        ways.ToList() is [_, ..] all ? _syntax.Either(all) : throw Empty(keyword);

    private static GrammarNode Only(List<string> keywords, string[] enforced, Func<GrammarNode> build) =>
        keywords.Except(enforced).FirstOrDefault() is not { } other ? build()
            : throw new ArgumentException($"the schema's keyword '{other}' is not enforced here: leave it out");

    private static (int Least, int? Most) Counts(JsonElement schema, string fewest, string most)
    {
        var counts = (Least: Get(schema, fewest)?.GetInt32() ?? 0, Most: Get(schema, most)?.GetInt32());
        return counts.Least < 0 || counts.Least > counts.Most ? throw Empty(fewest) : counts;
    }

    private static bool Is(JsonElement value, string type) => (value.ValueKind, type) switch
    {
        (JsonValueKind.Number, "integer") => double.IsInteger(value.GetDouble()),
        (JsonValueKind.True or JsonValueKind.False, _) => type == "boolean",
        var (kind, _) => type.Equals($"{kind}", StringComparison.OrdinalIgnoreCase),
    };

    private static List<JsonElement> ListOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [value];

    private static JsonElement? Get(JsonElement schema, string keyword) =>
        schema.ValueKind == JsonValueKind.Object && schema.TryGetProperty(keyword, out var value) ? value : null;

    private static ArgumentException Empty(string keyword) => new($"no value fits the schema's '{keyword}'");
}
