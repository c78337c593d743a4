using System.Globalization;
using System.Text.RegularExpressions;

namespace SelfJudge.Answering.Graders;

/// <summary>The number that a text gives as its answer.</summary>
internal readonly partial record struct FinalNumber(decimal Value, bool IsPercent)
{
    private const int Context = 40;

    /// <summary>50 % is taken for 50 and for 0.5, because data sets write a share in either way.</summary>
    public bool Matches(FinalNumber other) => Value == other.Value
        || IsPercent != other.IsPercent && (IsPercent ? Value / 100 == other.Value : Value == other.Value / 100);

    /// <summary>The one in a box, in answer tags or behind ####, or else the last. Null if there is none, or it is ambiguous.</summary>
    public static FinalNumber? Of(string text)
    {
        var marked = Marked().Matches(text).Select(mark => Last(mark.Groups["answer"].Value, isAlone: true)).Distinct().ToList();
        return marked.Count == 0 ? Last(text, isAlone: false) : marked is [var only] ? only : null;
    }

    private static FinalNumber? Last(string text, bool isAlone)
    {
        text = Separator().Replace(text, ",").Replace(@"\%", "%", StringComparison.Ordinal);
        text = Fraction().Replace(Dressing().Replace(text, ""), " ${sign}${top}/${bottom}");
        var numbers = Number().Matches(text);
        if (numbers.LastOrDefault() is not { Groups: var parts } last || isAlone && numbers.Count > 1 && !text.Contains('=')
            || Joined().IsMatch(text[Math.Max(0, last.Index - Context)..last.Index]) || Continued().IsMatch(text, last.Index + last.Length))
            return null;
        try
        {
            var value = Parsed("whole", 0) + Parsed("value", 0) / Parsed("divisor", 1);
            var scale = parts["scale"].Value switch { "thousand" or "k" => 1e3m, "million" => 1e6m, "billion" => 1e9m, _ => 1 };
            return new FinalNumber((parts["minus"].Success ? -value : value) * scale, parts["percent"].Success);
        }
        catch (ArithmeticException)
        {
            return null;
        }

        decimal Parsed(string part, decimal otherwise) => !parts[part].Success ? otherwise
            : decimal.Parse(parts[part].Value, NumberStyles.Float | NumberStyles.AllowThousands, CultureInfo.InvariantCulture);
    }

    // A line that begins with #### may also be a heading in Markdown, so it must be the last.
    [GeneratedRegex(@"\\(boxed|fbox)\s*\{(?<answer>(?>[^{}]+|\{(?<open>)|\}(?<-open>))*(?(open)(?!)))\}"
        + @"|<answer>(?<answer>[^<]*)</answer>|####(?<answer>[^\n]*)\s*\z")]
    private static partial Regex Marked();

    // Between thousands.
    [GeneratedRegex(@"(?<=[0-9])(\{,\}|,\\!|\\,|[\u2009\u202F'])(?=[0-9])")]
    private static partial Regex Separator();

    // Emphasis, currencies, degrees, and the powers of units.
    [GeneratedRegex(@"(?<![0-9])\*\*|\*\*(?![0-9])|\\?\p{Sc}|\^\{?\\circ\}?|(?<=\b([ckmd]?m|ft|in|yd|s|units?)\}?)(\^\{?[23]\}?|[23²³]\b)")]
    private static partial Regex Dressing();

    [GeneratedRegex(@"(?<sign>-?)\\[dt]?frac(\{(?<top>-?[0-9.,]+)\}|(?<top>[0-9]))(\{(?<bottom>[0-9.,]+)\}|(?<bottom>[0-9]))")]
    private static partial Regex Fraction();

    // As in -1,234.50, 1e-3, 3/4, 1 1/2, 40 % and 2 million. The dash of 5-3 is no sign.
    [GeneratedRegex(@"((?<![\w)])(?<minus>[-−–]|negative |minus ))?((?<whole>[0-9]+) +(?=[0-9]+/[0-9]))?"
        + @"(?<value>([1-9][0-9]{0,2}(,[0-9]{3})+(?![0-9])|[0-9]+)(\.[0-9]+)?([eE][-+]?[0-9]+)?|(?<![\w.])\.[0-9]+)"
        + @"(/(?<divisor>[0-9]+(,[0-9]{3})*(\.[0-9]+)?))?( ?(?<percent>%|percent)| ?(?<scale>thousand|million|billion|k)\b)?")]
    private static partial Regex Number();

    // What makes a number a piece of something larger, or one of several guesses.
    [GeneratedRegex(@"([0-9][.,:]|[0-9],? +|\w|\}\{|([0-9%)}]|\b[a-z]|\\pi) *([-−–+*/×÷·x]|\*\*|\\times|\\cdot|\\div) *"
        + @"|([\^_√±≤≥≠]|\\[dt]?frac|\\(sqrt|pm|log|ln|sin|cos|tan|[lgn]eq?)|\bsqrt)[ {(]*"
        + @"|[0-9%] (to|and) +|[0-9][^.\n]*\bor +(maybe +|perhaps +)?|\b(not|isn't) +)\z")]
    private static partial Regex Joined();

    [GeneratedRegex(@"\G([a-ce-fijnp-rt-z]\b|[²³]| *([\^π√½¼¾]|\\(pi|sqrt|times|cdot)|[-+*/] *([a-fi-kn-rt-z]\b|\\)))")]
    private static partial Regex Continued();
}
