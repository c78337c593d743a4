using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Tournaments;

/// <summary>
/// How well brackets choose among the completions of a prompt, where it is known what each is worth. Accuracy on held-out pairs says
/// little of that (arXiv 2603.12520).
/// </summary>
/// <param name="Recovery">
/// (chosen − random) / (best − random): how much of what the best completion is worth above one drawn at random the champion has. 1 is
/// a perfect choice, 0 a random one. Null where all are worth the same.
/// </param>
/// <param name="RankCorrelation">
/// Kendall's τ-b between how far a completion came and what it is worth; null where there is nothing to be ranked.
/// </param>
/// <param name="TieRate">Share of matches without a winner, those between identical completions among them; null without a match.</param>
public sealed record SelectionQuality(double? Recovery, double? RankCorrelation, double? TieRate)
{
    /// <summary>Measures a decided bracket.</summary>
    /// <param name="worth">Of every completion, by index.</param>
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

    /// <summary>The mean over prompts, of each figure over those that have it.</summary>
    public static SelectionQuality Mean(IReadOnlyCollection<SelectionQuality> prompts) =>
        new(prompts.Average(p => p.Recovery), prompts.Average(p => p.RankCorrelation), prompts.Average(p => p.TieRate));
}
