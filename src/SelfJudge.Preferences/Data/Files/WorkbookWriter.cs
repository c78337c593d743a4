using System.Text.Json;
using MiniExcelLibs;
using MiniExcelLibs.OpenXml;

namespace SelfJudge.Preferences.Data;

/// <summary>Writes rows as an .xlsx file. A text is stored as a text, so none can become a formula or a number.</summary>
internal static class WorkbookWriter
{
    // Excel's limits. It calls a file beyond the first two damaged, and rounds longer numbers.
    private const int MostRows = (1 << 20) - 1, LongestText = 32_767;
    private const double LongestWhole = 1e15;

    /// <summary>Why rows do not fit into a sheet; null if they do.</summary>
    public static string? FindProblem(IReadOnlyList<JsonElement> rows) => rows.Count > MostRows
        ? $"a sheet holds {MostRows:N0} rows, and there are {rows.Count:N0}"
        : (from row in rows.Index()
           from cell in row.Item.EnumerateObject()
           where CellTexts.Of(cell.Value).Length > LongestText
           select $"a cell holds {LongestText:N0} characters, and \"{cell.Name}\" has more in row {row.Index + 2}")
        .FirstOrDefault();

    public static void Write(Stream stream, IReadOnlyList<string> columns, IReadOnlyList<JsonElement> rows, TableShape shape)
    {
        var header = columns.ToDictionary(name => name, object? (name) => shape.Unnamed.Contains(name) ? null : name);
        var cells = rows.Select(row =>
            columns.ToDictionary(name => name, name => Cell(row.Value(name), shape.Dates.Contains(name))));
        // Not TableStyles.None: it writes an empty fill, for which openpyxl and pandas refuse the file.
        var plain = new OpenXmlConfiguration { AutoFilter = false };
        stream.SaveAs(cells.Prepend(header).ToList(), printHeader: false, "Answers", ExcelType.XLSX, plain);
    }

    private static object? Cell(JsonElement? value, bool hasDates) => value switch
    {
        null => null,
        { ValueKind: JsonValueKind.True or JsonValueKind.False } truth => truth.GetBoolean(),
        { } number when CellTexts.IsDouble(number) && Math.Abs(number.GetDouble()) < LongestWhole => number.GetDouble(),
        _ when hasDates && CellTexts.DateOf($"{value}") is { Kind: DateTimeKind.Unspecified, Year: > 1900 } date => date,
        _ => CellTexts.Of(value),
    };
}
