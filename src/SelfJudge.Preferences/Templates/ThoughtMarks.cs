namespace SelfJudge.Preferences.Templates;

/// <summary>The marks between which a model thinks aloud before it answers.</summary>
/// <param name="Label">What follows the opening mark as a part of it, without being the same token.</param>
public sealed record ThoughtMarks(string Opening, string Closing, string Label = "")
{
    /// <summary>Those of Qwen, SmolLM, OLMo and LFM.</summary>
    public static ThoughtMarks Think { get; } = new("<think>", "</think>");

    private static ThoughtMarks[] Known { get; } = [Think, new("<|channel>", "<channel|>", "thought"), new("[THINK]", "[/THINK]")];

    /// <summary>The marks that a chat template knows; null for a model that does not think aloud.</summary>
    public static ThoughtMarks? Of(IDialogueTemplate? template) =>
        (template as JinjaTemplate)?.ToJinja(TokenNames.None, null) is { } source
            ? Array.Find(Known, marks => source.Contains(marks.Closing, StringComparison.Ordinal)) : null;

    /// <summary>Whether the template itself opens the thoughts of the answer to a dialogue.</summary>
    /// <exception cref="InvalidDataException">The template refuses the dialogue.</exception>
    public bool AreOpenAfter(IDialogueTemplate template, IReadOnlyList<Turn> turns) =>
        template.Render(turns, TokenNames.None) is [.., { IsControl: true } last]
            && last.Text.TrimEnd().EndsWith(Opening + Label, StringComparison.Ordinal);

    /// <summary>What a reply says after its thoughts: empty if it never leaves them, and null if it has none.</summary>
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
