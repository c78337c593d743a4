namespace SelfJudge.Preferences.Templates;

/// <summary>How a dialogue becomes the text that a model continues.</summary>
public interface IDialogueTemplate
{
    string Name { get; }

    /// <summary>Whether the template itself writes the begin-of-sequence token, if one is needed.</summary>
    bool WritesBegin { get; }

    /// <summary>
    /// Renders a dialogue. If the last turn is a user's, the text ends where the model should answer. If it is the assistant's, the parts
    /// to be learned are marked: the answers and their end tokens.
    /// </summary>
    /// <exception cref="InvalidDataException">The template refuses the dialogue, or fails on it; the message names it.</exception>
    IReadOnlyList<TemplatePart> Render(IReadOnlyList<Turn> turns, TokenNames tokens);

    /// <summary>The same template in Jinja, for other programs.</summary>
    /// <param name="begin">The token that begins a sequence of the model; null where it has none.</param>
    string ToJinja(TokenNames tokens, string? begin);
}
