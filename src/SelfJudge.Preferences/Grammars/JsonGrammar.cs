using System.Numerics;
using System.Text.Json;

namespace SelfJudge.Preferences.Grammars;

/// <summary>
/// Turns a JSON schema into a grammar whose texts all fit the schema. Properties come in the schema's order, and no others are written. A
/// keyword that the grammar cannot enforce is refused.
/// </summary>
public sealed class JsonGrammar
{
    private readonly Dictionary<(string Schema, Notation), GrammarNode> _rules = [];
    private readonly Queue<(GrammarNode Rule, Schema Schema, Notation Notation)> _unbuilt = [];
    private readonly GrammarBuilder _nodes;
    private readonly TextGrammar _texts;
    private SchemaDocument _document = null!;
    private bool _isAnyOrder;

    /// <summary>For several schemas that are parts of one grammar.</summary>
    internal JsonGrammar(GrammarBuilder nodes) => (_nodes, _texts) = (nodes, new TextGrammar(nodes));

    /// <summary>The state before the first byte.</summary>
    /// <param name="opening">Fixed text before the value; <paramref name="closing"/> is the text after it.</param>
    /// <exception cref="ArgumentException">The schema is not well formed, or has a keyword that is not enforced.</exception>
    public static GrammarState Start(string schema, string opening = "", string closing = "")
    {
        var nodes = new GrammarBuilder();
        var value = new JsonGrammar(nodes).Rule(schema, Schema.Root(isStrict: true), Notation.Json, isAnyOrder: false);
        return nodes.Start(GrammarBuilder.Rule(end =>
            nodes.Literal(opening, nodes.Space(nodes.Call(value, closing.Length == 0 ? end : nodes.Space(nodes.Literal(closing, end)))))));
    }

    /// <param name="outer">What the value must fit as well. If it is not strict, it stands in for a schema that cannot be read.</param>
    /// <param name="isAnyOrder">Whether properties may come in any order.</param>
    internal GrammarNode Rule(string schema, Schema outer, Notation notation, bool isAnyOrder)
    {
        _rules.Clear();
        _isAnyOrder = isAnyOrder;
        var rule = Tried(outer, notation, () =>
        {
            _document = new SchemaDocument(JsonElement.Parse(schema), _nodes);
            return Body(outer.With("$ref", "#"), notation);
        });
        while (_unbuilt.TryDequeue(out var next))
            next.Rule.Next.Add(Tried(next.Schema.Child(null), next.Notation, () => Body(next.Schema, next.Notation)));
        return rule;
    }

    private GrammarNode Tried(Schema substitute, Notation notation, Func<GrammarNode> build)
    {
        try
        {
            return build();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or OverflowException
            || e is ArgumentException && !substitute.IsStrict && !_nodes.IsSpent)
        {
            return substitute.IsStrict ? throw new ArgumentException($"the schema is not well formed at {substitute.Path}: {e.Message}")
                : Body(substitute, notation);
        }
    }

    // A rule is built later, because it may refer to itself.
    private GrammarNode Value(Schema schema, Notation notation, GrammarNode next)
    {
        var text = JsonSerializer.Serialize(schema.Keywords);
        _nodes.Spend(text.Length / 20);
        if (!_rules.TryGetValue((text, notation), out var rule))
            _unbuilt.Enqueue((_rules[(text, notation)] = rule = new GrammarNode(), schema, notation));
        return _nodes.Call(rule, next);
    }

    private GrammarNode Body(Schema schema, Notation notation) => GrammarBuilder.Rule(end =>
        _document.Ways(schema).SelectMany(way => Values(way, notation, end)).ToList() is [_, ..] all ? _nodes.Either(all)
            : throw schema.Empty(schema.Keywords.Keys.Last()));

    private IEnumerable<GrammarNode> Values(Schema schema, Notation notation, GrammarNode end)
    {
        schema.Unenforced(Schema.Conditions);
        var (other, next) = notation == Notation.Tagged ? (notation.Inner, _nodes.Literal(notation.RawText!.Value.Closing, end))
            : (notation, end);
        if (schema.Values?.FindAll(value => schema.Allows(Schema.TypeOf(value))) is { } values)
        {
            values.ForEach(value => schema.UnenforcedFor(Schema.TypeOf(value)));
            return values.Select(value => value.ValueKind == JsonValueKind.String ? _texts.Constant(value.GetString()!, notation, end)
                : Word(TextGrammar.Json(value), other, next));
        }

        return schema.WrittenTypes.Where(type => type != "integer" || !schema.Allows("number") || !schema.Constrains(type))
            .Select(type => type switch
            {
                "object" => _nodes.Literal(other.Opening, Members(schema, other, _nodes.Space(_nodes.Literal(other.Closing, next)))),
                "array" => _nodes.Literal("[", Items(schema, other.Inner, _nodes.Space(_nodes.Literal("]", next)))),
                "string" => _texts.Of(schema, notation, end),
                "integer" or "number" => new NumberGrammar(_nodes, next).Of(schema, isWhole: type == "integer"),
                "boolean" => _nodes.Either(Word("true", other, next), Word("false", other, next)),
                _ => Word("null", other, next),
            });
    }

    private GrammarNode Word(string json, Notation notation, GrammarNode next) =>
        notation == Notation.Python && json switch { "true" => "True", "false" => "False", "null" => "None", _ => null } is { } python
            ? _nodes.Either(_nodes.Literal(json, next), _nodes.Literal(python, next)) : _nodes.Literal(json, next);

