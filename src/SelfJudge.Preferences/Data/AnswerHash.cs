using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace SelfJudge.Preferences.Data;

/// <summary>Recognizes a model's answer in a file that a spreadsheet has saved since.</summary>
internal static class AnswerHash
{
    /// <summary>A hash's first letter says whose text it was when the results were written.</summary>
    public const char OfModel = 'h', OfPerson = 'p', OfCorrection = 'c';

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    /// <summary>It begins with a letter, so that no spreadsheet takes it for a number.</summary>
    public static string Of(string input, string answer, char author = OfModel) =>
        $"{author}{PartOf(answer)}-{PartOf(input)}";

    /// <summary>Whether a hash is that of an answer, even if the row's input has been edited.</summary>
    public static bool Fits(string hash, string answer) =>
        hash is [_, .. var parts] && parts.StartsWith($"{PartOf(answer)}-", StringComparison.Ordinal);

    private static string PartOf(string text) => $"{XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(Canonical(text))):x8}";

    // Spreadsheets change line ends and blanks, and respell whatever they take for a value.
    private static string Canonical(string text)
    {
        var lines = FormulaGuard.Removed(text).ReplaceLineEndings("\n").Split('\n')
            .Select(line => string.Concat(line.Where(letter => !char.IsControl(letter))).TrimEnd());
        text = string.Join('\n', lines).Trim();
        if (double.TryParse(text.TrimEnd('%').Replace(',', '.'), NumberStyles.Float, Invariant, out var number))
            return (text.EndsWith('%') ? number / 100 : number).ToString("G14", Invariant);
        const DateTimeStyles Fixed = DateTimeStyles.NoCurrentDateDefault | DateTimeStyles.AdjustToUniversal;
        var isWhole = text.Contains(':', StringComparison.Ordinal) || text.Count(mark => mark is '-' or '/') == 2;
        if (isWhole && DateTime.TryParse(text, Invariant, Fixed, out var date))
            return CellTexts.Of(date);
        return bool.TryParse(text, out var truth) ? $"{truth}" : text;
    }
}
