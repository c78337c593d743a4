using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>What a spreadsheet shows in place of a value that it could not compute.</summary>
internal static class ErrorCells
{
    private static readonly HashSet<string> Errors =
        ["#N/A", "#REF!", "#DIV/0!", "#VALUE!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!", "#ERROR!"];

    /// <summary>Describes the first such cell among the columns that are read; null if there is none.</summary>
    public static string? Find(JsonElement row, Func<string, bool> isRead) => row.ValueKind != JsonValueKind.Object
        ? null : row.EnumerateObject().Where(cell => isRead(cell.Name) && Errors.Contains($"{cell.Value}"))
            .Select(cell => $"\"{cell.Name}\" holds the error {cell.Value}").FirstOrDefault();
}
