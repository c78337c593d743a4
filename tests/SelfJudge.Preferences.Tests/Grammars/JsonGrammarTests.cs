using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Json.Schema;
using SelfJudge.Preferences.Grammars;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Grammars;

/// <summary>The oracle is the validator JsonSchema.Net.</summary>
public sealed class JsonGrammarTests
{
    private const string Order = """
        {"type": "object", "required": ["id", "tags"], "additionalProperties": false, "title": "an order", "properties": {
          "note": {"type": ["string", "null"], "minLength": 1, "maxLength": 3},
          "id": {"type": "integer", "exclusiveMinimum": -12.5, "maximum": 1203},
          "pré \"x\"": {"enum": ["a\nb", 7, {"k": [true]}]},
          "tags": {"type": "array", "minItems": 1, "maxItems": 3, "items": {"anyOf": [{"type": "number"}, {"const": "x"}]}},
          "paid": {"type": "boolean"}}}
        """;

    private const string Tree = """
        {"$ref": "#/$defs/a~1b", "$defs": {"a/b": {"type": "object", "properties": {
          "kind": {"type": "string", "enum": ["leaf", 3]}, "children": {"type": "array", "maxItems": 2, "items": {"$ref": "#"}}}}}}
        """;

    [SlowTheory]
    [InlineData(Order)]
    [InlineData(Tree)]
    [InlineData("""{"type": "object"}""")]
    [InlineData("""{"type": "object", "additionalProperties": {"type": "array", "items": true, "maxItems": 0}}""")]
    public void A_thousand_random_texts_of_the_grammar_fit_the_schema(string schema)
    {
        var validator = JsonSchema.FromText(schema, new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() });
        var start = JsonGrammar.Start(schema);
        var random = new Random(1);
        var texts = Enumerable.Range(0, 1000).Select(_ => RandomSchemas.Walk(start, random)).ToList();
        Assert.All(texts, text =>
            Assert.True(validator.Evaluate(JsonElement.Parse(text, new JsonDocumentOptions { MaxDepth = 1000 })).IsValid, text));
        Assert.True(texts.Distinct().Count() > 200);
    }

    [Theory]
    [InlineData(Order, """{"id":1,"tags":["x"]}""", true)]
    [InlineData(Order, "{\n  \"note\": \"\\u00e9😀\\n\",\n  \"id\": -12, \"tags\": [\n    -0.5e+3, 0\n  ], \"paid\": true\n}", true)]
    [InlineData(Order, """{"id":1,"tags":["x"]""", false)]
    [InlineData(Order, """{"id":01,"tags":["x"]}""", false)]
    [InlineData(Order, """{"note":"abcd","id":1,"tags":["x"]}""", false)]
    [InlineData(Tree, """{"children":[{},{"kind":"leaf","children":[{}]}]}""", true)]
    [InlineData("""{"type": "string", "nullable": true, "maxLength": 2000000000}""", "null", true)]
    [InlineData("""{"format": "date"}""", "\"2024-02-29\"", true)]
    [InlineData("""{"format": "date"}""", "\"2100-02-29\"", false)]
    [InlineData("""{"items": [{"const": 1}, {"const": 2}]}""", "[1, 2]", true)]
    [InlineData("true", """[{"a": null}, "\ud83d"]""", false)]
    public void It_allows_what_people_write(string schema, string text, bool isAllowed) => Assert.Equal(isAllowed, Allows(schema, text));

    [Theory]
    [InlineData(-1200, 1200)]
    [InlineData(7, 7)]
    [InlineData(-130, -9)]
    [InlineData(199, 1001)]
    public void Whole_numbers_are_allowed_exactly_within_their_bounds(int least, int most)
    {
        var start = JsonGrammar.Start($$"""{"type": "integer", "minimum": {{least}}, "exclusiveMaximum": {{most + 1}}}""");
        Assert.Equal(Enumerable.Range(least, most - least + 1),
            Enumerable.Range(-2000, 4001).Where(n => start.After(Encoding.UTF8.GetBytes($"{n}"))?.IsComplete == true));
    }

    [Theory]
    [InlineData("""{"properties": {"a": {"items": {"pattern": "(a)\\1"}}}}""", "'pattern' is not enforced at $.a[]")]
    [InlineData("""{"pattern": "^[ab]*a[ab]{30}$"}""", "'pattern' is not enforced")]
    [InlineData("""{"uniqueItems": true}""", "'uniqueItems' is not enforced")]
    [InlineData("""{"properties": {"a": {"oneOf": [{"type": "number"}, {"type": "integer"}]}}}""", "'oneOf' is not enforced at $.a")]
    [InlineData("""{"enum": ["a"], "minLength": 2}""", "'minLength' is not enforced")]
    [InlineData("""{"additionalProperties": false, "required": ["a"]}""", "no value fits")]
    [InlineData("""{"anyOf": [{"$ref": "#"}, {"type": "null"}]}""", "leads only back to itself")]
    [InlineData("""{"$ref": "other.json"}""", "names nothing within the schema")]
    [InlineData("""{"type": "integer", "minimum": 2, "maximum": 1}""", "no value fits")]
    [InlineData("""{"type": "text"}""", "unknown type 'text'")]
    [InlineData("""{"items": 3}""", "not well formed")]
    public void What_cannot_be_enforced_is_refused_by_name(string schema, string problem) =>
        Assert.Contains(problem, Assert.Throws<ArgumentException>(() => JsonGrammar.Start(schema)).Message);

    [SlowFact]
    public void Random_texts_fit_random_schemas()
    {
        var random = new Random(1);
        for (var i = 0; i < 150; i++)
        {
            var schema = RandomSchemas.Draw(random, 2);
            var start = JsonGrammar.Start(schema);
            RandomSchemas.Check(schema, Enumerable.Range(0, 10).Select(_ => RandomSchemas.Walk(start, random)));
        }
    }

    // The oracle is .NET's Regex.
    [Theory]
    [InlineData("a.b")]
    [InlineData(@"^(?!\.)(?!.*\.\.)[a.]*b$")]
    [InlineData(@"^(?!^[a.]*$)a?b*\.?[^a]{1,2}$")]
    [InlineData("(^|é)(?<x>a|bb)+?($|[.])")]
    [InlineData(@"^(?=.*b)(a?){2}\p{L}{2,}$|^$")]
    public void A_pattern_allows_exactly_the_texts_that_match(string pattern)
    {
        var start = JsonGrammar.Start(JsonSerializer.Serialize(new { pattern, maxLength = 4 }));
        List<string> texts = [""];
        for (var i = 0; texts[i].Length < 5; i++)
            texts.AddRange([.. "ab.é".Select(next => texts[i] + next)]);
        Assert.Equal(texts.Where(text => text.Length <= 4 && Regex.IsMatch(text, pattern)),
            texts.Where(text => start.After(Encoding.UTF8.GetBytes($"\"{text}\"")) is not null));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(-10.05, -0.3)]
    [InlineData(-0.07, 12.5)]
    public void Fractions_are_allowed_exactly_within_their_bounds(double least, double most)
    {
        var start = JsonGrammar.Start(JsonSerializer.Serialize(new { minimum = least, exclusiveMaximum = most }));
        var numbers = Enumerable.Range(-2000, 4001).Select(n => n / 100.0).ToList();
        Assert.Equal(numbers.Where(n => n >= least && n < most),
            numbers.Where(n => start.After(JsonSerializer.SerializeToUtf8Bytes(n))?.IsComplete == true));
    }

    [Fact]
    public void A_schema_that_doubles_at_every_level_is_too_large()
    {
        var levels = Enumerable.Range(1, 30).Select(i => $$"""{"anyOf": [{"$ref": "#/of/{{i}}"}, {"$ref": "#/of/{{i}}"}]}""");
        What_cannot_be_enforced_is_refused_by_name($$"""{"$ref": "#/of/0", "of": [{{string.Join(',', levels)}}, {}]}""", "too large");
    }

    private static bool Allows(string schema, string text) =>
        JsonGrammar.Start(schema).After(Encoding.UTF8.GetBytes(text))?.IsComplete == true;
}
