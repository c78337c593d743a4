using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>A cell that has a value or a formula.</summary>
/// <param name="IsText">False for a time, although its value is a text.</param>
internal readonly record struct SheetCell(int Column, object? Value, uint Style, bool IsText);

/// <summary>The values of one sheet of a workbook.</summary>
internal sealed class SheetValues
{
    private readonly Dictionary<int, List<SheetCell>> _rows = [];
    private readonly Dictionary<int, int> _lastRowOfColumn = [];
    private readonly ILookup<int, CellRange> _merged;

    private SheetValues(WorkbookPart book, string name)
    {
        Name = name;
        var reader = new CellReader(book);
        var number = 0;
        var part = WorkbookFile.PartOf(book, name);
        Structure = new(part);
        foreach (var element in WorkbookFile.Stream(part, t => t != typeof(Worksheet) && t != typeof(SheetData)))
        {
            Structure.Add(element);
            if (element is not Row row)
                continue;
            number = WorkbookFile.NumberOf(row, number);
            Structure.Add(row, number);
            foreach (var (column, cell) in WorkbookFile.CellsOf(row))
                Add(number, column, cell, reader.ValueOf(cell));
        }
        var filled = new SortedSet<int>(_rows.Keys);
        Height = filled.Max;
        _merged = (from range in Structure.Merged
                   from row in filled.GetViewBetween(range.Top, range.Bottom)
                   select (row, range)).ToLookup(each => each.row, each => each.range);
    }

    public string Name { get; }

    public SheetStructure Structure { get; }

    public int Height { get; }

    /// <summary>The number of columns up to the last that has a value or a formula.</summary>
    public int Width { get; private set; }

    public HashSet<(int Row, int Column)> Formulas { get; } = [];

    /// <summary>Cells that look blank, but have a formula.</summary>
    public HashSet<(int Row, int Column)> BlankFormulas { get; } = [];

    /// <summary>The address of the first formula that no spreadsheet has computed; null if there is none.</summary>
    public string? Uncomputed { get; private set; }

    public FormattedNumber? FirstFormatted { get; private set; }

    /// <exception cref="DataException">The file is damaged, or beyond the bounds.</exception>
    public static SheetValues Load(string file, string sheet) =>
        WorkbookFile.Read(file, book => new SheetValues(book, sheet));

    /// <param name="asShown">Whether a formatted number is read as the text that the sheet shows.</param>
    public IEnumerable<TableRecord> Records(bool asShown) =>
        Enumerable.Range(1, Height).Select(number => RecordAt(number, asShown));

    /// <summary>The row of a number, from 1. A blank row has no cells.</summary>
    public TableRecord RecordAt(int number, bool asShown) => TableRecord.Of(ValuesAt(number, asShown));

    public object?[] ValuesAt(int number, bool asShown)
    {
        var values = new object?[_rows.TryGetValue(number, out var cells) ? Width : 0];
        foreach (var (column, value, _, _) in cells ?? [])
            values[column] = value is not FormattedNumber each ? value : asShown ? each.Shown : each.Number;
        return values;
    }

    /// <summary>Whether a column has anything in this row or below it.</summary>
    public bool IsUsed(int column, int row) => _lastRowOfColumn.GetValueOrDefault(column) >= row;

    /// <summary>The merged cells of a row that is not blank.</summary>
    public IEnumerable<CellRange> MergedAt(int row) => _merged[row];

    /// <summary>Whether a cell is merged into another, so that no spreadsheet shows its own value.</summary>
    public bool IsCovered(int row, int column) =>
        _merged[row].Any(range => range.HasColumn(column) && (range.Top, range.Left) != (row, column));

    public List<SheetCell> CellsAt(IEnumerable<int> rows, int column) =>
        [.. rows.SelectMany(row => _rows.GetValueOrDefault(row, [])).Where(cell => cell.Column == column)];

    private void Add(int row, int column, Cell cell, object? value)
    {
        if (cell.CellFormula is null && value is null or "")
            return;
        if (cell.CellFormula is not null)
            Formulas.Add((row, column));
        if (cell.CellFormula is not null && string.IsNullOrWhiteSpace(CellTexts.Of(value)))
            BlankFormulas.Add((row, column));
        if (value is null && cell.DataType?.InnerText != "str")
            Uncomputed ??= $"{WorkbookFile.LettersOf(column)}{row}";
        FirstFormatted ??= value as FormattedNumber;
        Width = Math.Max(Width, column + 1);
        if (!_rows.TryGetValue(row, out var cells))
            _rows[row] = cells = [];
        var isText = value is string && cell.DataType?.InnerText is not (null or "n");
        cells.Add(new(column, value, cell.StyleIndex?.Value ?? 0, isText));
        _lastRowOfColumn[column] = row;
    }
}
