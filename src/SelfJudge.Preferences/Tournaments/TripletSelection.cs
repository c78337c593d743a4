using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;

namespace SelfJudge.Preferences.Tournaments;

/// <summary>Which pairs of a played bracket become preference triplets; docs/explain/method.md says why one would choose which.</summary>
public enum TripletPattern
{
    /// <summary>The final only: the paper's choice.</summary>
    Final,

    /// <summary>Every match.</summary>
    AllMatches,

    /// <summary>The champion against everyone it beat.</summary>
    ChampionAgainstLosers,

    /// <summary>The champion against one of those who lost in the first round, drawn at random.</summary>
    FirstLoser,

    /// <summary>The champion against everyone who lost in the first round.</summary>
    AllFirstLosers,

    /// <summary>The champion against the weakest completion. With a pointwise judge, that is the one with the lowest grade.</summary>
    BestAgainstWorst,

    /// <summary>
    /// The champion against the first completion, or against the weakest if the first is about as good.
    /// </summary>
    BestAgainstFirst,
}

/// <summary>One preference that a bracket yields.</summary>
/// <param name="Match">
/// The index of its match, counting the bracket's matches first and then the further ones. It is unique within a prompt.
/// </param>
public readonly record struct Preference(int Match, int Chosen, int Rejected);

/// <summary>Extracts preferences from a played bracket.</summary>
public static class TripletSelection
{
    // In log-odds. Rejecting a first answer that is nearly as good as the champion would unlearn what is right.
    private const double ClearGap = 1;

    /// <summary>The maximum number of preferences from a bracket with the given number of completions.</summary>
    public static int MostOf(TripletPattern pattern, int completions) => pattern switch
    {
        TripletPattern.Final or TripletPattern.FirstLoser or TripletPattern.BestAgainstWorst => 1,
        TripletPattern.BestAgainstFirst => 1,
        TripletPattern.AllMatches => completions - 1,
        TripletPattern.AllFirstLosers => completions / 2,
        _ => (int)Math.Ceiling(Math.Log2(completions)),
    };

    /// <summary>The maximum number of pairs judged in addition to the matches of a bracket of the given size.</summary>
    public static int MostUnjudged(TripletPattern pattern, int completions)
    {
        // Where the count is even the champion beat one of them itself, where it is odd it may have had the bye.
        var all = (completions + 1) / 2 - 1;
        return pattern switch
        {
            TripletPattern.FirstLoser or TripletPattern.BestAgainstWorst => Math.Min(1, all),
            TripletPattern.BestAgainstFirst => Math.Min(1, all),
            TripletPattern.AllFirstLosers => all,
            _ => 0,
        };
    }

    /// <summary>
    /// The pairs, champion first, that a pattern needs and that no match of the decided bracket has judged. Pass their verdicts to
    /// <see cref="Bracket.PlayFurther"/>.
    /// </summary>
    public static IReadOnlyList<Pairing> Unjudged(Bracket bracket, TripletPattern pattern) =>
        [.. Opponents(bracket, pattern).Where(l => MatchOf(bracket, l) is null).Select(l => new Pairing(bracket.Champion, l))];

    /// <summary>
    /// The preferences of a decided bracket. A match without a winner (an exact tie, or two identical completions) yields
    /// none. A first-round loser that is preferred to the champion yields none either: the verdicts go round in a circle.
    /// </summary>
    /// <param name="requireAgreement">Matches whose two orders disagree yield none either.</param>
    /// <returns>The preferences, and how many matches yield none because their orders disagree.</returns>
    /// <exception cref="ArgumentException">A pair listed by <see cref="Unjudged"/> has not been judged.</exception>
    public static (IReadOnlyList<Preference> Preferences, int Inconsistent) From(
        Bracket bracket, TripletPattern pattern, bool requireAgreement = false)
    {
        var chosen = Chosen(bracket, pattern).ToList();
        var inconsistent = requireAgreement ? chosen.RemoveAll(m => !m.Match.Verdict.OrdersAgree) : 0;
        return ([.. chosen.Where(m => m.Match.Verdict.Winner != 0).Select(m => new Preference(m.Index, m.Match.Winner, m.Match.Loser))
            .Where(p => !PicksOpponents(pattern) || p.Chosen == bracket.Champion)],
                inconsistent);
    }

    private static IEnumerable<(int Index, Match Match)> Chosen(Bracket bracket, TripletPattern pattern) => pattern switch
    {
        TripletPattern.Final => bracket.Matches.Index().TakeLast(1),
        TripletPattern.AllMatches => bracket.Matches.Index(),
        TripletPattern.ChampionAgainstLosers => bracket.Matches.Index().Where(m => m.Item.Winner == bracket.Champion),
        _ => Opponents(bracket, pattern).Select(l => MatchOf(bracket, l)
            ?? throw new ArgumentException($"champion {bracket.Champion} and {l}, a loser of the first round, have not been judged",
                nameof(bracket))),
    };

    private static bool PicksOpponents(TripletPattern pattern) =>
        pattern is TripletPattern.FirstLoser or TripletPattern.AllFirstLosers or TripletPattern.BestAgainstWorst
            or TripletPattern.BestAgainstFirst;

    // Those whom the pattern sets against the champion, whether the bracket did or not.
    private static List<int> Opponents(Bracket bracket, TripletPattern pattern)
    {
        if (!PicksOpponents(pattern))
            return [];
        if (pattern is TripletPattern.FirstLoser or TripletPattern.AllFirstLosers)
            return FirstLosers(bracket, pattern);
        var behind = BehindChampion(bracket);
        return pattern == TripletPattern.BestAgainstFirst && behind[0] > ClearGap ? [0]
            : behind.Max() > 0 ? [Array.IndexOf(behind, behind.Max())] : [];
    }

    // Each loser lies below its winner by the log-odds of their match. Under the Bradley-Terry model these gaps add up along the bracket.
    private static double[] BehindChampion(Bracket bracket)
    {
        var behind = new double[bracket.Seeding.Count];
        foreach (var match in bracket.Matches.Reverse())
            behind[match.Loser] = behind[match.Winner] + (match.Verdict.Winner == 0 ? 0 : Gap(match.Verdict));
        return behind;

        // Votes can decide a match whose mean scores are equal. Its loser has still lost.
        static double Gap(Verdict verdict) => Math.Abs(verdict.LogOdds + verdict.Prior) is > 0 and var gap ? gap : double.Epsilon;
    }

    // Who left by a tie did not lose.
    private static List<int> FirstLosers(Bracket bracket, TripletPattern pattern)
    {
        var losers = bracket.Matches.Where(m => m is { Round: 0, Verdict.Winner: not 0 }).Select(m => m.Loser).ToList();
        return pattern == TripletPattern.AllFirstLosers || losers.Count == 0 ? losers
            : [losers[CounterRandom.Permutation(losers.Count, Seeds.Derive(bracket.Seed, "first loser"))[0]]];
    }

    private static (int Index, Match Match)? MatchOf(Bracket bracket, int loser)
    {
        foreach (var (i, match) in bracket.Matches.Concat(bracket.Further).Index())
            if (match.First == bracket.Champion && match.Second == loser || match.First == loser && match.Second == bracket.Champion)
                return (i, match);
        return null;
    }
}
