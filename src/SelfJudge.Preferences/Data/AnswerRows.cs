using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Reads a model's answers from a file, and never what a person wrote beside or over them.</summary>
internal static class AnswerRows
{
    private static readonly string[] Keys = ["answer", "output", "response"];

    /// <summary>False for a result that has an error, or whose cell was filled already.</summary>
    public static bool IsAnswered(JsonElement row) =>
        $"{ResultColumns.Last(row, ResultColumns.Error)}" != PreferenceFiles.EmptyPrompt
        && !(ResultColumns.IsResult(row) && ($"{row.Value("winner")}" == "-1" && row.Has("completions")
            || Corrections.IsByPerson(row)
            || Corrections.HasHashes(row) && $"{ResultColumns.Last(row, ResultColumns.Hash)}" == ""
            || $"{ResultColumns.Last(row, ResultColumns.Error)}" != "" && OwnAnswer(row) == ""));

    /// <exception cref="KeyNotFoundException">The row has no prompt, or no answer of a model.</exception>
    public static GivenAnswer Read(JsonElement row)
    {
        var prompt = RowTurns.Behind(PromptColumns.SystemOf(row), KnownLayouts.Prompt(row));
        var answer = OwnAnswer(row) ?? row.Text(Array.Find(Keys, key => row.Value(key) is not null)
            ?? Array.Find(Keys, key => row.Has(key)) ?? "answer");
        if (Corrections.AuthorOf(row, answer) == Authorship.Corrected)
            throw new KeyNotFoundException("this is not the answer that the model wrote: use its unedited results");
        var response = row.Has("thoughts") ? row.Value("response")?.ToString() : null;
        return new(prompt, ThoughtMarks.Marked(answer, response), TokensOf(row));
    }

    /// <summary>The winning completion of a full result; null in other rows.</summary>
    public static JsonElement? WinnerOf(JsonElement row) =>
        row.Value("winner") is { ValueKind: JsonValueKind.Number } winner && winner.TryGetInt32(out var place)
        && row.Value("completions") is { ValueKind: JsonValueKind.Array } completions
            ? completions.EnumerateArray().ElementAtOrDefault(place) : null;

    private static string? OwnAnswer(JsonElement row) =>
        ResultColumns.AnswerOf(row) is { } column ? CellTexts.Of(row.Value(column)) : null;

    private static int? TokensOf(JsonElement row) =>
        WinnerOf(row)?.Value("tokens") is { ValueKind: JsonValueKind.Number } tokens
            && tokens.TryGetInt32(out var count)
            ? count : null;
}
