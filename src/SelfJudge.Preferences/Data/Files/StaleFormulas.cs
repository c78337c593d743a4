using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>
/// The formulas whose saved values are wrong once some cells are filled. LibreOffice and pandas show a saved value
/// even if the workbook asks to be computed again, so those have to go.
/// </summary>
internal sealed class StaleFormulas
{
    private readonly Dictionary<(string Sheet, int Column), SortedSet<int>> _changed = [];
    private readonly HashSet<(string Sheet, int Row, int Column)> _stale = [];

    public StaleFormulas(WorkbookPart book, string sheet, IEnumerable<(int Row, int Column)> filled)
    {
        foreach (var (row, column) in filled)
            Change(sheet, row, column);
        var inputs = new FormulaInputs(book);
        var rest = WorkbookFile.Worksheets(book).SelectMany(each => FormulasOf(each.Name, each.Part, inputs)).ToList();
        // A chain of formulas may run down a sheet or up.
        while (rest.RemoveAll(TurnsStale) > 0)
            rest.Reverse();
    }

    public IEnumerable<string> Sheets => _stale.Select(cell => cell.Sheet).Distinct();

    public void RemoveValues(string sheet, Row row, int number)
    {
        foreach (var (column, cell) in WorkbookFile.CellsOf(row))
            if (_stale.Contains((sheet, number, column)))
            {
                cell.CellValue = null;
                cell.DataType = null;
            }
    }

    private static IEnumerable<Computed> FormulasOf(string sheet, WorksheetPart part, FormulaInputs inputs)
    {
        var shared = new Dictionary<string, (string Text, int Row, int Column)>();
        var arrays = new List<(CellRange Range, string Text)>();
        var number = 0;
        foreach (var row in WorkbookFile.Stream<Row>(part))
        {
            number = WorkbookFile.NumberOf(row, number);
            arrays.RemoveAll(array => array.Range.Bottom < number);
            foreach (var (column, cell) in WorkbookFile.CellsOf(row))
            {
                var formula = cell.CellFormula;
                if (formula?.FormulaType?.InnerText == "array" && CellRange.Parse(formula.Reference) is { } range)
                    arrays.Add((range, formula.Text));
                if ((arrays.Find(array => array.Range.Has(number, column)).Text ?? formula?.Text) is not { } text)
                    continue;
                var first = (Text: text, Row: number, Column: column);
                if (formula?.SharedIndex?.InnerText is { } index && !shared.TryAdd(index, first))
                    first = shared[index];
                var read = inputs.Of(first.Text, sheet, number, number - first.Row, column - first.Column);
                yield return new(sheet, number, column, [.. read]);
            }
        }
    }

    private bool TurnsStale(Computed cell)
    {
        if (!Array.Exists(cell.Inputs, HasChanged))
            return false;
        Change(cell.Sheet, cell.Row, cell.Column);
        _stale.Add((cell.Sheet, cell.Row, cell.Column));
        return true;
    }

    // The least of no rows is 0.
    private bool HasChanged(FormulaInput input) => _changed.Any(column => input.Range.HasColumn(column.Key.Column)
        && (input.Sheet is null || input.Sheet.Equals(column.Key.Sheet, StringComparison.OrdinalIgnoreCase))
        && column.Value.GetViewBetween(input.Range.Top, input.Range.Bottom).Min > 0);

    private void Change(string sheet, int row, int column)
    {
        _changed.TryAdd((sheet, column), []);
        _changed[(sheet, column)].Add(row);
    }

    private sealed record Computed(string Sheet, int Row, int Column, FormulaInput[] Inputs);
}
