using System.Text;
using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Tools;

/// <summary>How a family of models writes calls of tools: JSON with the key name, between two marks.</summary>
/// <param name="Opening">Empty if the whole answer is the call.</param>
/// <param name="IsList">Whether one list holds all calls.</param>
internal sealed record ToolFormat(string Opening, string Closing, string ArgumentsKey, bool IsList = false)
{
    public static ToolFormat Qwen { get; } = new("<tool_call>", "</tool_call>", "arguments");

    public static ToolFormat Mistral { get; } = new("[TOOL_CALLS]", "", "arguments", IsList: true);

    public static ToolFormat Llama3 { get; } = new("", "", "parameters");

    /// <summary>The format in which a text has a call of a tool with this first argument; null if it is none that is known.</summary>
    public static ToolFormat? Find(string text, string tool, string argument)
    {
        var dense = string.Concat(text.Where(c => !char.IsWhiteSpace(c)));
        return Array.Find([Qwen, Mistral, Llama3], format => dense.Contains(
            $"{format.Opening}{(format.IsList ? "[" : "")}{{\"name\":\"{tool}\",\"{format.ArgumentsKey}\":{{\"{argument}\"",
            StringComparison.Ordinal));
    }

    /// <summary>The calls of known tools with which a text begins, and what follows them.</summary>
    public (List<ToolCall> Calls, string Text) Parse(string text, IReadOnlySet<string> tools)
    {
        var calls = new List<ToolCall>();
        while (text.TrimStart() is var rest && rest.StartsWith(Opening, StringComparison.Ordinal)
            && FirstValue(rest[Opening.Length..]) is var (value, after) && CallsIn(value, tools) is [_, ..] found)
        {
            calls.AddRange(found);
            after = after.TrimStart();
            text = (after.StartsWith(Closing, StringComparison.Ordinal) ? after[Closing.Length..] : after).TrimStart(';').TrimStart();
        }
        return (calls, text);
    }

    private static (JsonElement Value, string After)? FirstValue(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(bytes);
        try
        {
            return (JsonElement.ParseValue(ref reader), Encoding.UTF8.GetString(bytes.AsSpan((int)reader.BytesConsumed)));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // All of them or none. Models mix up the two names for arguments.
    private static List<ToolCall> CallsIn(JsonElement value, IReadOnlySet<string> tools)
    {
        var calls = new List<ToolCall>();
        foreach (var call in value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().ToList() : [value])
        {
            if (call.ValueKind != JsonValueKind.Object || !call.TryGetProperty("name", out var name)
                || name.ValueKind != JsonValueKind.String || tools.FirstOrDefault(name.ValueEquals) is not { } tool)
                return [];
            var hasArguments = call.TryGetProperty("arguments", out var arguments) || call.TryGetProperty("parameters", out arguments);
            if (hasArguments && arguments.ValueKind != JsonValueKind.Object)
                return [];
            calls.Add(new ToolCall(tool, hasArguments ? arguments.GetRawText() : "{}"));
        }
        return calls;
    }
}
