using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>The cells of CSV and TSV files, written so that a spreadsheet computes none of them.</summary>
internal static partial class CsvCells
{
    public static string Of(JsonElement? value, char separator) =>
        value?.ValueKind is JsonValueKind.String or JsonValueKind.Array or JsonValueKind.Object
            ? Of(CellTexts.Of(value), separator) : CellTexts.Of(value);

    public static string Of(string text, char separator)
    {
        text = Guarded(text);
        // Many readers of tabs know no quotes.
        return separator == '\t' && !text.AsSpan().ContainsAny("\t\r\n\"".AsSpan()) ? text
            : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    public static string Guarded(string text) =>
        FormulaGuard.IsNeeded(text) && !IsNegativeNumber(text) ? $"'{text}" : text;

    private static bool IsNegativeNumber(string text) => LocalNumber().IsMatch(text)
        || text[0] == '-' && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    // Such as -1,5 or -1.234,50 € or -3 %.
    [GeneratedRegex(@"\A-\p{Sc}?[0-9]+([.,'\p{Zs}][0-9]+)*([eE][-+]?[0-9]+)?\p{Zs}?[%\p{Sc}]?\z")]
    private static partial Regex LocalNumber();
}
