using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Data;

/// <summary>Finds data whose better answer changes its column from row to row. Naming columns would reverse pairs.</summary>
internal static partial class WinnerColumns
{
    /// <summary>What to do with rows of these columns; null if they do not seem to pick a winner.</summary>
    public static string? Advice(IReadOnlyCollection<string> columns) =>
        columns.Count(IsSide) >= 2 && columns.FirstOrDefault(Verdict().IsMatch) is { } verdict
            ? $"\"{verdict}\" seems to say which answer is better, and is not read: put each row's better answer "
                + "into a column \"chosen\" and the other into \"rejected\""
            : null;

    /// <summary>Whether a column is named by its position, as in response_1 or answerB.</summary>
    public static bool IsSide(string column) => Side().IsMatch(column);

    [GeneratedRegex(@"([012AB]|(\b|_)(?i:a|b|left|right|first|second))\z")]
    private static partial Regex Side();

    [GeneratedRegex("winner|prefer|better|best|choice|label|vote|verdict|select|pick|score|rating|rank", RegexOptions.IgnoreCase)]
    private static partial Regex Verdict();
}
