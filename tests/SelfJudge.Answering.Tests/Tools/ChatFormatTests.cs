using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Tests.Tools;

public sealed class ChatFormatTests
{
    private const string Call = "{% for c in m.tool_calls or [] %}{% set f = c.function %}", End = "{% endfor %}";

    [Theory]
    [InlineData("Ministral 3", Call + "[TOOL_CALLS]{{ f.name }}[ARGS]{{ f.arguments | tojson }}" + End, "g[ARGS]{\"a\": 2}")]
    [InlineData("Gemma 4", Call + "<|tool_call>call:{{ f.name }}{a:{{ f.arguments.a }} }<tool_call|>" + End, "call:g{a:2 }")]
    [InlineData("Qwen", "{% if tools %}{{ tools | tojson }} in <tool_call>{% endif %}", "\n<tool_call>\n{\"name\": \"g\", \"arguments\"")]
    [InlineData("LFM2", "{% if tools %}<|tool_list_start|>{{ tools | tojson }}{% endif %}", "<|tool_call_start|>[f(a=1), g(a=2)]")]
    [InlineData("Llama 3", Call + "{{ '' if loop.first else raise_exception('one') }}{{ {'name': f.name, 'parameters': f.arguments} "
        + "| tojson }}" + End, """{"a": 1}}|one|{"name": "g", "parameters": {"a": 2}}|two|""")]
    public void The_template_shows_its_format_and_is_given_earlier_calls_as_it_takes_them(string family, string turn, string expected)
    {
        var (format, text) = Rendered(turn, [new(Role.User, "go"),
            ToolTurns.Calling("", null, [("1", new("f", """{"a": 1}""")), ("2", new("g", """{"a": 2}"""))]),
            ToolTurns.Result("2", "two"), ToolTurns.Result("1", "one")]);
        Assert.Equal(family, format.Tools?.Family);
        Assert.Contains(expected, text);
    }

    [Theory]
    [InlineData("", "a|b|c|")]
    [InlineData("{{ raise_exception('late') if m.role == 'system' and not loop.first else '' }}", "a\n\nb|c|")]
    public void System_messages_are_joined_only_where_the_template_takes_one(string turn, string expected) =>
        Assert.Equal(expected, Rendered(turn, [new(Role.System, "a"), new(Role.System, "b"), new(Role.User, "c")]).Text);

    private static (ChatFormat Format, string Text) Rendered(string turn, List<Turn> turns)
    {
        var template = new JinjaTemplate("test", "{% for m in messages %}{{ m.content }}" + turn + "|" + End);
        var format = new ChatFormat(template);
        return (format, string.Concat(template.Render(format.Fitted(turns), TokenNames.None).Select(part => part.Text)));
    }
}
