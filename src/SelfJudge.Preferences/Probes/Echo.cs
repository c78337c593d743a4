using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Probes;

/// <summary>
/// Finds answers that give their prompt back. Right answers restate, quote and correct their prompts too, and one new
/// word can be all that was asked for, so shared words alone make no echo.
/// </summary>
internal static partial class Echo
{
    private const int FewestCopied = 4, FewestOwn = 5;
    private const double MostOfPrompt = 2 / 3.0;

    // Thai, Lao, Burmese, Khmer, kana and Han.
    private const string Unspaced = @"\u0E00-\u0EFF\u1000-\u109F\u1780-\u17FF\u3040-\u30FF\u3400-\u9FFF";
    private const string QuestionMarks = "?？؟", FullStops = ".!。！।۔";

    /// <summary>The words in lower case. In a script without spaces, each character stands for a word.</summary>
    public static string[] Words(string text) =>
        [.. Word().Matches(text.ToLowerInvariant()).Select(word => word.Value)];

    /// <summary>Whether the answer is the whole prompt and nothing else.</summary>
    public static bool IsExact(string prompt, string answer) =>
        Words(answer) is [_, ..] said ? said.SequenceEqual(Words(prompt)) : answer.Trim() == prompt.Trim();

    /// <summary>Whether the answer is the prompt cut short, reworded as a question, or behind a few words.</summary>
    public static bool IsNear(string prompt, string answer)
    {
        var asked = Words(prompt);
        var said = Words(answer);
        if (Math.Min(asked.Length, said.Length) < FewestCopied || said.Except(asked).Count() >= FewestOwn)
            return false;
        // Many languages say yes by turning the question into a statement.
        var affirms = prompt.Any(QuestionMarks.Contains) && EndsWithAny(answer, FullStops);
        if (asked.StartsWith(said) || EndsWithClauses(answer, asked))
            return !affirms;
        var asksBack = EndsWithAny(prompt, QuestionMarks) && EndsWithAny(answer, QuestionMarks);
        if (SentenceBreak().IsMatch(prompt.Trim()))
            return asksBack && EndsWithClauses(prompt, said);
        // A prompt of one sentence has no passage that an answer could quote.
        var isMostOfPrompt = asked.Count(said.ToHashSet().Contains) >= MostOfPrompt * asked.Length;
        return isMostOfPrompt && (asksBack || asked.IndexOf(said) >= 0);
    }

    private static bool EndsWithAny(string text, string marks) =>
        text.TrimEnd().TrimEnd('"', '”', '»', '」', '*') is [.., var last] && marks.Contains(last);

    private static bool EndsWithClauses(string text, string[] words)
    {
        var lower = text.ToLowerInvariant();
        var all = Word().Matches(lower);
        if (!all.TakeLast(words.Length).Select(word => word.Value).SequenceEqual(words))
            return false;
        var before = lower[..all[^words.Length].Index].TrimEnd(' ');
        return before is not [.., var last] || last == '\n' || char.IsPunctuation(last);
    }

    [GeneratedRegex($@"[{Unspaced}]\p{{M}}*|[\p{{L}}\p{{M}}\p{{N}}-[{Unspaced}]]+")]
    private static partial Regex Word();

    [GeneratedRegex("""[\n:："“«「`]|[.!?؟।]\s|[。！？].""")]
    private static partial Regex SentenceBreak();
}
