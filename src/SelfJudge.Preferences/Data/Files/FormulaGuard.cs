namespace SelfJudge.Preferences.Data;

/// <summary>The apostrophe that keeps a spreadsheet from computing a text of a CSV file.</summary>
internal static class FormulaGuard
{
    public static bool IsNeeded(string text) =>
        text.TrimStart() is ['=' or '+' or '-' or '@', ..] || text is ['\t' or '\r', ..];

    public static string Removed(string cell) => cell is ['\'', .. var text] && IsNeeded(text) ? text : cell;
}
