using System.Text;
using System.Text.Json;
using SelfJudge.ChatTemplates;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Templates;

/// <summary>
/// A model's own Jinja template (<c>chat_template</c>), rendered as in transformers. Its <c>generation</c> blocks mark the text to be
/// learned. Without them, an answer is the text that the template adds after the answer's prompt, up to the special token that ends it. If
/// the template rewrites earlier turns as the dialogue grows, only the last answer is learned.
/// </summary>
/// <param name="name">The display name, which says where the template comes from.</param>
/// <exception cref="InvalidDataException">The source is not a valid template; the message names it and the line.</exception>
public sealed partial class JinjaTemplate(string name, string source) : IDialogueTemplate
{
    /// <summary>The variable by which templates switch thinking on and off.</summary>
    internal const string Switch = "enable_thinking";

    private const long MaxBytes = 4 << 20;

    private readonly ChatTemplate _template = Named(name, () => ChatTemplate.Parse(source));

    public string Name => name;

    // A begin token is in the template's text, or the model was taught without.
    public bool WritesBegin => true;

    /// <summary>The variables that the template gets besides the dialogue, such as <c>bos_token</c>.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>The time that the template gets when it asks for the current time.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>Null leaves it to the template.</summary>
    internal bool? Thinking { get; private init; }

    /// <summary>Whether answers are learned by <see cref="RenderTaught"/>, as they are from revision 4 on.</summary>
    internal bool TeachesAsAsked { get; private init; }

    /// <summary>The model's template named <c>tool_use</c>, which renders the dialogues that offer tools.</summary>
    internal string? ToolSource { get; init; }

    internal bool WritesCalls => (source + ToolSource).Contains("tool_calls", StringComparison.Ordinal);

    // Parsed late, so that a fault in it does not keep the model from other dialogues.
    private ChatTemplate ForTools => field ??= ToolSource is null ? _template : ChatTemplate.Parse(ToolSource);

    private ThoughtMarks? Thoughts => ThoughtMarks.Of(this);

    /// <summary>Any template with its thinking switched, for a revision of the training rules.</summary>
    /// <exception cref="InvalidDataException">It is to think, and knows no thoughts.</exception>
    internal static IDialogueTemplate Adjusted(IDialogueTemplate template, bool? thinking, int? revision) =>
        thinking == true && ThoughtMarks.Of(template) is null
            ? throw new InvalidDataException($"{template.Name}: this template knows no thoughts, so thinking cannot be switched on")
        : template is not JinjaTemplate own ? template
        : new JinjaTemplate(own.Name, own.ToJinja(TokenNames.None, null))
        {
            Variables = own.Variables,
            Now = own.Now,
            ToolSource = own.ToolSource,
            Thinking = thinking,
            TeachesAsAsked = new RevisionRules(revision ?? Revisions.Latest).TeachesAsAsked,
        };

    /// <exception cref="ArgumentException">There is no such file, or no template in it.</exception>
    public static JinjaTemplate Load(string path)
    {
        if (!File.Exists(path))
            throw new ArgumentException($"{path}: no such dialogue template file");
        if (new FileInfo(path).Length is > MaxBytes and var length)
            throw new ArgumentException($"{path} has {length:N0} bytes: no template is that large");
        try
        {
            return new JinjaTemplate(path, ReadSource(path));
        }
        catch (InvalidDataException e)
        {
            throw new ArgumentException(e.Message, e);
        }
    }

