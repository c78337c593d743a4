using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Tournaments;

/// <summary>
/// How well brackets choose among the completions of a prompt, given each one's true score. Accuracy on held-out pairs predicts this poorly
/// (arXiv 2603.12520).
/// </summary>
/// <param name="Recovery">
/// (chosen − random) / (best − random): the champion's gain over a random completion, as a share of the best possible gain. 1 is a perfect
/// choice, 0 a random one. Null if all true scores are equal.
/// </param>
/// <param name="RankCorrelation">
/// Kendall's τ-b between the round that a completion reached and its true score; null if there is nothing to rank.
/// </param>
/// <param name="TieRate">The share of matches without a winner, including those of identical completions; null without a match.</param>
public sealed record SelectionQuality(double? Recovery, double? RankCorrelation, double? TieRate)
{
    /// <summary>Measures a decided bracket.</summary>
    /// <param name="worth">The true score of each completion, by index.</param>
    public static SelectionQuality Of(Bracket bracket, IReadOnlyList<double> worth)
    {
        // The mean is what one drawn at random is worth on average.
        double random = worth.Average(), best = worth.Max();
        var rounds = Enumerable.Repeat((double)bracket.Round, worth.Count).ToArray();
        foreach (var match in bracket.Matches)
            rounds[match.Loser] = match.Round;
        return new SelectionQuality(
            WinRate.Compare(best, random) == 0.5 ? null : (worth[bracket.Champion] - random) / (best - random),
            Statistics.RankCorrelation.Kendall(rounds, worth),
            bracket.Matches.Count == 0 ? null : bracket.Matches.Average(m => m.Verdict.Winner == 0 ? 1.0 : 0.0));
    }

    /// <summary>The mean of each figure over the prompts that have it.</summary>
    public static SelectionQuality Mean(IReadOnlyCollection<SelectionQuality> prompts) =>
        new(prompts.Average(p => p.Recovery), prompts.Average(p => p.RankCorrelation), prompts.Average(p => p.TieRate));
}
