using System.Globalization;
using System.Text.RegularExpressions;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>
/// Gives answers the type of their column, because totals skip texts. Such a cell must be read as the very text that
/// the model wrote, or it would later pass for a person's correction.
/// </summary>
/// <param name="examples">The column's filled cells.</param>
internal sealed partial class TypedAnswers(List<SheetCell> examples, CellReader reader, WorkbookStyles styles)
{
    private const uint General = 0, TextFormat = 49;

    // Numbers, percentages and days, which a spreadsheet also recognizes when they are typed.
    private static readonly uint[] UsualFormats = [General, 2, 3, 4, 9, 10, 14];

    private readonly List<SheetCell> _typed = examples.FindAll(cell => !cell.IsText);

    /// <summary>Whether most of the column's cells are no texts.</summary>
    public bool AreExpected => 2 * _typed.Count > examples.Count;

    // A bare 15 among percentages or dates would mean something else.
    private List<uint> Formats => field ??= [.. _typed.Select(cell => styles.NumberFormatOf(cell.Style))
        .Concat(_typed.Exists(IsAmount) ? [General] : []).Distinct()];

    /// <summary>Null if the answer stays a text.</summary>
    /// <param name="style">That of the blank cell.</param>
    public Cell? CellOf(string answer, uint style)
    {
        var own = styles.NumberFormatOf(style);
        if (examples.Count > 0 ? !AreExpected : own == TextFormat)
            return null;
        if (answer is "True" or "False")
            return new(new CellValue(answer == "True" ? 1 : 0)) { DataType = CellValues.Boolean, StyleIndex = style };
        var formats = AreExpected ? Formats.OrderBy(format => format != own) : UsualFormats.Prepend(own);
        return (from format in formats
                from number in Meanings(answer)
                where Math.Abs(number) < WorkbookWriter.LongestWhole && reader.Shown(number, format) == answer
                select new Cell(new CellValue(number)) { StyleIndex = styles.WithNumberFormat(style, format) })
            .FirstOrDefault();
    }

    private static bool IsAmount(SheetCell cell) => cell.Value is double or FormattedNumber { Shown: [.., not '%'] };

    private static double? NumberOf(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    [GeneratedRegex(@"[0-9][0-9,]*(\.[0-9]+)?(E[-+][0-9]+)?")]
    private static partial Regex Digits();

    private double[] Meanings(string answer)
    {
        if (CellTexts.DateOf(answer) is { Year: > 1900 } date)
            return [reader.NumberOf(date)];
        if (Array.ConvertAll(answer.Split(':'), NumberOf) is [{ } hours, { } minutes, { } seconds])
            return [(3600 * hours + 60 * minutes + seconds) / TimeSpan.SecondsPerDay];
        var exponent = answer.Contains('%', StringComparison.Ordinal) ? "E-2" : "";
        return NumberOf(Digits().Match(answer).Value + exponent) is { } number ? [number, -number] : [];
    }
}
