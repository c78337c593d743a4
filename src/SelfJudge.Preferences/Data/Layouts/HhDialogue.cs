using System.Text.Json;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Dialogues as HH-RLHF writes them: <c>\n\nHuman: …\n\nAssistant: …</c>.</summary>
internal static partial class HhDialogue
{
    public static RowLayout Layout { get; } = new("HH-RLHF", ["chosen", "rejected"],
        "the last answers of two whole dialogues (lists of turns, or texts with `Human:` and `Assistant:`); the turns before them are the "
        + "prompt",
        row => row.Has("prompt") && row.Value("chosen") is { ValueKind: JsonValueKind.String } text && Parse(text.GetString()!) is null
            ? throw row.NoText("prompt")
            : RowComparison.OfDialogues(Whole(row.Value("chosen"), "chosen"), Whole(row.Value("rejected"), "rejected"), lead: 1));

    /// <summary>A dialogue that ends with an answer, in either form.</summary>
    public static IReadOnlyList<Turn> Whole(JsonElement? value, string key)
    {
        var turns = value is { ValueKind: JsonValueKind.Array } list ? RowTurns.Dialogue(list, key)
            : value is { ValueKind: JsonValueKind.String } text ? Parse(text.GetString()!) : throw RowValues.NoText(key);
        return turns?.Count > 0 && turns[^1].Role == Role.Assistant ? turns
            : throw new KeyNotFoundException(
                $"\"{key}\" is not a dialogue with an assistant's answer: write turns as \\n\\nHuman: and \\n\\nAssistant:, or give a "
                + $"\"prompt\"");
    }

    /// <summary>The turns of a dialogue that ends where an answer is to begin; null where it is none.</summary>
    public static IReadOnlyList<Turn>? Prompt(string text) =>
        // The parser drops what follows the last answer; a word in its place keeps the turns before it.
        Parse(text + " .") is { Count: > 1 } dialogue && dialogue[^2].Role == Role.User ? [.. dialogue.SkipLast(1)] : null;

    /// <summary>Its turns up to the last of the assistant; redundant headers at the start of a turn are removed. Null where it is no such
    /// dialogue.</summary>
    public static IReadOnlyList<Turn>? Parse(string text)
    {
        var pieces = Header().Split(text);
        if (!string.IsNullOrWhiteSpace(pieces[0]))
            return null;
        var turns = new List<Turn>();
        for (var i = 1; i + 1 < pieces.Length; i += 2)
            turns.Add(new Turn(pieces[i] == "Human" ? Role.User : Role.Assistant, Redundant().Replace(pieces[i + 1], "").Trim()));
        var last = turns.FindLastIndex(t => t.Role == Role.Assistant);
        return last < 0 ? null : turns[..(last + 1)];
    }

    [GeneratedRegex(@"(?:^|\r?\n\r?\n)(Human|Assistant):")]
    private static partial Regex Header();

    [GeneratedRegex(@"^(?:\s*(?:Human|Assistant):)+")]
    private static partial Regex Redundant();
}
