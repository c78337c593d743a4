using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Grammars;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Tools;

/// <summary>Reads the calls that follow one opening mark, and gives their arguments as JSON.</summary>
internal sealed partial class CallReader(string text, int start, ToolFormat format, IReadOnlyList<ToolDefinition> tools)
{
    private const int Deepest = 60;

    private ToolDefinition? _tool;

    /// <summary>Where the text goes on.</summary>
    public int End { get; private set; } = start;

    /// <summary>The calls up to the first that is malformed or of an unknown tool.</summary>
    public List<ToolCall> Read()
    {
        var calls = new List<ToolCall>();
        Takes(format.Opening);
        var isList = Takes("[");
        while (End is var before && (Try(Call) ?? Rewind(before)) is { } call)
        {
            calls.Add(call);
            _ = Takes(",") || Takes(";");
        }

        if (!isList || Takes("]"))
            Takes(format.Closing);
        Takes("");
        return calls;
    }

    private static T? Try<T>(Func<T> read) where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return null;
        }
    }

    [GeneratedRegex("""\G("(\\.|[^"\\])*"|'(\\.|[^'\\])*'|[\w.+-]+)""")]
    private static partial Regex Scalar();

    [GeneratedRegex("""\\.|["\n\t]""")]
    private static partial Regex Escape();

    private ToolCall? Rewind(int place)
    {
        End = place;
        return null;
    }

    private ToolCall Call()
    {
        if (format.Name is var (opening, closing))
        {
            _tool = tools.OrderByDescending(tool => tool.Name.Length).First(tool => Takes(opening + tool.Name + closing));
            return new ToolCall(_tool.Name, format.Arguments == Notation.Json ? JsonObjectAhead().GetRawText()
                : TextGrammar.Json(Members(format.Arguments, 0)));
        }

        // Models mix up the two names for arguments.
        var call = JsonObjectAhead();
        var hasArguments = call.TryGetProperty("arguments", out var arguments) || call.TryGetProperty("parameters", out arguments);
        return new ToolCall(tools.Select(tool => tool.Name).First(call.GetProperty("name").ValueEquals),
            !hasArguments ? "{}" : arguments.ValueKind == JsonValueKind.Object ? arguments.GetRawText() : throw new JsonException());
    }

    private JsonElement JsonObjectAhead()
    {
        var bytes = Encoding.UTF8.GetBytes(text[End..]);
        var reader = new Utf8JsonReader(bytes);
        var value = JsonElement.ParseValue(ref reader);
        End += Encoding.UTF8.GetCharCount(bytes, 0, (int)reader.BytesConsumed);
        return value.ValueKind == JsonValueKind.Object ? value : throw new JsonException();
    }

    private JsonObject Members(Notation notation, int depth)
    {
        var members = Takes(notation.Opening) ? new JsonObject() : throw new JsonException();
        for (; !Takes(notation.Closing); Takes(notation.Separator))
        {
            var key = notation.BareKey is var (opening, closing) && !IsAt("\"") && Takes(opening) ? Through(closing).Trim()
                : Value(notation, depth + 1) is { } quoted && Takes(":") ? quoted.GetValue<string>() : throw new JsonException();
            members[key] = notation.Inner == Notation.Tagged ? Typed(key, Through(Notation.Tagged.RawText!.Value.Closing))
                : Value(notation.Inner, depth + 1);
        }

        return members;
    }

    private JsonNode? Value(Notation notation, int depth)
    {
        if (depth > Deepest)
            throw new JsonException();
        if (notation.RawText is var (opening, closing) && Takes(opening))
            return Through(closing);
        if (IsAt("{"))
            return Members(notation, depth);
        if (Takes("["))
        {
            var items = new JsonArray();
            for (; !Takes("]"); Takes(","))
                items.Add(Value(notation, depth + 1));
            return items;
        }

        var scalar = Scalar().Match(text, End).Value;
        End += scalar.Length;
        return scalar is not ['"' or '\'', .. var content, _]
            ? JsonNode.Parse(scalar switch { "True" => "true", "False" => "false", "None" => "null", _ => scalar })
            : JsonSerializer.Deserialize<string>('"' + Escape().Replace(content, found =>
                found.Value switch { @"\'" => "'", [_] one => TextGrammar.Json(one)[1..^1], var same => same }) + '"');
    }

    // 12 between tags is a number, unless the schema takes it only as a text.
    private JsonNode? Typed(string key, string written)
    {
        var reader = new CallReader(written, 0, format, tools);
        if (Try(() => TextGrammar.Json(reader.Value(Notation.Python, 0))) is not ([not '"', ..] and var json)
            || reader.End < written.Length)
            return written;
        var nodes = new GrammarBuilder();
        var before = nodes.Start(_tool!.Arguments(new JsonGrammar(nodes), Notation.Json, isAnyOrder: true));
        return Fits(json) || !Fits(TextGrammar.Json(written)) ? JsonNode.Parse(json) : written;

        bool Fits(string value) => before.After(Encoding.UTF8.GetBytes($"{{{TextGrammar.Json(key)}:{value}")) is { } after
            && (after.After(","u8) ?? after.After("}"u8)) is not null;
    }

    private string Through(string mark)
    {
        var read = text.IndexOf(mark, End, StringComparison.Ordinal) is >= 0 and var at ? text[End..at] : throw new JsonException();
        End += read.Length + mark.Length;
        return read;
    }

    // Passes over white space.
    private bool IsAt(string expected)
    {
        End = text.Length - text.AsSpan(End).TrimStart().Length;
        return text.AsSpan(End).StartsWith(expected);
    }

    private bool Takes(string expected) => IsAt(expected) && (End += expected.Length) >= 0;
}
