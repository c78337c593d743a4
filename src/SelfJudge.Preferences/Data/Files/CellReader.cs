using System.Globalization;
using System.Text.RegularExpressions;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;
using ExcelNumberFormat;

namespace SelfJudge.Preferences.Data;

/// <summary>A number that its sheet shows in another way, such as 0.15 as 15%.</summary>
internal sealed record FormattedNumber(double Number, string Shown);

/// <summary>Reads the values of one workbook's cells. A formula counts as the value that was saved with it.</summary>
internal sealed partial class CellReader(WorkbookPart book)
{
    private const int DaysUntil1904 = 1462, LastDay = 2_958_465, FalseLeapDay = 60;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private readonly bool _countsFrom1904 = book.Workbook!.WorkbookProperties?.Date1904?.Value == true;
    private readonly Dictionary<uint, NumberFormat?> _formats = [];

    private readonly List<uint> _formatOfStyle =
        [.. from style in book.WorkbookStylesPart?.Stylesheet?.CellFormats?.Elements<CellFormat>() ?? []
            select style.NumberFormatId?.Value ?? 0];

    private readonly List<string> _texts =
        book.SharedStringTablePart is { } part ? [.. WorkbookFile.Stream<SharedStringItem>(part).Select(TextOf)] : [];

    /// <summary>A text, a truth value, a date, a number or a <see cref="FormattedNumber"/>; null if blank.</summary>
    public object? ValueOf(Cell cell) => (cell.DataType?.InnerText, cell.CellValue?.Text) switch
    {
        _ when cell.InlineString is { } text => TextOf(text),
        (_, null or "") => null,
        ("s", var place) => _texts[int.Parse(place, Invariant)],
        ("b", var truth) => truth is "1" or "true",
        ("d", var date) => CellTexts.DateOf(date) ?? (object)date,
        (null or "n", var text) when double.TryParse(text, Invariant, out var number) && double.IsFinite(number) =>
            Formatted(number, FormatOf(_formatOfStyle.ElementAtOrDefault((int)(cell.StyleIndex?.Value ?? 0)))),
        (_, var text) => Unescaped(text),
    };

    /// <summary>The text that a task reads for a number in a format.</summary>
    public string Shown(double number, uint format) => Formatted(number, FormatOf(format)) switch
    {
        FormattedNumber formatted => formatted.Shown,
        var value => CellTexts.Of(value),
    };

    public double NumberOf(DateTime date) => date.ToOADate() - (_countsFrom1904 ? DaysUntil1904 : 0);

    private object Formatted(double number, NumberFormat? format)
    {
        if (format is not { IsValid: true })
            return number;
        if (!format.IsDateTimeFormat && !format.IsTimeSpanFormat)
            return format.Format(number, Invariant).Trim() is [_, ..] shown && shown != CellTexts.Of(number)
                ? new FormattedNumber(number, shown) : number;
        // Excel takes 1900 for a leap year.
        var day = number + (_countsFrom1904 ? DaysUntil1904 : number < FalseLeapDay ? 1 : 0);
        if (number < 0 || day > LastDay)
            return number;
        if (!format.IsTimeSpanFormat && number >= 1)
            return DateTime.FromOADate(day);
        var time = TimeSpan.FromMilliseconds(Math.Round(number * TimeSpan.MillisecondsPerDay));
        return $@"{(long)time.TotalHours:00}:{time:mm\:ss\.FFF}".TrimEnd('.');
    }

    private NumberFormat? FormatOf(uint id)
    {
        if (_formats.TryGetValue(id, out var known))
            return known;
        var own = book.WorkbookStylesPart?.Stylesheet?.NumberingFormats?.Elements<NumberingFormat>()
            .FirstOrDefault(format => format.NumberFormatId?.Value == id);
        var code = own?.FormatCode?.Value ?? BuiltInFormat(id);
        return _formats[id] = code is null or "General" or "@" ? null : new NumberFormat(code);
    }

    // ECMA-376, part 1, 18.8.30. All dates are read alike, so one format stands for them.
    private static string? BuiltInFormat(uint? id) => id switch
    {
        1 => "0",
        2 => "0.00",
        3 or 37 or 38 => "#,##0",
        4 or 39 or 40 => "#,##0.00",
        9 => "0%",
        10 => "0.00%",
        11 => "0.00E+00",
        12 => "# ?/?",
        13 => "# ??/??",
        46 => "[h]:mm:ss",
        >= 14 and <= 22 or >= 27 and <= 36 or 45 or 47 or >= 50 and <= 58 => "yyyy-mm-dd",
        _ => null,
    };

    // Without the phonetic hints that Japanese texts carry.
    private static string TextOf(RstType text) =>
        Unescaped(text.Text?.Text + string.Concat(text.Elements<Run>().Select(run => run.Text?.Text)));

    private static string Unescaped(string text) =>
        Escape().Replace(text, code => $"{(char)Convert.ToInt32(code.Groups[1].Value, 16)}");

    [GeneratedRegex("_x([0-9A-Fa-f]{4})_")]
    private static partial Regex Escape();
}
