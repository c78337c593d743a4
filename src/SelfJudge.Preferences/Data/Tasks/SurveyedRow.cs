using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>A row of a sheet whose task is being planned.</summary>
/// <param name="text">Its answer; empty if it has none, or only a placeholder.</param>
internal sealed class SurveyedRow(RowCells cells, string text)
{
    private readonly Dictionary<string, HashSet<string>> _stems = [];

    public RowCells Cells => cells;

    public string Text => text;

    public bool IsFilled => text != "";

    public HashSet<string> TextStems => field ??= [.. StemsIn(text)];

    public string this[string column] => cells[column];

    public static IEnumerable<string> StemsIn(string text) =>
        Token.Split(text).Where(token => !token.IsMark).Select(token => token.Stem);

    public HashSet<string> StemsOf(string column) =>
        _stems.TryGetValue(column, out var stems) ? stems : _stems[column] = [.. StemsIn(cells[column])];

    /// <summary>Whether its text has a cell as it stands. Any text has a cell of one or two letters.</summary>
    public bool Quotes(string column) =>
        cells[column] is [_, _, _, ..] cell && text.Contains(cell, StringComparison.OrdinalIgnoreCase);
}
