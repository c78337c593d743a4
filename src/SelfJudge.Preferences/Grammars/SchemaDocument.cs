using System.Text.Json;

namespace SelfJudge.Preferences.Grammars;

/// <summary>Follows the references of a JSON schema, and joins the parts that hold for one value.</summary>
internal sealed class SchemaDocument(JsonElement root, GrammarBuilder nodes)
{
    private const int Deepest = 100;

    /// <summary>The same constraints without $ref and allOf.</summary>
    public Schema Flat(Schema schema, int depth = 0)
    {
        if (depth > Deepest)
            throw new ArgumentException($"the schema's $ref at {schema.Path} leads only back to itself");
        nodes.Spend(5);
        var parts = schema["$ref"] is { } reference ? [Resolve($"{reference}"), .. schema.List("allOf")] : schema.List("allOf");
        return parts.Aggregate(schema.Without("$ref", "allOf"), (all, part) => Both(all, Flat(schema.Child(part), depth + 1)));
    }

    /// <summary>The ways to satisfy a schema, none of which has a choice left.</summary>
    public List<Schema> Ways(Schema schema, int depth = 0)
    {
        if (schema["nullable"] is not null)
            return [.. Ways(schema.Without("nullable"), depth + 1), schema.Child(null).With("type", "null")];
        if ((schema["$ref"] ?? schema["allOf"]) is not null)
            return Ways(Flat(schema, depth), depth + 1);
        if (Array.Find(["anyOf", "oneOf"], schema.Keywords.ContainsKey) is not { } choice)
            return schema.IsNever ? [] : [schema];
        var ways = schema.List(choice).ConvertAll(way =>
            Ways(schema.Child(way), depth + 1).SelectMany(leaf => Ways(Both(schema.Without(choice), leaf), depth + 1)).ToList());
        if (choice == "oneOf" && schema.IsStrict
            && ways.Where((own, i) => ways.Take(i).SelectMany(other => other).Any(a => own.Exists(b => !AreDisjoint(a, b)))).Any())
            schema.Unenforced(choice);
        return [.. ways.SelectMany(way => way)];
    }

    // By type, by listed values, or by those of a required property, which is a union's discriminator.
    private bool AreDisjoint(Schema a, Schema b)
    {
        nodes.Spend(5);
        return Common(a, b) is [] || ListOthers(a, b) || a.Types is ["object"] && a.Required.Union(b.Required).Any(name =>
            a.Properties.TryGetValue(name, out var x) && b.Properties.TryGetValue(name, out var y)
                && ListOthers(Flat(a.Child(x)), Flat(b.Child(y))));

        bool ListOthers(Schema x, Schema y) => x.Values is { } some && y.Values is { } others && Shared(some, others) is [];
    }

    private List<JsonElement> Shared(List<JsonElement> a, List<JsonElement> b)
    {
        nodes.Spend((int)(a.Count / 10.0 * b.Count));
        return a.FindAll(value => b.Exists(other => JsonElement.DeepEquals(value, other)));
    }

    private static List<string>? Common(Schema a, Schema b) => a.Types is { } some && b.Types is { } others
        ? [.. some.Union(others).Where(type => a.Allows(type) && b.Allows(type))] : null;

    private Schema Both(Schema a, Schema b)
    {
        nodes.Spend(5);
        if (a.Keywords.Count == 0)
            return b;
        // These keywords speak of what their own schema does not name.
        foreach (var (one, other) in new[] { (a, b), (b, a) })
        {
            if (other.Properties.Keys.Except(one.Properties.Keys).Any())
                one.Unenforced("additionalProperties");
            if (other["prefixItems"] is not null)
                one.Unenforced("items");
        }

        var both = b.Keywords.Aggregate(a, (all, entry) => all.With(entry.Key,
            a[entry.Key] is { } own && !JsonElement.DeepEquals(own, entry.Value) ? Joined(entry.Key, a, b) : entry.Value));
        nodes.Spend(both.Keywords.Values.Sum(value => value.GetRawText().Length) / 20);
        return both.Without("nullable");
    }

    private object? Joined(string keyword, Schema a, Schema b)
    {
        JsonElement[] both = [a.Keywords[keyword], b.Keywords[keyword]];
        object? joined = keyword switch
        {
            "type" => Common(a, b),
            "required" => a.Required.Union(b.Required),
            "enum" => Shared(a.List(keyword), b.List(keyword)),
            "properties" => a.Properties.Concat(b.Properties).GroupBy(p => p.Key, p => p.Value)
                .ToDictionary(same => same.Key, same => new { allOf = same.ToList() }),
            "exclusiveMinimum" or ['m', 'i', 'n', ..] => both.MaxBy(bound => bound.GetDouble()),
            "exclusiveMaximum" or ['m', 'a', 'x', ..] => both.MinBy(bound => bound.GetDouble()),
            _ => null,
        };
        if (joined is null)
            b.Unenforced(keyword);
        return joined ?? both[0];
    }

    private JsonElement Resolve(string reference)
    {
        var steps = Uri.UnescapeDataString(reference).Split('/');
        var found = steps[0] == "#" ? root : (JsonElement?)null;
        foreach (var step in steps.Skip(1).Select(step => step.Replace("~1", "/").Replace("~0", "~")))
            found = found switch
            {
                { ValueKind: JsonValueKind.Object } keys when keys.TryGetProperty(step, out var value) => value,
                { ValueKind: JsonValueKind.Array } items when ushort.TryParse(step, out var i) && i < items.GetArrayLength() => items[i],
                _ => null,
            };
        return found ?? throw new ArgumentException($"the schema's $ref {reference} names nothing within the schema");
    }
}
