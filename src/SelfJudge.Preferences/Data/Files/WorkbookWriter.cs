using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using DocumentFormat.OpenXml;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>Writes rows as a new .xlsx file. No text becomes a formula, and only an answer a number.</summary>
internal static partial class WorkbookWriter
{
    public const string SheetName = "Answers";

    // Excel's limits. It calls a file beyond the first two damaged, and rounds longer numbers.
    public const int MostRows = WorkbookFile.MostRows - 1, LongestText = 32_767;
    public const double LongestWhole = 1e15;

    private const uint DayFormat = 14, DayAndTimeFormat = 22;

    /// <summary>Why rows do not fit into a sheet; null if they do.</summary>
    public static string? FindProblem(IReadOnlyList<JsonElement> rows) => rows.Count > MostRows
        ? $"a sheet holds {MostRows:N0} rows, and there are {rows.Count:N0}"
        : (from row in rows.Index()
           from cell in row.Item.EnumerateObject()
           where CellTexts.Of(cell.Value).Length > LongestText
           select $"a cell holds {LongestText:N0} characters, and \"{cell.Name}\" has more in row {row.Index + 2}")
            .FirstOrDefault();

    public static void Write(Stream stream, IReadOnlyList<string> columns, IReadOnlyList<JsonElement> rows,
        TableShape shape)
    {
        var header = shape.HeaderOf(columns).Select(row => row.Select(CellOf));
        var fillsNumbers = shape.Fill is { } fill && rows.Any(r => r.Value(fill)?.ValueKind == JsonValueKind.Number);
        Cell? Typed(string name, string text) => shape.Dates.Contains(name) ? DateCell(text)
            : fillsNumbers && name == shape.Fill ? NumberCell(text) : null;
        var cells = rows.Select(row => columns.Select(n => Typed(n, $"{row.Value(n)}") ?? CellOf(row.Value(n))));
        // The library reads what it writes, which the stream may not allow.
        using var packed = new MemoryStream();
        using (var document = SpreadsheetDocument.Create(packed, SpreadsheetDocumentType.Workbook))
        {
            var book = document.AddWorkbookPart();
            var part = book.AddNewPart<WorksheetPart>();
            book.AddNewPart<WorkbookStylesPart>().Stylesheet = Styles();
            book.Workbook = new(new Sheets(new Sheet { Name = SheetName, SheetId = 1, Id = book.GetIdOfPart(part) }));
            WriteRows(part, header.Concat(cells));
        }
        packed.WriteTo(stream);
    }

    public static Cell CellOf(JsonElement? value) => value switch
    {
        null => new(),
        { ValueKind: JsonValueKind.True or JsonValueKind.False } truth =>
            new(new CellValue(truth.GetBoolean() ? 1 : 0)) { DataType = CellValues.Boolean },
        { } number when CellTexts.IsDouble(number) && Math.Abs(number.GetDouble()) < LongestWhole =>
            new(new CellValue(number.GetDouble())),
        _ => CellOf(CellTexts.Of(value)),
    };

    public static Cell CellOf(string text)
    {
        var escaped = Unwritable().Replace(Return().Replace(text, "\n"), mark => $"_x{(int)mark.Value[0]:X4}_");
        var kept = new Text(escaped) { Space = SpaceProcessingModeValues.Preserve };
        return text == "" ? new() : new(new InlineString(kept)) { DataType = CellValues.InlineString };
    }

    private static void WriteRows(WorksheetPart part, IEnumerable<IEnumerable<Cell>> rows)
    {
        using var writer = OpenXmlWriter.Create(part);
        writer.WriteStartElement(new Worksheet());
        writer.WriteStartElement(new SheetData());
        foreach (var (place, cells) in rows.Index())
        {
            var row = new Row { RowIndex = (uint)place + 1 };
            foreach (var (column, cell) in cells.Index())
                row.AppendChild(cell).CellReference = $"{WorkbookFile.LettersOf(column)}{place + 1}";
            writer.WriteElement(row);
        }
        writer.WriteEndElement();
        writer.WriteEndElement();
    }

    private static Cell? NumberCell(string text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number)
        && Math.Abs(number) < LongestWhole && CellTexts.Of(number) == text ? new(new CellValue(number)) : null;

    private static Cell? DateCell(string text) =>
        CellTexts.DateOf(text) is not { Kind: DateTimeKind.Unspecified, Year: > 1900 } date ? null
        : new(new CellValue(date.ToOADate())) { StyleIndex = date == date.Date ? 1u : 2u };

    // openpyxl and pandas refuse a file with an empty fill.
    public static Stylesheet Styles() => new(
        new Fonts(new Font(new FontSize { Val = 11 }, new FontName { Val = "Calibri" })),
        new Fills(new Fill(new PatternFill { PatternType = PatternValues.None })),
        new Borders(new Border()),
        new CellStyleFormats(new CellFormat()),
        new CellFormats(new[] { 0u, DayFormat, DayAndTimeFormat }
            .Select(format => new CellFormat { NumberFormatId = format, ApplyNumberFormat = true })),
        new CellStyles(new CellStyle { Name = "Normal", FormatId = 0, BuiltinId = 0 }));

    // What XML cannot hold, and the underscore of a text that looks like such an escape.
    [GeneratedRegex(@"[\x00-\x08\x0B-\x1F\uFFFE\uFFFF]|_(?=x[0-9A-Fa-f]{4})")]
    private static partial Regex Unwritable();

    [GeneratedRegex(@"\r\n?")]
    private static partial Regex Return();
}
