using System.Text.Json.Nodes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tools;

namespace SelfJudge.Answering.Tools;

/// <summary>What a model's chat template shows of how the model thinks aloud and calls tools. It is found by trying dialogues.</summary>
internal sealed class ChatFormat
{
    private const string Id = "abcdefghi";

    private static readonly ToolCall Call = new("probe", """{"a": 1}""");
    private static readonly Turn Question = new(Role.User, "Hi"), Result = ToolTurns.Result(Id, "2", Call.Name);

    private readonly ToolDefinition _tool = new(Call.Name, "Tries it.",
        JsonNode.Parse("""{"type": "object", "properties": {"a": {"type": "integer", "description": "Any."}}}""")!.AsObject());

    private readonly JinjaTemplate? _template;
    private readonly bool _writesCalls, _takesOneCall, _takesOneSystemMessage;

    public ChatFormat(IDialogueTemplate? template)
    {
        _template = template as JinjaTemplate;
        Thoughts = ThoughtMarks.Of(template);
        var called = Render(Offering(Question, ToolTurns.Calling("", null, [(Id, Call)]), Result));
        Tools = ToolFormat.Known.FirstOrDefault(format => HasCall(called, format));
        _writesCalls = Tools is not null;
        if (!_writesCalls && Render(Offering(Question)) is var offered && offered.Contains(Call.Name, StringComparison.Ordinal))
            Tools = ToolFormat.Known.FirstOrDefault(format => format.Hint is { } hint && offered.Contains(hint, StringComparison.Ordinal));
        _takesOneCall = _writesCalls && Render(Offering(Question, ToolTurns.Calling("", null, [(Id, Call), (Id, Call)]), Result)) == "";
        _takesOneSystemMessage = _template is not null
            && Render([new(Role.System, Id), new(Role.System, Id), Question]).AsSpan().Count(Id) < 2;
    }

    /// <summary>Null if the model does not think aloud.</summary>
    public ThoughtMarks? Thoughts { get; }

    /// <summary>Null if the template has no tools, or writes their calls in a format that is not known.</summary>
    public ToolFormat? Tools { get; }

    /// <exception cref="InvalidDataException">The template refuses the dialogue.</exception>
    public Thinking ThinkingAfter(IReadOnlyList<Turn> turns) =>
        Thoughts is null ? Thinking.Never : Thoughts.AreOpenAfter(_template!, turns) ? Thinking.Begun : Thinking.Possibly;

    /// <summary>A dialogue in a form that the template takes, and of which it drops nothing.</summary>
    public List<Turn> Fitted(List<Turn> turns)
    {
        var system = turns.TakeWhile(turn => turn.Role == Role.System).Select(turn => turn.Content).ToList();
        List<Turn> fitted = _takesOneSystemMessage && system.Count > 1
            ? [new(Role.System, string.Join("\n\n", system)), .. turns.Skip(system.Count)] : [.. turns];
        for (var i = 0; i < fitted.Count && Tools is not null; i++)
        {
            if (ToolTurns.CallsOf(fitted[i]) is not var (text, calls))
                continue;
            if (!_writesCalls)
                fitted[i] = ToolTurns.Spelled(fitted[i], [text, .. Tools.Write(calls.Select(made => made.Call))]);
            else if (_takesOneCall && calls.Count > 1)
            {
                var results = fitted.Skip(i + 1).TakeWhile(turn => ToolTurns.CallIdOf(turn) is not null)
                    .OrderBy(turn => calls.FindIndex(made => made.Id == ToolTurns.CallIdOf(turn))).ToList();
                fitted.RemoveRange(i, 1 + results.Count);
                fitted.InsertRange(i, calls.SelectMany((made, n) => results.Skip(n).Take(1)
                    .Prepend(ToolTurns.Calling(n == 0 ? text : "", null, [made]))).Concat(results.Skip(calls.Count)));
            }
        }

        return fitted;
    }

    private bool HasCall(string text, ToolFormat format) => format.Opening != "" ? format.Parse(text, [_tool]).Calls.Count > 0
        : string.Concat(text.Split()).Contains($"{{\"name\":\"{Call.Name}\",\"{format.ArgumentsKey}\":{{\"a\"", StringComparison.Ordinal);

    private List<Turn> Offering(params Turn[] turns) => ToolTurns.With(turns, new() { ["tools"] = new JsonArray(_tool.ToJson()) });

    // Empty if the template refuses the dialogue.
    private string Render(List<Turn> turns)
    {
        try
        {
            return string.Concat(_template?.Render(turns, TokenNames.None).Select(part => part.Text) ?? []);
        }
        catch (InvalidDataException)
        {
            return "";
        }
    }
}
