using System.Text.Json;
using DocumentFormat.OpenXml;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>A value to be written into a sheet.</summary>
internal sealed record NewCell(int Row, int Column, JsonElement? Value);

/// <summary>Copies a workbook, with new values in some cells of its table. Everything else stays as it is.</summary>
/// <param name="fill">The column whose new texts may be numbers, dates or truth values; -1 if there is none.</param>
/// <param name="examples">The rows in which the user has filled that column.</param>
internal sealed class WorkbookCopy(SheetValues sheet, AddedColumns added, int fill, IEnumerable<int> examples,
    List<NewCell> values)
{
    private readonly ILookup<int, NewCell> _values = values.ToLookup(cell => cell.Row);
    private readonly List<string> _strayTexts = [];
    private List<Column> _spans = [];

    public void Write(string source, Stream target, Action<string> warn)
    {
        using var packed = WorkbookFile.Load(source);
        using var original = SpreadsheetDocument.Open(new MemoryStream(packed.ToArray()), isEditable: false);
        using (var copy = SpreadsheetDocument.Open(packed, isEditable: true))
        {
            var book = copy.WorkbookPart!;
            CopySheets(original.WorkbookPart!, book);
            foreach (var table in WorkbookFile.PartOf(book, sheet.Name).TableDefinitionParts)
                added.Widen(table);
            added.Widen(book.Workbook!, sheet.Name);
            (book.Workbook!.CalculationProperties ??= new()).FullCalculationOnLoad = true;
            // The library saves a Strict workbook as a Transitional one.
            book.Workbook.Conformance = null;
        }
        packed.WriteTo(target);
        if (_strayTexts is [var first, ..])
            warn($"totals skip the answer in {first} ({_strayTexts.Count} in all), because it does not fit its "
                + "column's format and stays a text");
    }

    private void CopySheets(WorkbookPart original, WorkbookPart copy)
    {
        var styles = new WorkbookStyles(copy);
        var typed = new TypedAnswers(sheet.CellsAt(examples, fill), new CellReader(original), styles);
        var stale = new StaleFormulas(original, sheet.Name, values.Select(cell => (cell.Row, cell.Column)));
        foreach (var name in stale.Sheets.Union([sheet.Name]))
        {
            var isOwn = name == sheet.Name;
            CopySheet(WorkbookFile.PartOf(original, name), WorkbookFile.PartOf(copy, name), isOwn, (row, number) =>
            {
                stale.RemoveValues(name, row, number);
                if (isOwn)
                    Fill(row, number, typed, styles);
            });
        }
    }

    private void CopySheet(WorksheetPart source, WorksheetPart target, bool isOwn, Action<Row, int> edit)
    {
        using var reader = OpenXmlReader.Create(source);
        using var writer = OpenXmlWriter.Create(target);
        for (var number = 0; reader.Read();)
            if (reader.IsEndElement)
                writer.WriteEndElement();
            else if (reader.ElementType == typeof(Worksheet) || reader.ElementType == typeof(SheetData))
            {
                if (isOwn && reader.ElementType == typeof(SheetData))
                    WriteColumns(writer);
                writer.WriteStartElement(reader);
            }
            else
            {
                var element = reader.LoadCurrentElement()!;
                if (element is Row row)
                    edit(row, number = WorkbookFile.NumberOf(row, number));
                if ((isOwn ? Edited(element) : element) is { } kept)
                    writer.WriteElement(kept);
            }
    }

    private void WriteColumns(OpenXmlWriter writer)
    {
        // A begun file has the columns already, as its owner wants them.
        if (!sheet.IsUsed(added.First, added.Header))
            _spans = [.. added.Shown(_spans)];
        if (_spans.Count > 0)
            writer.WriteElement(new Columns(_spans.Select(span => span.CloneNode(deep: true))));
    }

    private OpenXmlElement? Edited(OpenXmlElement element)
    {
        if (element is AutoFilter filter)
            added.Widen(filter);
        if (element is SortState sort)
            added.Widen(sort);
        if (element is Columns columns)
            _spans.AddRange(columns.Elements<Column>());
        // The dimension is optional, and some readers would cut the new columns off at the old one.
        return element is Columns or SheetDimension ? null : element;
    }

    private void Fill(Row row, int number, TypedAnswers typed, WorkbookStyles styles)
    {
        var cells = new SortedDictionary<int, Cell>(WorkbookFile.CellsOf(row).ToDictionary());
        foreach (var (_, column, value) in _values[number])
        {
            var style = StyleAt(column)?.Value ?? 0;
            if (column >= added.First && sheet.Structure.IsProtected)
                style = styles.Unlocked(style);
            if (value is null)
                Put(column, cells.GetValueOrDefault(column) ?? new(), style);
            else if (column == fill && typed.CellOf($"{value}", style) is { } cell)
                cells[column] = cell;
            else
                Put(column, WorkbookWriter.CellOf(value), style);
            if (column == fill && typed.AreExpected && cells[column].InlineString is not null)
                _strayTexts.Add(CellRange.Address(number, column));
        }
        foreach (var (i, name) in number == added.Header ? added.Names.Index() : [])
            Put(added.First + i, WorkbookWriter.CellOf(name), StyleAt(added.First - 1)?.Value ?? 0);
        row.RemoveAllChildren<Cell>();
        row.Spans = null;
        foreach (var (column, cell) in cells.Reverse())
            row.PrependChild(cell).CellReference = CellRange.Address(number, column);

        void Put(int column, Cell cell, uint style) => (cells[column] = cell).StyleIndex = style;

        UInt32Value? StyleAt(int column) => cells.TryGetValue(column, out var cell) ? cell.StyleIndex
            : row.CustomFormat?.Value == true ? row.StyleIndex
            : _spans.Find(span => span.Min?.Value <= column + 1 && column < span.Max?.Value)?.Style;
    }
}
