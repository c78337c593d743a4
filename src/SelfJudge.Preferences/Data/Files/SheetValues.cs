using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>The values of one sheet of a workbook.</summary>
internal sealed class SheetValues
{
    private readonly Dictionary<int, List<(int Column, object? Value)>> _rows = [];

    private SheetValues(WorkbookPart book, string name)
    {
        Name = name;
        var reader = new CellReader(book);
        var number = 0;
        foreach (var row in WorkbookFile.Stream<Row>(WorkbookFile.PartOf(book, name)))
        {
            number = WorkbookFile.NumberOf(row, number);
            foreach (var (column, cell) in WorkbookFile.CellsOf(row))
                Add(number, column, cell, reader.ValueOf(cell));
        }
    }

    public string Name { get; }

    /// <summary>The number of columns up to the last that has a value or a formula.</summary>
    public int Width { get; private set; }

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
        Enumerable.Range(1, _rows.Keys.DefaultIfEmpty().Max()).Select(number => RecordAt(number, asShown));

    /// <summary>The row of a number, from 1. A blank row has no cells.</summary>
    public TableRecord RecordAt(int number, bool asShown)
    {
        var values = new object?[_rows.TryGetValue(number, out var cells) ? Width : 0];
        foreach (var (column, value) in cells ?? [])
            values[column] = value is not FormattedNumber each ? value : asShown ? each.Shown : each.Number;
        return new TableRecord(Array.ConvertAll(values, CellTexts.Of)) { Values = values };
    }

    private void Add(int row, int column, Cell cell, object? value)
    {
        if (cell.CellFormula is null && value is null or "")
            return;
        if (cell.CellFormula is not null && string.IsNullOrWhiteSpace(CellTexts.Of(value)))
            BlankFormulas.Add((row, column));
        if (value is null && cell.DataType?.InnerText != "str")
            Uncomputed ??= $"{WorkbookFile.LettersOf(column)}{row}";
        FirstFormatted ??= value as FormattedNumber;
        Width = Math.Max(Width, column + 1);
        if (!_rows.TryGetValue(row, out var cells))
            _rows[row] = cells = [];
        cells.Add((column, value));
    }
}
