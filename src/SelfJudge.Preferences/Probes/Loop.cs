using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Probes;

/// <summary>
/// Finds answers that are stuck. It counts characters, so it needs no spaces. Code and tables repeat by nature, and
/// may do so for longer than prose.
/// </summary>
internal static partial class Loop
{
    private const int LongestPeriod = 160;

    // In characters: about four and eight words.
    private const int Phrase = 20, Sentence = 40;

    public static bool IsIn(string answer)
    {
        // A Chinese, Japanese or Korean character says about as much as two letters.
        var text = Wide().Replace(LongNumber().Replace(answer.Trim(), "$1"), "$0$0").ReplaceLineEndings("\n");
        var lines = text.Split('\n');
        var prose = lines.Where(line => !Code().IsMatch(line) && (lines.Length == 1 || line.Any(char.IsLetter)));
        return IsInProse(string.Join(' ', prose.Select(line => ListNumber().Replace(line, "").Trim())))
            || IsInCode(text);
    }

    private static bool IsInProse(string text)
    {
        var words = NoWord().Replace(text.ToLowerInvariant(), " ");
        return RepeatedShare(words, Phrase) > 0.5 || RepeatedShare(words, Sentence) > 0.2
            || Stretches(text + ' ').Where(stretch => stretch.HasLetters || stretch.IsAtEnd)
                .Any(stretch => stretch is { Repeats: >= 5 } or { Repeats: >= 3, Length: >= 30 });
    }

    private static bool IsInCode(string text)
    {
        var isUnfinished = text.AsSpan().Count("```") % 2 == 1;
        return Stretches(text + '\n').Any(stretch => stretch is { Repeats: > 20, Length: > 200 }
            || stretch is { IsAtEnd: true, Length: >= Sentence } && stretch.Repeats >= (isUnfinished ? 5 : 9));
    }

    // The share of a text's pieces of this length that have occurred in it before.
    private static double RepeatedShare(string text, int length)
    {
        var count = text.Length - length + 1;
        return count <= 0 ? 0
            : 1 - (double)Enumerable.Range(0, count).Select(at => text.Substring(at, length))
                .Distinct().Count() / count;
    }

    // The text ends with a separator, so that its last repeat is whole.
    private static IEnumerable<Stretch> Stretches(string text)
    {
        for (var period = 1; period <= LongestPeriod; period++)
            for (var start = 0; start + period < text.Length; start++)
            {
                var repeated = text.AsSpan(start).CommonPrefixLength(text.AsSpan(start + period));
                var length = period + repeated;
                if (repeated >= period && length >= Phrase)
                    yield return new Stretch(length, length / period, text.Substring(start, period).Any(char.IsLetter),
                        IsAtEnd: start + length >= text.Length - 1);
                start += repeated;
            }
    }

    [GeneratedRegex(@"[\u3040-\u30FF\u3400-\u9FFF\uAC00-\uD7AF]")]
    private static partial Regex Wide();

    [GeneratedRegex(@"(?<!\d)(\d{12})\d{1,100}")]
    private static partial Regex LongNumber();

    [GeneratedRegex(@"[\[\]{}=|]|\w\(|</|/>|;\s*$|^\s+\S+: \S+$|^\s*"".*"":")]
    private static partial Regex Code();

    [GeneratedRegex(@"^\s*\d+([.)]\s|、)")]
    private static partial Regex ListNumber();

    [GeneratedRegex(@"\W+")]
    private static partial Regex NoWord();

    /// <summary>A part of a text in which one piece follows itself.</summary>
    private readonly record struct Stretch(int Length, int Repeats, bool HasLetters, bool IsAtEnd);
}