    private GrammarNode Members(Schema schema, Notation notation, GrammarNode end)
    {
        schema.Unenforced("patternProperties", "dependentRequired", "dependentSchemas", "dependencies");
        var (required, properties) = (schema.Required, schema.Properties);
        var others = schema["additionalProperties"] ?? schema["unevaluatedProperties"];
        var (least, most) = schema.Counts("minProperties", "maxProperties");
        var keys = _document.Flat(schema.Child(schema["propertyNames"])).Without("type");
        var names = properties.Keys.Union(required).ToList();
        var listed = keys.Values?.ConvertAll(key => $"{key}");
        if (names.Count > 0 && keys.Keywords.Count > 0 && names.Except(listed ?? []).Any())
            schema.Unenforced("propertyNames");
        if (names.Count == 0 && listed is null && schema.Child(others, ".*") is { IsNever: false } any)
        {
            if (least > 1)
                schema.Unenforced("minProperties"); // a key could come twice
            return List([], Member(null, keys, any, notation), (least, most), notation.Separator, end);
        }

        var members = (from name in names.Count == 0 ? listed ?? [] : names
                       let value = schema.Child(properties.TryGetValue(name, out var own) ? own : others, $".{name}")
                       where !value.IsNever || required.Contains(name)
                       select (Member(name, keys, value, notation), required.Contains(name))).ToList();
        if (least > required.Count || most < members.Count)
            schema.Unenforced(least > required.Count ? "minProperties" : "maxProperties");
        return Named(members, notation.Separator, end);
    }

    /// <param name="name">Null for any name that fits <paramref name="keys"/>.</param>
    private GrammarNode Member(string? name, Schema keys, Schema value, Notation notation) => GrammarBuilder.Rule(end =>
    {
        var rest = Value(value, notation.Inner, end);
        rest = _nodes.Literal(notation.BareKey?.Closing ?? ":", notation.Inner == Notation.Tagged ? rest : _nodes.Space(rest));
        if (notation.BareKey is not var (opening, _))
            return name is null ? Value(keys.With("type", "string"), notation, rest) : _texts.Constant(name, notation, rest);
        return _nodes.Literal(opening + name,
            name is null ? _texts.Bare(keys["pattern"] is null ? keys.With("pattern", @"^[\w.-]+$") : keys, rest) : rest);
    });

    // A state is the set of members that can no longer be written.
    private GrammarNode Named(List<(GrammarNode Rule, bool IsRequired)> members, string separator, GrammarNode end)
    {
        var (states, isAnyOrder) = (new Dictionary<BigInteger, GrammarNode>(), _isAnyOrder);
        return After(0);

        GrammarNode After(BigInteger past) => states.TryGetValue(past, out var state) ? state : states[past] = _nodes.Later(() =>
        {
            var left = Enumerable.Range(0, members.Count).Where(i => (past >> i).IsEven).ToList();
            var needed = left.FindIndex(i => members[i].IsRequired);
            var more = _nodes.Literal(past == 0 ? "" : separator, _nodes.Space(_nodes.Either(
                (isAnyOrder || needed < 0 ? left : left[..(needed + 1)]).Select(i =>
                    _nodes.Call(members[i].Rule, After(isAnyOrder ? past | BigInteger.One << i : (BigInteger.One << i + 1) - 1))))));
            return left.Count == 0 ? end : needed < 0 ? _nodes.Either(end, more) : more;
        });
    }

    private GrammarNode Items(Schema schema, Notation notation, GrammarNode end)
    {
        var isDraft7 = schema["items"]?.ValueKind == JsonValueKind.Array;
        var first = schema.List(isDraft7 ? "items" : "prefixItems").Select((item, i) => RuleOf(schema.Child(item, $"[{i}]"))).ToList();
        var stated = schema[isDraft7 ? "additionalItems" : "items"] ?? schema["unevaluatedItems"];
        var rest = schema.Child(stated, "[]");
        var (least, most) = schema.Counts("minItems", "maxItems");
        // A tuple is written whole and without further items, which its class would refuse.
        least = schema["minItems"] is null ? Math.Min(first.Count, most ?? int.MaxValue) : least;
        if (rest.IsNever || stated is null && first.Count >= Math.Max(1, least))
            most = least <= first.Count ? Math.Min(first.Count, most ?? int.MaxValue) : throw schema.Empty("minItems");
        schema.Unenforced(most <= 1 ? ["contains"] : ["contains", "uniqueItems"]);
        return List(first, most <= first.Count ? end : RuleOf(rest), (least, most), ",", end);

        GrammarNode RuleOf(Schema item) => GrammarBuilder.Rule(after => Value(item, notation, after));
    }

    private GrammarNode List(List<GrammarNode> first, GrammarNode rest, (int Least, int? Most) count, string separator, GrammarNode end)
    {
        var leading = Math.Min(Math.Max(1, first.Count), count.Most ?? int.MaxValue);
        var list = _nodes.Repeated(after => Item(leading, after), count.Least - leading, count.Most - leading, end);
        for (var i = leading - 1; i >= 0; i--)
            list = i < count.Least ? Item(i, list) : _nodes.Either(end, Item(i, list));
        return list;

        GrammarNode Item(int i, GrammarNode after) =>
            _nodes.Literal(i == 0 ? "" : separator, _nodes.Space(_nodes.Call(i < first.Count ? first[i] : rest, after)));
    }
}
