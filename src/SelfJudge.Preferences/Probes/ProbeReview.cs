using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Probes;

/// <summary>What a probe's rules and its heads without labels need of an answer.</summary>
internal sealed record ReadAnswer(AnswerStates States, Flaws Flaws);

/// <param name="Margin">The chosen answer's lead by a preference head that has not seen the pair's prompt.</param>
internal sealed record ReviewedPair(ReadAnswer Chosen, ReadAnswer Rejected, double Margin);

/// <summary>
/// Holds a whole probe against its labels: parts that contradict them give way, and the rest is measured.
/// </summary>
internal static class ProbeReview
{
    // In standard errors of a sign test. Three pairs against none are clear, and a slip of the hand is not.
    private const double Clear = 1.64;

    // Relevance keeps answers sensible while they gain a style, which is worth some agreement with the style's labels.
    private const double AcceptedLoss = 0.1;

    // A head that sides with fewer of the labels than this works against them.
    private const double LeastAgreement = 0.4;

    private static readonly double[] Shares = [1, 0.5, 0.25, 0];

    /// <param name="pairs">The distinct pairs that the preference head was fitted on.</param>
    public static Probe Of(Probe probe, IReadOnlyList<ReviewedPair> pairs)
    {
        probe = probe with { Rules = new() };
        if (probe.Preference is not { } learned)
            return probe;
        if (probe.RelevanceWeight > 0)
            probe = WithRelevance(probe with { Rules = new() { Allowed = Preferred(pairs) } }, pairs);
        var accuracy = pairs.Average(pair => Credit(probe, pair));
        var alone = pairs.Average(pair => (1 + Math.Sign(pair.Margin)) / 2.0);
        return probe with { Preference = learned with { Pairs = pairs.Count, Accuracy = accuracy, AccuracyAlone = alone } };
    }

    // A choice between two flawed answers says nothing for either flaw.
    private static Flaws Preferred(IReadOnlyList<ReviewedPair> pairs) => ProbeRules.All.Select(rule => rule.Flaw)
        .Where(flaw => IsClearlyMore(
            pairs.Count(pair => pair.Chosen.Flaws.HasFlag(flaw) && pair.Rejected.Flaws == Flaws.None),
            pairs.Count(pair => pair.Rejected.Flaws.HasFlag(flaw) && pair.Chosen.Flaws == Flaws.None)))
        .Aggregate(Flaws.None, (all, flaw) => all | flaw);

    private static Probe WithRelevance(Probe probe, IReadOnlyList<ReviewedPair> pairs)
    {
        if (probe.Relevance is not { Head: var head })
            return probe;
        var agreeing = pairs.Count(pair => head.Score(pair.Chosen.States) >= head.Score(pair.Rejected.States));
        var isOpposed = Estimate.OfShare((double)agreeing / pairs.Count, pairs.Count).High < LeastAgreement;
        var accepted = isOpposed ? 0 : AcceptedLoss * pairs.Count;
        var weakened = Array.ConvertAll(Shares,
            share => probe with { Rules = probe.Rules! with { RelevanceShare = share } });
        return weakened.First(candidate =>
        {
            var gains = pairs.Select(pair => Credit(candidate, pair) - Credit(weakened[^1], pair)).ToList();
            return !IsClearlyMore(gains.Count(gain => gain < 0), gains.Count(gain => gain > 0), accepted);
        });
    }

    private static bool IsClearlyMore(int some, int others, double by = 0) =>
        some - others - by > Clear * Math.Sqrt(some + others);

    private static double Credit(Probe probe, ReviewedPair pair) =>
        (1 + Math.Sign(pair.Margin + (probe.Unlabelled(pair.Chosen) - probe.Unlabelled(pair.Rejected)))) / 2.0;
}
