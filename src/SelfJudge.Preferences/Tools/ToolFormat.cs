using System.Text;
using System.Text.Json;
using SelfJudge.Preferences.Grammars;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Tools;

/// <summary>How a family of models writes calls of tools between two marks.</summary>
/// <param name="Opening">Empty if the whole answer is the call.</param>
internal sealed record ToolFormat(string Family, string Opening, string Closing)
{
    public static ToolFormat Qwen { get; } = new("Qwen", "<tool_call>", "</tool_call>") { Hint = "<tool_call>" };

    public static ToolFormat Mistral { get; } = new("Mistral", "[TOOL_CALLS]", "") { IsList = true, Separator = "," };

    public static ToolFormat Llama3 { get; } = new("Llama 3", "", "") { ArgumentsKey = "parameters", Separator = ";" };

    public static IReadOnlyList<ToolFormat> Known { get; } =
    [
        Qwen,
        Mistral,
        new("Qwen3.5", "<tool_call>", "</tool_call>") { Name = ("<function=", ">"), Arguments = Notation.Tags },
        new("Ministral 3", "[TOOL_CALLS]", "") { Name = ("", "[ARGS]") },
        new("Gemma 4", "<|tool_call>", "<tool_call|>") { Name = ("call:", ""), Arguments = Notation.Gemma },
        new("OLMo 3", "<function_calls>", "</function_calls>") { Name = ("", ""), Arguments = Notation.Keywords, Separator = "\n" },
        new("LFM2", "<|tool_call_start|>", "<|tool_call_end|>")
        {
            Name = ("", ""), Arguments = Notation.Keywords, IsList = true, Separator = ",", Hint = "<|tool_list_start|>",
        },
        new("Granite 3", "<|tool_call|>", "") { IsList = true, Separator = ",", Hint = "<|tool_call|>" },
        Llama3,
    ];

    /// <summary>What stands around the tool's name; null if a call is a JSON object with the key name.</summary>
    public (string Opening, string Closing)? Name { get; private init; }

    public string ArgumentsKey { get; private init; } = "arguments";

    public Notation Arguments { get; private init; } = Notation.Json;

    /// <summary>Whether the calls stand in square brackets.</summary>
    public bool IsList { get; private init; }

    /// <summary>What stands between calls; null if each has marks of its own.</summary>
    public string? Separator { get; private init; }

    /// <summary>What shows this format in the prompt of a template that offers tools but writes no calls.</summary>
    public string? Hint { get; private init; }

    /// <summary>Those of its texts that may be special tokens.</summary>
    public IEnumerable<string> Marks => new[] { Opening, Closing, Name?.Closing, Arguments.RawText?.Opening }.OfType<string>();

    /// <summary>The well-formed calls of offered tools in a text, and the text without them.</summary>
    public (List<ToolCall> Calls, string Text) Parse(string text, IReadOnlyList<ToolDefinition> tools)
    {
        var (calls, said) = (new List<ToolCall>(), new StringBuilder());
        var at = 0;
        for (var from = 0; from < text.Length && text.IndexOf(Opening, from, StringComparison.Ordinal) is >= 0 and var start;)
        {
            var reader = new CallReader(text, start, this, tools);
            if (reader.Read() is not [_, ..] found)
            {
                from = Opening == "" ? text.Length : start + 1;
                continue;
            }

            calls.AddRange(found);
            said.Append(text, at, start - at);
            from = at = reader.End;
        }

        return (calls, calls.Count == 0 ? text : $"{said}{text[at..]}".Trim());
    }

    /// <summary>Calls as a format with a <see cref="Hint"/> has them: marks and texts in turns, beginning with a mark.</summary>
    public IEnumerable<string> Write(IEnumerable<ToolCall> calls)
    {
        var written = calls.Select(call => Name is null
            ? $$"""{"name": {{TextGrammar.Json(call.Name)}}, "{{ArgumentsKey}}": {{call.Arguments}}}"""
            : $"{call.Name}({string.Join(", ", Keywords(JsonElement.Parse(call.Arguments)))})");
        return IsList ? [Opening, $"[{string.Join(", ", written)}]", Closing]
            : written.SelectMany(call => new[] { "\n", Opening, $"\n{call}\n", Closing }).Skip(1);

        static IEnumerable<string> Keywords(JsonElement arguments) => arguments.ValueKind == JsonValueKind.Object
            ? arguments.EnumerateObject().Select(argument => $"{argument.Name}={argument.Value.GetRawText()}") : [arguments.GetRawText()];
    }
}
