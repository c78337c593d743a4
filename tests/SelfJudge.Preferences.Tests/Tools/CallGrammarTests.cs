using System.Text;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Tests.Grammars;
using SelfJudge.Preferences.Tools;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Preferences.Tests.Tools;

public sealed class CallGrammarTests
{
    private const string Trip = """
        {"required": ["port"], "properties": {"port": {"type": "string"}, "crew": {"items": {"type": "boolean"}, "uniqueItems": true}}}
        """;

    public static TheoryData<string> Families => [.. ToolFormat.Known.Select(format => format.Family)];

    [SlowTheory]
    [MemberData(nameof(Families))]
    public void Whatever_the_grammar_allows_is_read_as_calls_that_fit_their_schema(string family)
    {
        var random = new Random(2);
        for (var i = 0; i < 30; i++)
        {
            var schema = $$"""
                {"properties": {"z": {{RandomSchemas.Draw(random, 1)}}, "a": {{RandomSchemas.Draw(random, 0)}} }, "required": ["z"]}
                """;
            var grammar = Of(family, schema);
            var reply = RandomSchemas.Walk(grammar.Start(isDemanded: i % 2 == 0), random);
            var (calls, text) = grammar.Format.Parse(reply, grammar.Tools);
            Assert.True(calls.Count > 0 && text == "", reply);
            RandomSchemas.Check(schema, calls.Select(call => call.Arguments));
        }
    }

    [Theory]
    [InlineData("Qwen", "<tool_call>\n{\"name\": \"f\", \"arguments\": {\"crew\":[true],\"port\":\"7\"}}\n</tool_call>")]
    [InlineData("Qwen3.5", "<tool_call>\n<function=f>\n<parameter=crew>\n[true]\n</parameter>\n<parameter=port>\n7\n</parameter>\n"
        + "</function>\n</tool_call>")]
    [InlineData("Ministral 3", """[TOOL_CALLS]f[ARGS]{"crew":[true],"port":"7"}""")]
    [InlineData("Gemma 4", """<|tool_call>call:f{crew:[true],port:<|"|>7<|"|>}<tool_call|>""")]
    [InlineData("LFM2", "<|tool_call_start|>[f(crew=[True], port='7')]<|tool_call_end|>")]
    [InlineData("OLMo 3", """<function_calls>f(crew=[true], port="7")</function_calls>""")]
    [InlineData("Granite 3", """<|tool_call|>[{"name": "f", "arguments": {"crew":[true],"port":"7"}}]""")]
    public void A_free_reply_is_held_only_within_its_call(string family, string call)
    {
        var grammar = Of(family, Trip);
        var watch = new CallWatch(grammar.Format, grammar.Start(isDemanded: false), reply => reply);
        var held = Encoding.UTF8.GetBytes($"So {call} ok").Select(next => watch.After([next]) is not null).ToList();
        Assert.Equal(call.Length - grammar.Format.Opening.Length, held.Count(isHeld => isHeld));
        Assert.Equal("""{"crew":[true],"port":"7"}""", Assert.Single(grammar.Format.Parse(call, grammar.Tools).Calls).Arguments);
    }

    [Theory]
    [InlineData(Trip, """{"port":"a","crew":[true,true]}""", true)]
    [InlineData(Trip, """{"port":"a","crew":[1]}""", false)]
    [InlineData(Trip, "{}", false)]
    [InlineData("""{"properties": {"a": {"type": "str"}}, "required": ["a"]}""", """{"a":1}""", true)]
    [InlineData("""{"type": "object", "properties": {}}""", """{"a":1}""", false)]
    public void Only_the_keyword_that_cannot_be_enforced_is_passed_over(string schema, string arguments, bool isAllowed) => Assert.Equal(
        isAllowed, Of("Ministral 3", schema).Start(true).After(Encoding.UTF8.GetBytes($"[TOOL_CALLS]f[ARGS]{arguments}")) is not null);

    [Theory]
    [InlineData("7", true)]
    [InlineData("[TOOL_CALLS]f[ARGS]{}[TOOL_CALLS]f[ARGS]{}", true)]
    [InlineData("Seven", false)]
    public void With_a_response_format_the_reply_is_calls_or_that_json(string reply, bool isAllowed) => Assert.Equal(isAllowed,
        Of("Ministral 3", "{}").Start(false, """{"const": 7}""").After(Encoding.UTF8.GetBytes(reply))?.IsComplete == true);

    private static CallGrammar Of(string family, string schema) =>
        CallGrammar.Parse(new CallGrammar(family, [new("f", null, JsonNode.Parse(schema)!.AsObject())]).ToJson());
}
