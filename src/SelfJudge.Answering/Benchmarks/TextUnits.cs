using System.Text.RegularExpressions;

namespace SelfJudge.Answering.Benchmarks;

/// <summary>
/// Words and sentences as IFEval counts them with NLTK. Its sentence splitter, Punkt, is a trained model; these are rules that do what
/// it mostly does. Unlike the splitters of .NET libraries, it ends no sentence at a line break.
/// </summary>
internal static partial class TextUnits
{
    private static readonly HashSet<string> Abbreviations = new(
        "mr mrs ms dr prof st jr sr vs inc ltd co corp gen lt col ft ave u.s u.s.a u.k u.n d.c a.m p.m ph.d".Split(),
        StringComparer.OrdinalIgnoreCase);

    public static int Words(string text) => Word().Count(text);

    /// <summary>Words in capitals. One with a hyphen is one word, and a contraction is two: "I'm" has one in capitals.</summary>
    public static int CapitalWords(string text) => WordBreak().Split(text).Count(IsUpper);

    public static bool IsUpper(string text) => text.Any(char.IsUpper) && !text.Any(char.IsLower);

    public static bool IsLower(string text) => text.Any(char.IsLower) && !text.Any(char.IsUpper);

    public static List<string> Sentences(string text)
    {
        var (sentences, start) = (new List<string>(), 0);
        foreach (var end in SentenceEnd().Matches(text).Where(m => Ends(m.Groups["word"].Value, m.Groups["mark"].Value,
            text.AsSpan(m.Groups["mark"].Index + m.Groups["mark"].Length).TrimStart())))
            sentences.Add(text[start..(start = end.Index + end.Length)].Trim());
        sentences.Add(text[start..].Trim());
        return sentences.FindAll(s => s.Length > 0);
    }

    private static bool Ends(string word, string mark, ReadOnlySpan<char> rest)
    {
        if (mark != "." || rest.IsEmpty)
            return !mark.EndsWith("..", StringComparison.Ordinal);
        var isInitial = word is [var letter] && char.IsLetter(letter) && (char.IsUpper(letter) || char.IsLower(rest[0]));
        var isNumber = word.Length > 0 && word.All(c => char.IsDigit(c) || c is '.' or ',' or '-');
        return !Abbreviations.Contains(word) && !(isInitial && char.IsLetter(rest[0])) && !(isNumber && char.IsLower(rest[0]));
    }

    // Python's \w, which unlike .NET's leaves combining marks out.
    [GeneratedRegex(@"[\p{L}\p{N}_]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"[\s;@#$%&?!*()\[\]{}<>""`«»“”‘’„]|[:,](?!\d)|--|\.\.+|(?<=\w)(?=(?i:n't|'(?:s|m|d|ll|re|ve))\b)")]
    private static partial Regex WordBreak();

    [GeneratedRegex(@"(?=[.?!])(?<=(?<word>[^\s(\[{""*]{0,20}))(?<mark>(?>[.?!]+))(?:[""')\]}]*(?=\s|\z)|(?=[""')\]}*:;@({\[]))")]
    private static partial Regex SentenceEnd();
}
