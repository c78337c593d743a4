using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Layouts in which a dialogue stands beside two answers.</summary>
internal static class DialoguePairs
{
    /// <summary>The names under which such a dialogue is found.</summary>
    public static IReadOnlyList<string> Columns { get; } =
        ["messages", "conversation", "conversations", "dialogue", "context", "history", "input"];

    private static RowLayout[] Layouts { get; } = [.. Columns.Select(column => new RowLayout("Axolotl",
        [column, "chosen", "rejected"],
        "`chosen` against `rejected`; the turns may also be named `conversation`, `dialogue`, `context`, `history` or `input`",
        row => Read(row, column)))];

    public static RowLayout Axolotl => Layouts[0];

    public static RowLayout HelpSteer3 { get; } = new("HelpSteer3",
        ["context", "response1", "response2", "overall_preference"],
        "a positive `overall_preference` prefers the second response, a negative one the first",
        row => RowComparison.Of(
            row.Value("prompt") is null ? RowTurns.Prompt(Turns(row, "context"), "context") : KnownLayouts.Prompt(row),
            row.Text("response2"), row.Text("response1"), row.Number("overall_preference")));

    /// <summary>The layout of a row with chosen and rejected; null if those are whole dialogues themselves.</summary>
    public static RowLayout? Of(JsonElement row)
    {
        var isWhole = row.Value("chosen") switch
        {
            { ValueKind: JsonValueKind.Array } turns => turns.GetArrayLength() > 1,
            var text => HhDialogue.Parse($"{text}") is { Count: > 1 },
        };
        return isWhole ? null
            : Array.Find(Layouts, layout => Turns(row, layout.Columns[0]).ValueKind == JsonValueKind.Array);
    }

    private static RowComparison Read(JsonElement row, string column)
    {
        var prompt = RowTurns.Dialogue(Turns(row, column), column);
        var chosen = RowTurns.AnswerTurn(row.Value("chosen"), "chosen", prompt);
        // Data that also serves for SFT ends its dialogue with the chosen answer.
        if (prompt is [.., { Role: Role.Assistant } last] && last.Content == chosen.Content)
            prompt = prompt[..^1];
        return RowComparison.Of(prompt, chosen, RowTurns.AnswerTurn(row.Value("rejected"), "rejected", prompt));
    }

    // A table holds turns as one text.
    private static JsonElement Turns(JsonElement row, string column) =>
        row.Value(column) is { ValueKind: JsonValueKind.String } text && WrittenTurns.Parse($"{text}", column) is { } turns
            ? JsonSerializer.SerializeToElement(turns) : row.Value(column).GetValueOrDefault();
}
