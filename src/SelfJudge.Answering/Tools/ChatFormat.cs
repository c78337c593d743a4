using System.Text.Json.Nodes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Tools;

/// <summary>What a model's chat template shows of how the model thinks aloud and calls tools.</summary>
internal sealed class ChatFormat
{
    private readonly JinjaTemplate? _template;

    public ChatFormat(IDialogueTemplate? template)
    {
        _template = template as JinjaTemplate;
        Thoughts = ThoughtMarks.Of(template);
        Tools = _template is null ? null : FindTools();
    }

    /// <summary>Null if the model does not think aloud.</summary>
    public ThoughtMarks? Thoughts { get; }

    /// <summary>Null if the template has no tools, or writes their calls in a format that is not known.</summary>
    public ToolFormat? Tools { get; }

    /// <summary>The marks that a parser of its replies must see, even if they are special tokens.</summary>
    public IEnumerable<string> Marks(bool withTools) =>
    [
        .. Thoughts is null ? [] : new[] { Thoughts.Opening, Thoughts.Closing },
        .. withTools ? new[] { Tools!.Opening, Tools.Closing } : [],
    ];

    /// <exception cref="InvalidDataException">The template refuses the dialogue.</exception>
    public Thinking ThinkingAfter(IReadOnlyList<Turn> turns) =>
        Thoughts is null ? Thinking.Never : Thoughts.AreOpenAfter(_template!, turns) ? Thinking.Begun : Thinking.Possibly;

    // A model writes a call as its template does.
    private ToolFormat? FindTools()
    {
        const string Name = "probe", Id = "abcdefghi";
        Turn[] turns = [new(Role.User, "Hi"), ToolTurns.Calling("", null, [(Id, new(Name, """{"a": 1}"""))]), ToolTurns.Result(Id, "2")];
        try
        {
            var parts = _template!.Render(
                ToolTurns.With(turns, new() { ["tools"] = new JsonArray(new ToolDefinition(Name).ToJson()) }), TokenNames.None);
            return ToolFormat.Find(string.Concat(parts.Select(part => part.Text)), Name, "a");
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
