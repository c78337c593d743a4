using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Tools;

namespace SelfJudge.Answering.Tests.Tools;

public sealed class ReplyParserTests
{
    private const string Call = """{"name": "f", "arguments": {"a": "</tool_call>"}}""", Called = """f{"a": "</tool_call>"}""";

    [Theory]
    [InlineData("qwen", $"<think>\nhm <b>\n</think>\n\nI look.\n<tool_call>\n{Call}\n</tool_call>", "hm <b>", "I look.", Called)]
    [InlineData("qwen", $"<tool_call>{Call}</tool_call>\n<tool_call>{{\"name\": \"g\"}}", "", "", Called + "g{}")]
    [InlineData("qwen", $"<tool_call>{Call}</tool_call> Done.", "", "Done.", Called)]
    [InlineData("qwen", $"<think>or <tool_call>{Call}", $"or <tool_call>{Call}", "", "")]
    [InlineData("qwen", "So: <tool_call>{\"name\": \"f\", \"argu", "", "So: <tool_call>{\"name\": \"f\", \"argu", "")]
    [InlineData("qwen", "<tool_call>{\"name\": \"unknown\"}</tool_call>", "", "<tool_call>{\"name\": \"unknown\"}</tool_call>", "")]
    [InlineData("qwen", " a <think>b</think> <tool_ ", "", " a <think>b</think> <tool_ ", "")]
    [InlineData("qwen", $"<tool_call>{Call}</tool_call> Then: <tool_call>{Call}</tool_call>", "", "Then:", Called + Called)]
    [InlineData("qwen", $"<tool_call>{{}}</tool_call><tool_call>{Call}</tool_call>", "", "<tool_call>{}</tool_call>", Called)]
    [InlineData("qwen", "<thi", "", "<thi", "")]
    [InlineData("mistral", $"[TOOL_CALLS] [{Call}, {{\"name\": \"g\", \"arguments\": {{}}, \"id\": \"x\"}}]", "", "", Called + "g{}")]
    [InlineData("mistral", "[TOOL_CALLS] []", "", "[TOOL_CALLS] []", "")]
    [InlineData("llama", " {\"name\": \"f\", \"parameters\": {\"é\": 1}}; {\"name\": \"g\"}", "", "", "f{\"é\": 1}g{}")]
    [InlineData("llama", $"Write {Call}", "", $"Write {Call}", "")]
    [InlineData("llama", "{\"name\": \"Ann\"}", "", "{\"name\": \"Ann\"}", "")]
    [InlineData("begun", "\nhm\n</think>\n\nYes. ", "hm", "Yes. ", "")]
    public void A_reply_has_the_same_parts_wherever_it_is_cut(string kind, string reply, string thoughts, string text, string calls)
    {
        var format = kind switch { "qwen" => ToolFormat.Qwen, "mistral" => ToolFormat.Mistral, "llama" => ToolFormat.Llama3, _ => null };
        for (var size = 1; size <= reply.Length; size++)
        {
            var parser = new ReplyParser(format is null ? Thinking.Begun : Thinking.Possibly,
                format is null ? null : new ToolOffer(format, [new("f"), new("g")], 9));
            var pieces = reply.Chunk(size).ToList();
            var parts = pieces.Select((piece, i) => parser.Feed(new string(piece), i == pieces.Count - 1)).ToList();
            Assert.Equal((thoughts, text, calls), (string.Concat(parts.Select(p => p.Thoughts)), string.Concat(parts.Select(p => p.Text)),
                string.Concat(parts.SelectMany(p => p.Calls).Select(call => call.Name + call.Arguments))));
        }
    }

    [Fact]
    public void Text_is_passed_on_as_soon_as_it_cannot_be_a_mark()
    {
        var parser = new ReplyParser(Thinking.Possibly, new ToolOffer(ToolFormat.Qwen, [], 1));
        Assert.Equal(["One", " two", " <b"], "One| two <|b".Split('|').Select(piece => parser.Feed(piece, false).Text));
    }
}
