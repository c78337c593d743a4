using SelfJudge.Preferences.Judging;

namespace SelfJudge.Preferences.Tournaments;

/// <summary>Which pairs of a prompt's completions are judged so that each gets its share of wins.</summary>
public enum ComparisonStrategy
{
    /// <summary>Each against each: N·(N − 1)/2 matches.</summary>
    AllPairs,

    /// <summary>Each against the next, the last against the first: N matches.</summary>
    Circular,

    /// <summary>The matches of a single-elimination bracket: N − 1.</summary>
    Bracket,
}

/// <summary>A completion's reward by comparison: the share of its matches that it won.</summary>
public static class WinShares
{
    /// <summary>The number of matches that a strategy plays among the given number of completions.</summary>
    public static int Matches(ComparisonStrategy strategy, int completions) => strategy switch
    {
        ComparisonStrategy.AllPairs => completions * (completions - 1) / 2,
        ComparisonStrategy.Circular when completions > 2 => completions,
        _ => completions - 1,
    };

    /// <summary>The pairs of a strategy whose pairs are known in advance, which excludes the bracket.</summary>
    public static IReadOnlyList<Pairing> Pairings(ComparisonStrategy strategy, int completions) => strategy switch
    {
        ComparisonStrategy.AllPairs => [.. from i in Enumerable.Range(0, completions)
                                           from j in Enumerable.Range(i + 1, completions - i - 1)
                                           select new Pairing(i, j)],
        // Of two the second meets the first again.
        ComparisonStrategy.Circular => [.. Enumerable.Range(0, completions == 2 ? 1 : completions)
            .Select(i => new Pairing(i, (i + 1) % completions))],
        _ => throw new ArgumentException("a bracket's pairs follow from its verdicts", nameof(strategy)),
    };

    /// <summary>Each completion's share of the matches that it was in, a tie as half a win; one half where it was in none.</summary>
    public static IReadOnlyList<double> Of(int completions, IEnumerable<(Pairing Pair, Verdict Verdict)> matches)
    {
        var (wins, played) = (new double[completions], new int[completions]);
        foreach (var ((first, second), verdict) in matches)
        {
            var won = verdict.Winner switch { 1 => 1.0, 2 => 0.0, _ => 0.5 };
            wins[first] += won;
            wins[second] += 1 - won;
            played[first]++;
            played[second]++;
        }
        return [.. wins.Zip(played, (w, n) => n == 0 ? 0.5 : w / n)];
    }
}
