using System.Globalization;
using System.Text;

namespace SelfJudge.ChatTemplates;

/// <summary>How Python prints values.</summary>
internal static class PythonText
{
    public static bool IsBlank(char c) => char.IsWhiteSpace(c) || c is >= '\x1c' and <= '\x1f';

    /// <summary>How long a text is without the blanks at its end.</summary>
    public static int TrimmedEnd(string text)
    {
        var end = text.Length;
        while (end > 0 && IsBlank(text[end - 1]))
            end--;
        return end;
    }

    /// <summary>What <c>str</c> gives.</summary>
    public static MarkedText Of(object? value, WorkLimit limit)
    {
        if (value is MarkedText text)
            return text;
        if (value is Undefined)
            return MarkedText.Empty;
        var built = new MarkedTextBuilder(limit);
        Write(built, value);
        return built.ToText();
    }

    /// <summary>What <c>repr</c> gives.</summary>
    public static void Write(MarkedTextBuilder to, object? value)
    {
        using var level = Nesting.Enter();
        switch (value)
        {
            case null:
                to.Append("None");
                break;
            case bool flag:
                to.Append(flag ? "True" : "False");
                break;
            case long number:
                to.Append(number.ToString(CultureInfo.InvariantCulture));
                break;
            case double number:
                to.Append(OfFloat(number));
                break;
            case MarkedText text:
                WriteQuoted(to, text);
                break;
            case Undefined:
                to.Append("Undefined");
                break;
            case Sequence { Kind: SequenceKind.List or SequenceKind.Tuple } list:
                var isTuple = list.Kind == SequenceKind.Tuple;
                to.Append(isTuple ? "(" : "[");
                WriteItems(to, list.Items, item => Write(to, item));
                to.Append(!isTuple ? "]" : list.Items.Count == 1 ? ",)" : ")");
                break;
            case Mapping mapping:
                to.Append("{");
                WriteItems(to, mapping.Items, item =>
                {
                    Write(to, item.Key);
                    to.Append(": ");
                    Write(to, item.Value);
                });
                to.Append("}");
                break;
            default:
                throw new OperationException($"{Operators.Describe(value)} cannot be printed");
        }
    }

    public static string OfFloat(double number)
    {
        if (!double.IsFinite(number))
            return double.IsNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
        // The shortest digits that mean the number, and the power of ten of the first.
        var parts = Math.Abs(number).ToString("R", CultureInfo.InvariantCulture).Split('E');
        var all = parts[0].Replace(".", "", StringComparison.Ordinal);
        var digits = all.Trim('0');
        var exponent = (parts.Length > 1 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0)
            + parts[0].Split('.')[0].Length - 1 - (all.Length - all.TrimStart('0').Length);
        if (digits.Length == 0)
            (digits, exponent) = ("0", 0);
        var sign = double.IsNegative(number) ? "-" : "";
        if (exponent is < -4 or >= 16)
            return $"{sign}{digits[0]}{(digits.Length > 1 ? "." + digits[1..] : "")}e{(exponent < 0 ? '-' : '+')}{Math.Abs(exponent):00}";
        return exponent < 0 ? $"{sign}0.{new string('0', -exponent - 1)}{digits}"
            : digits.Length <= exponent + 1 ? $"{sign}{digits.PadRight(exponent + 1, '0')}.0"
            : $"{sign}{digits[..(exponent + 1)]}.{digits[(exponent + 1)..]}";
    }

    public static void WriteItems<T>(MarkedTextBuilder to, IEnumerable<T> items, Action<T> write, string separator = ", ")
    {
        foreach (var (i, item) in items.Index())
        {
            if (i > 0)
                to.Append(separator);
            write(item);
        }
    }

    private static void WriteQuoted(MarkedTextBuilder to, MarkedText text)
    {
        var quote = text.Value.Contains('\'', StringComparison.Ordinal) && !text.Value.Contains('"', StringComparison.Ordinal) ? '"' : '\'';
        to.Append(quote.ToString());
        WriteEscaped(to, text, rune => rune.Value switch
        {
            '\\' => @"\\",
            '\n' => @"\n",
            '\r' => @"\r",
            '\t' => @"\t",
            var value when value == quote => @"\" + quote,
            ' ' => null,
            var value when !IsPrintable(rune) => value <= 0xFF ? $@"\x{value:x2}" : value <= 0xFFFF ? $@"\u{value:x4}" : $@"\U{value:x8}",
            _ => null,
        });
        to.Append(quote.ToString());
    }

    /// <summary>Text in which some characters are spelled out: those for which there is a spelling.</summary>
    public static void WriteEscaped(MarkedTextBuilder to, MarkedText text, Func<Rune, string?> spell)
    {
        foreach (var run in text.Stretches(0, text.Value.Length))
        {
            var plain = run.Start;
            for (var at = run.Start; at < run.End;)
            {
                Rune.DecodeFromUtf16(text.Value.AsSpan(at), out var rune, out var length);
                if (spell(rune) is { } spelled)
                {
                    to.Append(text.Value.AsSpan(plain, at - plain), run.Marks).Append(spelled, run.Marks);
                    plain = at + length;
                }
                at += length;
            }
            to.Append(text.Value.AsSpan(plain, Math.Max(0, run.End - plain)), run.Marks);
        }
    }

    private static bool IsPrintable(Rune rune) => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format
        or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned or UnicodeCategory.LineSeparator
        or UnicodeCategory.ParagraphSeparator or UnicodeCategory.SpaceSeparator);
}