    /// <summary>The text of a template's file.</summary>
    /// <exception cref="InvalidDataException">The file is not UTF-8, so reading it would corrupt its characters.</exception>
    public static string ReadSource(string path)
    {
        try
        {
            return File.ReadAllText(path, new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true));
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException($"{path}: is not a text in UTF-8: save it as UTF-8", e);
        }
    }

    public string ToJinja(TokenNames tokens, string? begin) => source;

    /// <summary>A copy of the template with a model's variables and the given time.</summary>
    public JinjaTemplate For(IReadOnlyDictionary<string, string> variables, DateTimeOffset now) =>
        new(name, source) { Variables = variables, Now = now, ToolSource = ToolSource };

    public IReadOnlyList<TemplatePart> Render(IReadOnlyList<Turn> turns, TokenNames tokens)
    {
        var text = Text(turns, tokens);
        return turns is not [.., { Role: Role.Assistant }] ? [.. text.Runs.Select(r => Part(r, isLearned: false))]
            : turns.All(t => t.IsLearned) && text.Runs.Any(r => r.Marks.HasFlag(TextMarks.Generation))
                ? [.. text.Runs.Select(r => Part(r, r.Marks.HasFlag(TextMarks.Generation)))]
            : Marked(text, Answers(turns, text, tokens));
    }

    // Where in the text what is learned begins and ends.
    private List<(int Start, int End)> Answers(IReadOnlyList<Turn> turns, MarkedText text, TokenNames tokens)
    {
        var answers = new List<(int, int)>();
        for (var i = 1; i < turns.Count - 1; i++)
        {
            if (turns[i] is not { Role: Role.Assistant, IsLearned: true })
                continue;
            var (prompt, answered) = (Text([.. turns.Take(i)], tokens).Value, Text([.. turns.Take(i + 1)], tokens));
            if (!text.Value.StartsWith(prompt, StringComparison.Ordinal)
                || !text.Value.StartsWith(answered.Value, StringComparison.Ordinal))
            {
                answers.Clear();
                break;
            }
            answers.Add(Answer(answered, prompt.Length, tokens));
        }
        var last = turns.Count == 1 ? 0 : text.Value.AsSpan().CommonPrefixLength(Text([.. turns.Take(turns.Count - 1)], tokens).Value);
        answers.Add(Answer(text, last, tokens));
        return answers;
    }

    // Behind what the assistant said stands the template's own text alone, to the end.
    private static (int Start, int End) Answer(MarkedText answered, int start, TokenNames tokens) => (start,
        tokens.FindIn(answered.Value, EndOfContent(answered, start)) is { } end ? end.At + end.Name.Length : answered.Value.Length);

    private static int EndOfContent(MarkedText answered, int start)
    {
        var (at, said) = (0, start);
        foreach (var run in answered.Runs)
        {
            at += run.Text.Length;
            if (at > start && run.Marks.HasFlag(TextMarks.Content))
                said = at;
        }
        return said;
    }

    private static List<TemplatePart> Marked(MarkedText text, List<(int Start, int End)> answers)
    {
        var parts = new List<TemplatePart>();
        var at = 0;
        foreach (var run in text.Runs)
        {
            var end = at + run.Text.Length;
            foreach (var cut in answers.SelectMany(a => new[] { a.Start, a.End }).Where(c => c > at && c < end).Append(end).ToList())
            {
                parts.Add(Part(run with { Text = text.Value[at..cut] }, answers.Exists(a => at >= a.Start && at < a.End)));
                at = cut;
            }
        }
        return parts;
    }

    private static TemplatePart Part(TextRun run, bool isLearned) => new(run.Text, !run.Marks.HasFlag(TextMarks.Content), isLearned);

    private MarkedText Text(IReadOnlyList<Turn> turns, TokenNames tokens)
    {
        var variables = Variables.ToDictionary(v => v.Key, v => (object?)v.Value);
        variables["messages"] = turns.Select(t => t.ToolJson is { } raw ? Message(JsonElement.Parse(raw)) : new Dictionary<string, object?>
        {
            ["role"] = t.Role.ToString().ToLowerInvariant(),
            ["content"] = t.Role == Role.Assistant ? Said(t.Content, tokens) : MarkedText.Content(t.Content),
        }).ToList();
        variables["add_generation_prompt"] = turns is not [.., { Role: Role.Assistant }];
        variables["tools"] = variables["documents"] = null;
        if (Thinking is { } thinks)
            variables[Switch] = variables["thinking"] = thinks; // the second is Granite's
        if (turns.FirstOrDefault(turn => turn.VariablesJson is not null)?.VariablesJson is { } json)
            foreach (var variable in JsonElement.Parse(json).EnumerateObject())
                variables[variable.Name] = ValueOf(variable.Value);
        var text = Named(name, () => (variables["tools"] is null ? _template : ForTools).Render(variables, Now));
        return variables.GetValueOrDefault(Switch) is false && turns is not [.., { Role: Role.Assistant }] && Thoughts is { } marks
            ? WithoutThinking(text, marks) : text;
    }

    // A template without a switch gets an empty thought at the end of its prompt.
    private MarkedText WithoutThinking(MarkedText prompt, ThoughtMarks marks) =>
        Opens(prompt, marks) ? prompt + Control($"\n{marks.Closing}\n\n")
        : source.Contains(Switch, StringComparison.Ordinal) || source.Contains("if thinking", StringComparison.Ordinal) ? prompt
        : prompt + Control($"{marks.Opening}{marks.Label}\n\n{marks.Closing}\n\n");

    // In what the assistant says, the marks of thoughts are their tokens.
    private MarkedText Said(string text, TokenNames tokens)
    {
        if (!TeachesAsAsked || Thoughts is not { } marks || tokens.FindIn(marks.Closing) is null)
            return MarkedText.Content(text);
        var said = Control("");
        var names = new TokenNames([marks.Opening, marks.Closing], "");
        for (; names.FindIn(text) is var (at, mark); text = text[(at + mark.Length)..])
            said = said + MarkedText.Content(text[..at]) + Control(mark);
        return said + MarkedText.Content(text);
    }

    private static MarkedText Control(string text) => text;

    private static bool Opens(MarkedText prompt, ThoughtMarks marks) =>
        prompt.Value[EndOfContent(prompt, 0)..].TrimEnd().EndsWith(marks.Opening + marks.Label, StringComparison.Ordinal);

    // A turn from ToolTurns.Spelled is a list of texts and marks in turns.
    private static object? Message(JsonElement json) => json.ValueKind == JsonValueKind.Array
        ? new Dictionary<string, object?>
        {
            ["role"] = "assistant",
            ["content"] = json.EnumerateArray().Select((part, i) => i % 2 == 0 ? MarkedText.Content($"{part}") : Control($"{part}"))
                .Aggregate((all, part) => all + part),
        }
        : ValueOf(json);

    private static object? ValueOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().GroupBy(p => p.Name).Select(g => KeyValuePair.Create(MarkedText.Content(g.Key),
            g.Key == "role" && $"{g.Last().Value}" is ("tool" or "assistant") and var role ? role : ValueOf(g.Last().Value))).ToList(),
        JsonValueKind.Array => json.EnumerateArray().Select(ValueOf).ToList(),
        JsonValueKind.String => MarkedText.Content(json.GetString()!),
        JsonValueKind.Number => json.TryGetInt64(out var whole) ? (object)whole : json.GetDouble(),
        JsonValueKind.Null => null,
        _ => json.GetBoolean(),
    };

    private static T Named<T>(string name, Func<T> work)
    {
        try
        {
            return work();
        }
        catch (ChatTemplateException e)
        {
            throw new InvalidDataException($"{name}: {(e.IsRaised ? "the template refuses the dialogue: " : "")}{e.Message}", e);
        }
    }
}
