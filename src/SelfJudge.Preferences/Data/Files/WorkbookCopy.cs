using System.Text.Json;
using DocumentFormat.OpenXml;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>Copies a workbook, with new values in some cells of its table. Everything else stays as it is.</summary>
/// <param name="added">The names of new columns, which follow the sheet's own.</param>
/// <param name="valuesOf">For a row's number, the values to write with their columns.</param>
internal sealed class WorkbookCopy(WorkbookPlace place, IReadOnlyList<string> added,
    Func<int, IEnumerable<(int Column, JsonElement Value)>> valuesOf)
{
    private const double AddedWidth = 24;

    private Columns? _columns;

    private int Width => place.Columns.Length;

    public void Write(string source, Stream target)
    {
        using var packed = WorkbookFile.Load(source);
        using var original = SpreadsheetDocument.Open(new MemoryStream(packed.ToArray()), isEditable: false);
        using (var copy = SpreadsheetDocument.Open(packed, isEditable: true))
        {
            var book = copy.WorkbookPart!;
            var sheet = WorkbookFile.PartOf(book, place.Sheet);
            CopySheet(WorkbookFile.PartOf(original.WorkbookPart!, place.Sheet), sheet);
            foreach (var part in sheet.TableDefinitionParts)
                Widen(part.Table!);
            // Formulas may depend on the cells that were blank.
            (book.Workbook!.CalculationProperties ??= new()).FullCalculationOnLoad = true;
        }
        packed.WriteTo(target);
    }

    private void CopySheet(WorksheetPart source, WorksheetPart target)
    {
        using var reader = OpenXmlReader.Create(source);
        using var writer = OpenXmlWriter.Create(target);
        for (var number = 0; reader.Read();)
            if (reader.IsEndElement)
                writer.WriteEndElement();
            else if (reader.ElementType == typeof(Worksheet))
                writer.WriteStartElement(reader);
            else if (reader.ElementType == typeof(SheetData))
            {
                writer.WriteElement(WithAddedWidths());
                writer.WriteStartElement(reader);
            }
            else if (Edited(reader.LoadCurrentElement()!, ref number) is { } element)
                writer.WriteElement(element);
    }

    private OpenXmlElement? Edited(OpenXmlElement element, ref int number)
    {
        if (element is Row row)
            Fill(row, number = WorkbookFile.NumberOf(row, number));
        if (element is AutoFilter filter)
            filter.Reference = Widened($"{filter.Reference}");
        if (element is Columns columns)
            (_columns ??= new()).Append(columns.Select(column => column.CloneNode(deep: true)));
        // The dimension is optional, and some readers would cut the new columns off at the old one.
        return element is Columns or SheetDimension ? null : element;
    }

    private void Fill(Row row, int number)
    {
        var cells = new SortedDictionary<int, Cell>(WorkbookFile.CellsOf(row).ToDictionary());
        foreach (var (column, value) in valuesOf(number))
        {
            var style = cells.TryGetValue(column, out var blank) ? blank.StyleIndex
                : row.CustomFormat?.Value == true ? row.StyleIndex : FormatOf(column)?.Style;
            Put(column, WorkbookWriter.CellOf(value), style);
        }
        foreach (var (i, name) in number == place.Header ? added.Index() : [])
            Put(Width + i, WorkbookWriter.CellOf(name), cells.GetValueOrDefault(Width - 1)?.StyleIndex);
        row.RemoveAllChildren<Cell>();
        row.Spans = null;
        foreach (var (column, cell) in cells.Reverse())
            row.PrependChild(cell).CellReference = $"{WorkbookFile.LettersOf(column)}{number}";

        void Put(int column, Cell cell, UInt32Value? style) => (cells[column] = cell).StyleIndex = style;
    }

    private Column? FormatOf(int column) =>
        _columns?.Elements<Column>().FirstOrDefault(span => span.Min?.Value <= column + 1 && column < span.Max?.Value);

    private Columns WithAddedWidths()
    {
        var widths = from column in Enumerable.Range(Width, added.Count)
                     where FormatOf(column) is null
                     let number = (uint)column + 1
                     select new Column { Min = number, Max = number, Width = AddedWidth, CustomWidth = true };
        var all = widths.Concat(_columns?.Elements<Column>() ?? []).OrderBy(span => span.Min?.Value);
        return new(all.Select(span => span.CloneNode(deep: true)));
    }

    // Sorting by a table or a filter has to move the new columns too.
    private void Widen(Table table)
    {
        var range = Widened($"{table.Reference}");
        if (range == $"{table.Reference}" || table.TableColumns is not { } columns)
            return;
        table.Reference = range;
        table.AutoFilter?.Reference = Widened($"{table.AutoFilter.Reference}");
        var last = columns.Elements<TableColumn>().Max(column => column.Id!.Value);
        columns.Append(added.Select((name, i) => new TableColumn { Id = last + 1 + (uint)i, Name = name }));
        columns.Count = (uint)columns.ChildElements.Count;
    }

    private string Widened(string range)
    {
        static string RowOf(string address) => string.Concat(address.Where(char.IsAsciiDigit));
        return range.Replace("$", "", StringComparison.Ordinal).Split(':') is [var first, var last]
            && RowOf(first) == $"{place.Header}" && last == WorkbookFile.LettersOf(Width - 1) + RowOf(last)
            ? $"{first}:{WorkbookFile.LettersOf(Width - 1 + added.Count)}{RowOf(last)}" : range;
    }
}
