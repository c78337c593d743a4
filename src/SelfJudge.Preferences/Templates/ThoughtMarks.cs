namespace SelfJudge.Preferences.Templates;

/// <summary>The markers that enclose a model's reasoning before its answer.</summary>
/// <param name="Label">Text that follows the opening marker and belongs to it, but is a separate token.</param>
public sealed record ThoughtMarks(string Opening, string Closing, string Label = "")
{
    /// <summary>The markers of Qwen, SmolLM, OLMo and LFM.</summary>
    public static ThoughtMarks Think { get; } = new("<think>", "</think>");

    private static ThoughtMarks[] Known { get; } = [Think, new("<|channel>", "<channel|>", "thought"), new("[THINK]", "[/THINK]")];

    /// <summary>The markers that a chat template uses; null for a model that does not think aloud.</summary>
    public static ThoughtMarks? Of(IDialogueTemplate? template) =>
        (template as JinjaTemplate)?.ToJinja(TokenNames.None, null) is { } source
            ? Array.Find(Known, marks => source.Contains(marks.Closing, StringComparison.Ordinal))
                // A template that opens the thoughts leaves it to the model to close them.
                ?? Array.Find(Known, marks => source.Contains(marks.Opening, StringComparison.Ordinal))
            : null;

    /// <summary>Whether the template ends a dialogue's prompt with the opening marker, so the reply starts inside its thoughts.</summary>
    /// <exception cref="InvalidDataException">The template refuses the dialogue.</exception>
    public bool AreOpenAfter(IDialogueTemplate template, IReadOnlyList<Turn> turns) =>
        template.Render(turns, TokenNames.None) is [.., { IsControl: true } last]
            && last.Text.TrimEnd().EndsWith(Opening + Label, StringComparison.Ordinal);

    /// <summary>The text of a reply after its thoughts: empty if the thoughts never end, and null if there are none.</summary>
    /// <param name="areOpen">Whether the reply begins within its thoughts.</param>
    public string? AnswerOf(string reply, bool areOpen) => Split(reply, areOpen)?.Answer;

    /// <summary>A reply's thoughts without their marks, and its answer; null if it has no thoughts.</summary>
    internal (string Thoughts, string Answer)? Split(string reply, bool areOpen)
    {
        if (!areOpen && !reply.TrimStart().StartsWith(Opening, StringComparison.Ordinal))
            return null;
        var parts = WithoutOpening(reply).Split(Closing, 2);
        return (parts[0].Trim(), parts is [_, var answer] ? answer.TrimStart() : "");
    }

    internal string WithoutOpening(string reply) => reply.TrimStart() is var text && !text.StartsWith(Opening, StringComparison.Ordinal)
        ? reply : text[(text.StartsWith(Opening + Label, StringComparison.Ordinal) ? Opening + Label : Opening).Length..].TrimStart();

    /// <summary>The same for a text whose model is not known. A closing mark alone ends thoughts that the prompt opened.</summary>
    internal static (string Thoughts, string Answer) SplitAny(string text) => Known.Select(marks => marks.Split(text,
        text.Contains(marks.Closing, StringComparison.Ordinal) && !text.Contains(marks.Opening, StringComparison.Ordinal)))
        .FirstOrDefault(parts => parts is not null) ?? ("", text);

    /// <summary>
    /// A reply as <see cref="SplitAny"/> can read it. Thoughts that the prompt opened and that never end have no mark, and get one.
    /// </summary>
    internal static string Marked(string reply, string? answer) =>
        answer == "" && SplitAny(reply).Answer != "" ? Think.Opening + reply : reply;

    /// <summary>What a summary says of some answers; null if all of them left their thoughts.</summary>
    internal static string? Unfinished(int count, int all) => count == 0 ? null
        : $"{count} of {all} answers never left their thoughts, and count as empty: raise --max-new-tokens, or use --thinking off";
}
