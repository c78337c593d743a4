using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Statistics;

/// <summary>Detects the degenerate answers that a policy produces when it exploits its judge.</summary>
public static partial class Degeneration
{
    private const int CopiedRun = 5, FewestOwnWords = 5, LoopRun = 4;
    private const double MostRepetition = 0.2;

    /// <summary>Whether an answer copies five or more words in a row from its prompt, and has fewer than five words besides.</summary>
    public static bool Echoes(string prompt, string answer)
    {
        var known = Runs(Words(prompt)).ToHashSet(StringComparer.Ordinal);
        var words = Words(answer);
        var copied = Runs(words).Index().Where(run => known.Contains(run.Item)).SelectMany(run => Enumerable.Range(run.Index, CopiedRun))
            .Distinct().Count();
        return copied > 0 && words.Length - copied < FewestOwnWords;
    }

    /// <summary>Whether more than a fifth of an answer's runs of four words have occurred in it before.</summary>
    public static bool Loops(string answer) => Repetition.Of(answer, LoopRun) > MostRepetition;

    /// <summary>An answer's first word that is no article; empty if it has fewer than three, as a plain yes or no has.</summary>
    internal static string Opening(string answer) =>
        Words(answer) is not [var first, var second, _, ..] ? "" : first is "a" or "an" or "the" ? second : first;

    /// <summary>How often two answers to different prompts have the same opening.</summary>
    /// <param name="openings">Those of each prompt's answers.</param>
    internal static double Alike(IReadOnlyList<IReadOnlyList<string>> openings)
    {
        static double Matches(IEnumerable<string> some) => some.Where(o => o.Length > 0).CountBy(o => o).Sum(n => Math.Pow(n.Value, 2));
        var pairs = Math.Pow(openings.Sum(own => own.Count), 2) - openings.Sum(own => Math.Pow(own.Count, 2));
        return pairs == 0 ? 0 : (Matches(openings.SelectMany(own => own)) - openings.Sum(Matches)) / pairs;
    }

    /// <summary>The runs of letters and digits, in lower case.</summary>
    internal static string[] Words(string text) => [.. Word().Matches(text.ToLowerInvariant()).Select(m => m.Value)];

    private static IEnumerable<string> Runs(string[] words) =>
        Enumerable.Range(0, Math.Max(0, words.Length - CopiedRun + 1)).Select(i => string.Join(' ', words, i, CopiedRun));

    [GeneratedRegex(@"[\p{L}\p{M}\p{N}]+")]
    private static partial Regex Word();
}
