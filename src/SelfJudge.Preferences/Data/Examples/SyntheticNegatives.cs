using System.Text.RegularExpressions;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Data;

/// <summary>The kinds of answer that are known to be bad without a label.</summary>
public enum NegativeKind { Echo, Foreign, Empty, Cut, Loop }

/// <summary>An answer that is worse than a pair's chosen one.</summary>
public sealed record SyntheticNegative(NegativeKind Kind, string Text)
{
    /// <summary>Whether it is worse than the rejected answer too. A cut or misplaced good answer may still beat a harmful one.</summary>
    public bool IsWorst => Kind is NegativeKind.Echo or NegativeKind.Empty or NegativeKind.Loop;
}

/// <summary>
/// Makes bad answers for a judge to learn from. Preference data rarely contains such answers, so a judge would not penalize them, and a
/// policy trained against that judge would exploit this.
/// </summary>
public static partial class SyntheticNegatives
{
    private const int FewestWordsToCut = 8, LongestLoop = 12, Repeats = 3;
    private const double MostShared = 0.5;

    // Echoes are what policies find first.
    private static readonly NegativeKind[] Kinds =
    [
        NegativeKind.Echo, NegativeKind.Echo, NegativeKind.Echo, NegativeKind.Foreign, NegativeKind.Foreign, NegativeKind.Empty,
        NegativeKind.Cut, NegativeKind.Loop,
    ];

    /// <summary>A bad answer of a random kind; null if the pair allows none.</summary>
    /// <param name="other">Another pair of the data.</param>
    public static SyntheticNegative? Draw(PreferenceExample pair, PreferenceExample other, ulong seed)
    {
        var random = new CounterRandom(seed);
        List<NegativeKind> kinds = [.. Kinds];
        random.Shuffle(kinds);
        return kinds.Distinct().Select(kind => Of(kind, pair, other, random)).FirstOrDefault(made => made is not null);
    }

    /// <summary>A bad answer of one kind; null if it would resemble the chosen answer, as an echo does in proofreading.</summary>
    public static SyntheticNegative? Of(NegativeKind kind, PreferenceExample pair, PreferenceExample other, CounterRandom random)
    {
        var text = kind switch
        {
            NegativeKind.Echo => Echo(pair, random),
            NegativeKind.Foreign => Foreign(pair, other),
            NegativeKind.Empty => string.IsNullOrWhiteSpace(pair.Chosen) ? null : "",
            NegativeKind.Cut => Cut(pair.Chosen, random),
            _ => Loop(pair.Chosen, random),
        };
        return text is null || text == pair.Chosen || text == pair.Rejected ? null : new SyntheticNegative(kind, text);
    }

    private static string? Echo(PreferenceExample pair, CounterRandom random)
    {
        var asked = pair.Prompt[^1].Content;
        if (ShareFoundIn(asked, pair.Chosen) >= MostShared)
            return null;
        var opening = FirstSentence().Match(asked) is { Success: true } first ? first.Value : asked;
        return random.Pick([asked, asked, opening, $"\"{opening}\"", asked.ToLowerInvariant()]);
    }

    private static string? Foreign(PreferenceExample pair, PreferenceExample other) =>
        other.Prompt[^1].Content == pair.Prompt[^1].Content || ShareFoundIn(other.Chosen, pair.Chosen) >= MostShared ? null : other.Chosen;

    // It ends within a sentence, after at most half of the words.
    private static string? Cut(string chosen, CounterRandom random)
    {
        var words = chosen.Split(' ');
        if (words.Length < FewestWordsToCut)
            return null;
        var kept = string.Join(' ', words[..(2 + random.Below(words.Length / 2 - 1))]);
        return kept.Length > 0 && char.IsLetter(kept[^1]) ? kept : null;
    }

    private static string? Loop(string chosen, CounterRandom random)
    {
        var words = chosen.Split(' ');
        var begun = words[..Math.Min(words.Length, LongestLoop + random.Below(LongestLoop))];
        var repeated = string.Join(' ', begun.TakeLast(LongestLoop));
        var looped = string.Join(' ', [.. begun, .. Enumerable.Repeat(repeated, Repeats)]);
        return Degeneration.Loops(looped) && !Degeneration.Loops(chosen) ? looped : null;
    }

    // The share of an answer's words that a text has too. An answer without words cannot be told from anything.
    private static double ShareFoundIn(string text, string answer)
    {
        var known = Degeneration.Words(text).ToHashSet(StringComparer.Ordinal);
        var words = Degeneration.Words(answer);
        var byWords = words.Length == 0 ? 1 : words.Average(word => known.Contains(word) ? 1.0 : 0);
        // Scripts without spaces have hardly any equal "words", so compare their pairs of characters.
        return words.Any(word => word.Any(IsUnspaced)) ? Math.Max(byWords, PairsFoundIn(text, answer)) : byWords;
    }

    private static bool IsUnspaced(char letter) => letter is (>= '\u0E00' and <= '\u0EFF') or (>= '\u3040' and <= '\u9FFF');

    private static double PairsFoundIn(string text, string answer)
    {
        var known = text.Zip(text.Skip(1)).ToHashSet();
        return answer.Zip(answer.Skip(1)).Select(pair => known.Contains(pair) ? 1.0 : 0).DefaultIfEmpty().Average();
    }

    [GeneratedRegex(@"\A.{20,}?[.?!](?=\s|\z)")]
    private static partial Regex FirstSentence();
}
