using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Chooses the columns of a sheet from which its answers are written.</summary>
internal sealed partial class RecordColumns(List<SurveyedRow> rows)
{
    private readonly ILookup<bool, SurveyedRow> _isFilled = rows.ToLookup(row => row.IsFilled);

    /// <summary>Whether the examples are still to be written, so that any row may become one.</summary>
    public bool AwaitsExamples { get; init; }

    /// <summary>Why a column does not belong in the record; null if it does.</summary>
    public string? ReasonToLeaveOut(string column)
    {
        var cells = CellsOf(rows, column);
        var ofExamples = CellsOf(_isFilled[true], column);
        if (ofExamples.Count == 0 && AwaitsExamples)
            return cells.Count == 0 ? "empty" : IsId(column, cells) ? "an id" : null;
        if (ofExamples.Count == 0)
            return "empty in the examples";
        if (_isFilled[false].Count() >= 5 && ofExamples.Count == cells.Count
            && 2 * ofExamples.Count > _isFilled[true].Count())
            return "empty in the rows to fill";
        var mentions = _isFilled[true].Count(row => row[column] is [_, _, _, ..] cell
            && row.Text.Contains(cell, StringComparison.Ordinal));
        return IsId(column, cells) && 2 * mentions < ofExamples.Count ? "an id" : null;
    }

    /// <summary>Whether the examples' texts repeat most of their cells in some columns.</summary>
    public bool AreStated(List<string> columns) => columns.Count > 1 && _isFilled[true]
        .SelectMany(row => columns.Where(column => row[column].Length > 3),
            (row, column) => row.Text.Contains(row[column].Split(',')[0], StringComparison.OrdinalIgnoreCase) ? 1 : 0)
        .DefaultIfEmpty().Average() >= 0.75;

    /// <summary>Whether so few rows have a column that the examples may lack it by chance.</summary>
    public bool IsRare(string column) => CellsOf(_isFilled[true], column) is []
        && CellsOf(rows, column) is [_, ..] cells && 4 * cells.Count <= _isFilled[false].Count()
        && !IsId(column, cells);

    private static List<string> CellsOf(IEnumerable<SurveyedRow> some, string column) =>
        [.. some.Select(row => row[column]).Where(cell => cell != "")];

    // Amounts differ in every row too, so plain numbers must count up.
    private static bool IsId(string column, List<string> cells)
    {
        var distinct = cells.Distinct().ToList();
        if (cells.TrueForAll(Hash().IsMatch) || IdName().IsMatch(column) && 2 * distinct.Count >= cells.Count)
            return true;
        if (distinct.Count < 0.9 * cells.Count || distinct.Count < 5)
            return false;
        var numbers = distinct.ConvertAll(cell => long.TryParse(cell, out var number) ? number : (double?)null);
        return numbers.Contains(null) ? distinct.TrueForAll(Code().IsMatch)
            : numbers.Max() - numbers.Min() < 1.5 * numbers.Count;
    }

    [GeneratedRegex(@"(?i:(\A|[\W_])(id|uuid|guid|sku)|\A#)\z|\p{Ll}I[dD]\z")]
    private static partial Regex IdName();

    [GeneratedRegex(@"\A[A-Za-z]+[-_/]?[0-9][\w/-]*\z")]
    private static partial Regex Code();

    [GeneratedRegex(@"\A[0-9a-f-]{16,}\z")]
    private static partial Regex Hash();
}
