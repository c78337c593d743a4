using System.Text;
using System.Text.Json;
using Json.Schema;
using SelfJudge.Preferences.Grammars;

namespace SelfJudge.Preferences.Tests.Grammars;

/// <summary>Schemas in the shapes of pydantic, zod and .NET, a writer that draws bytes at random, and JsonSchema.Net's verdict.</summary>
internal static class RandomSchemas
{
    private static readonly byte[][] RawEnds = [[.. "<|\"|>"u8], [.. "\n</parameter>"u8]];

    private static readonly string[] Leaves =
    [
        """{"type": "string", "x-note": 1, "readOnly": true}""", """{"type": ["boolean", "null"], "maxLength": 1}""",
        """{"type": "string", "pattern": "^[^a-z]{2}-\\d+$", "maxLength": 6}""", """{"enum": ["it's", "12", 7, null]}""",
        """{"type": "number", "exclusiveMinimum": -0.25, "maximum": 40}""", """{"type": "string", "pattern": "^\\d$"}""",
        """{"type": "integer", "minimum": -7, "maximum": 90, "multipleOf": 5}""", """{"type": "string", "maxLength": 2}""",
        """{"allOf": [{"type": "number", "minimum": 1}, {"type": "integer", "minimum": 3, "maximum": 4}]}""",
        .. "date time date-time duration uuid email uri ipv4 ipv6".Split().Select(name => $$"""{"type": "string", "format": "{{name}}"}"""),
    ];

    private static readonly string[] Branches =
    [
        """{"type": "object", "properties": {"a": @, "b": @, "c": false}, "required": ["b"], "additionalProperties": false}""",
        """{"type": "object", "propertyNames": {"enum": ["x", "y"]}, "additionalProperties": @}""",
        """{"type": "object", "propertyNames": {"pattern": "^k\\d$"}, "additionalProperties": @, "maxProperties": 1}""",
        """{"type": "array", "prefixItems": [@, @], "minItems": 2, "maxItems": 2}""", """{"type": "array", "items": @, "maxItems": 2}""",
        """{"anyOf": [{"not": {}}, @, {"type": "null"}], "default": null}""",
        """
        {"type": "object", "required": ["kind"], "discriminator": {"propertyName": "kind"},
         "oneOf": [{"properties": {"kind": {"const": "cat"}, "v": @}}, {"properties": {"kind": {"const": "dog"}, "v": @}}]}
        """,
    ];

    public static string Draw(Random random, int depth) => depth == 0 || random.Next(4) == 0 ? random.GetItems(Leaves, 1)[0]
        : random.GetItems(Branches, 1)[0].Split('@').Aggregate((before, after) => before + Draw(random, depth - 1) + after);

    public static void Check(string schema, IEnumerable<string> texts)
    {
        var validator = JsonSchema.FromText(schema, new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() });
        foreach (var text in texts)
            Assert.True(validator.Evaluate(JsonElement.Parse(text), new() { RequireFormatValidation = true }).IsValid, $"{text}\n{schema}");
    }

    // Half of the steps close something if they can, or strings would rarely end.
    public static string Walk(GrammarState state, Random random)
    {
        var bytes = new List<byte>();
        while (!state.IsComplete || random.Next(2) == 0)
        {
            var allowed = Enumerable.Range(0, 256).Select(b => (byte)b).Where(b => state.After([b]) is not null).ToList();
            if (allowed.Count == 0 && state.IsComplete)
                break;
            if (allowed.Count == 256 && Array.Find(RawEnds, mark => state.After([.. mark, 0]) is null) is { } end)
            {
                byte[] raw = [.. "a <b> \"é\"\n"u8, .. end];
                bytes.AddRange(raw);
                state = state.After(raw)!;
                continue;
            }
            var closing = allowed.FindAll(b => "\"']})\\".Contains((char)b));
            var among = closing.Count > 0 && random.Next(2) == 0 ? closing : allowed;
            bytes.Add(among[random.Next(among.Count)]);
            state = state.After([bytes[^1]])!;
        }
        return new UTF8Encoding(false, throwOnInvalidBytes: true).GetString([.. bytes]);
    }
}
