using SelfJudge.ChatTemplates;

namespace SelfJudge.Preferences.Templates;

/// <summary>Renders a dialogue so that a model learns each answer after exactly the prompt that would ask for it.</summary>
public sealed partial class JinjaTemplate
{
    /// <summary>
    /// The last answer is written as the template writes it, if that continues its prompt, and otherwise as a model would sample it. An
    /// earlier answer is learned only where it and its prompt stand unchanged.
    /// </summary>
    /// <param name="end">The token that ends answers; empty if the template has none.</param>
    internal List<TemplatePart> RenderTaught(IReadOnlyList<Turn> turns, TokenNames tokens, string end)
    {
        var prompt = Text([.. turns.SkipLast(1)], tokens);
        var answer = turns[^1];
        var text = answer is { Content: "", ToolJson: null } ? prompt + Control(end) : Text(turns, tokens);
        if (!Continues(text, prompt, answer))
            text = answer.ToolJson is null ? AsSampled(prompt, text, answer.Content, tokens) + Control(end) : text;
        var start = text.Value.AsSpan().CommonPrefixLength(prompt.Value);
        var learned = new List<(int, int)>();
        for (var i = 1; i < turns.Count - 1; i++)
        {
            if (turns[i] is not { Role: Role.Assistant, IsLearned: true })
                continue;
            MarkedText asked = Text([.. turns.Take(i)], tokens), answered = Text([.. turns.Take(i + 1)], tokens);
            var said = EndOfContent(answered, asked.Value.Length);
            if (Continues(answered, asked, turns[i]) && text.Value.AsSpan().StartsWith(answered.Value.AsSpan(0, said)))
                learned.Add((asked.Value.Length, EndOf(text.Value[..Math.Min(answered.Value.Length, start)], said, turns[i])));
        }

        learned.Add((start, EndOf(text.Value, EndOfContent(text, start), answer)));
        return Marked(text, learned);

        // The marks of thoughts and of calls may be special tokens too, and end nothing.
        int EndOf(string whole, int from, Turn turn)
        {
            for (; from <= whole.Length && tokens.FindIn(whole, from) is var (at, token); from = at + token.Length)
                if (turn.ToolJson is null ? token != Thoughts?.Opening && token != Thoughts?.Closing : token == end)
                    return at + token.Length;
            return whole.Length;
        }
    }

    // Some templates drop an answer's thoughts, or put them behind a prompt that has opened its own.
    private bool Continues(MarkedText answered, MarkedText prompt, Turn answer) =>
        answered.Value.StartsWith(prompt.Value, StringComparison.Ordinal) && (Thoughts is not { } marks
            || !answer.Content.Contains(marks.Closing, StringComparison.Ordinal)
            || answered.Value.IndexOf(marks.Closing, prompt.Value.Length, StringComparison.Ordinal) >= 0);

    private MarkedText AsSampled(MarkedText prompt, MarkedText whole, string answer, TokenNames tokens)
    {
        if (Thoughts is { } marks && Opens(prompt, marks))
            return prompt + Said(marks.WithoutOpening(answer) is var rest && rest == answer
                && !answer.Contains(marks.Closing, StringComparison.Ordinal) ? $"\n{marks.Closing}\n\n{answer}" : rest, tokens);
        // The blank that a template such as Mistral's puts before an answer is the answer's.
        var at = whole.Value.LastIndexOf(answer, EndOfContent(whole, 0), StringComparison.Ordinal);
        return prompt + Control(at > 0 && whole.Value[at - 1] == ' ' && !prompt.Value.EndsWith(' ') ? " " : "") + Said(answer, tokens);
    }
}
