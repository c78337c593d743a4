using System.Text.RegularExpressions;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Answering.Exercises;

/// <summary>Takes a model's answer apart for editing.</summary>
internal static partial class Prose
{
    private static readonly HashSet<string> Common =
        [.. "about after also because been could every from have here into just like many more most only other should".Split(),
            .. "some such than that their them then there these they this very were what when where which while will with your".Split()];

    /// <summary>Its whole sentences without markup, each once, up to where it begins to repeat itself.</summary>
    public static List<string> Clean(string answer)
    {
        var kept = new List<string>();
        foreach (var sentence in TextUnits.Sentences(Spaces().Replace(Markup().Replace(answer, ""), " ")).Distinct()
            .Where(s => s[^1] is '.' or '!' or '?' && TextUnits.Words(s) > 2))
        {
            if (Repetition.Of(string.Join(' ', [.. kept, sentence]), 4) > 0.05)
                break;
            kept.Add(sentence);
        }
        return kept;
    }

    /// <summary>Its sentences in so many groups of about the same size; in fewer where it has fewer sentences.</summary>
    public static IEnumerable<string> Groups(string text, int count)
    {
        var sentences = TextUnits.Sentences(text);
        return sentences.Index().GroupBy(s => s.Index * count / sentences.Count, s => s.Item).Select(g => string.Join(' ', g));
    }

    public static string First(string text, int sentences) => string.Join(' ', TextUnits.Sentences(text).Take(sentences));

    /// <summary>Without the sentences that contain a word.</summary>
    public static string Without(string text, string word) =>
        string.Join(' ', TextUnits.Sentences(text).Where(s => !s.Contains(word, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Words that carry meaning, the most frequent first.</summary>
    public static List<string> Keywords(string text) => [.. LongWord().Matches(text).Select(m => m.Value).Where(w => !Common.Contains(w))
        .CountBy(w => w).OrderByDescending(w => w.Value).Select(w => w.Key)];

    /// <summary>Changes the first occurrence of so many of its keywords.</summary>
    public static string Mark(string text, int count, Func<string, string> change)
    {
        var open = Keywords(text).Take(count).ToHashSet();
        return LongWord().Replace(text, m => open.Remove(m.Value) ? change(m.Value) : m.Value);
    }

    public static string Capitalized(string text) => text.Length == 0 ? text : char.ToUpperInvariant(text[0]) + text[1..];

    [GeneratedRegex(@"^[ \t]*(#+|[-•]|\d+\.)\s|[*""“”]", RegexOptions.Multiline)]
    private static partial Regex Markup();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"\b[a-z]{4,}\b")]
    private static partial Regex LongWord();
}
