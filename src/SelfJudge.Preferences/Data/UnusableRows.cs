using System.Text.Json;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows that have their layout's columns, but not what a person meant to put there.</summary>
internal static class UnusableRows
{
    /// <summary>Why a row is left out; null if it is read.</summary>
    public static string? ReasonFor(SourceRow source, RowLayouts layouts, RowLayout? layout, Action<string> note)
    {
        if (source.Value is not { } row || layout is null)
            return null;
        if (IsUncorrected(row, layouts.Named))
            return "no correction";
        if (!layouts.IsForTask && !RowFiles.Ends(source.File, RowFiles.Workbook)
            || ErrorCells.Find(row, IsRead) is not { } error)
            return null;
        if (layouts.IsForAnswers || layouts.Rules.SkipsErrorCells)
            return error;
        note($"{error}, which is read as text unless the recipe has revision: {Revisions.Sixth}");
        return null;

        bool IsRead(string column) => layout.Columns.Contains(column, StringComparer.OrdinalIgnoreCase)
            || layouts.Named is null && (PromptColumns.IsSystem(column) || column is "instruction" or "input");
    }

    private static bool IsUncorrected(JsonElement row, ColumnPaths? named) => named is { Chosen: [_, ..] chosen }
        && row.Has(chosen) && row.Value(chosen) is null && ResultColumns.IsResult(row);
}
