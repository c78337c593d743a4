using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>What a spreadsheet shows in place of a value that it could not compute.</summary>
internal static class ErrorCells
{
    private static readonly HashSet<string> Errors =
        ["#N/A", "#REF!", "#DIV/0!", "#VALUE!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!", "#ERROR!"];

    /// <summary>Describes the first such cell among the columns that are read; null if there is none.</summary>
    public static string? Find(JsonElement row, Func<string, bool> isRead) =>
        row.Columns().Find(column => isRead(column) && Errors.Contains($"{row.Value(column)}")) is { } wrong
            ? $"\"{wrong}\" holds the error {row.Value(wrong)}" : null;
}
