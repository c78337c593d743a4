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
    public string? AnswerOf(string reply, bool areOpen) =>
        !areOpen && !reply.TrimStart().StartsWith(Opening, StringComparison.Ordinal) ? null
        : reply.Split(Closing, 2) is [_, var answer] ? answer.TrimStart() : "";
}
