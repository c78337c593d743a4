using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Judging;

/// <summary>
/// How the judge's confidence p that the chosen response is better affects a preference. By default, as in the paper, every preference is
/// certain and has the same weight. docs/explain/method.md explains when to choose otherwise.
/// </summary>
public sealed record MatchLabels
{
    [Setting("Use p as a soft label: each pair gets a label_smoothing of 1 − p.")]
    public bool Soft { get; init; }

    [Setting("Weigh each pair by |2p − 1|, so that undecided pairs do not count.")]
    public bool Weighted { get; init; }

    [Setting("Skip pairs whose p is below this value.", AtLeast = 0, LessThan = 1)]
    public double Threshold { get; init; }

    [Setting("Skip pairs whose log-odds are below this value, in nats. With a pointwise judge, that is the gap between the two grades.",
        AtLeast = 0, AtMost = 30)]
    public double Margin { get; init; }

    /// <summary>The minimum p for a pair to be trained on.</summary>
    public double LeastProbability => Margin > 0 ? Math.Max(Threshold, 1 / (1 + Math.Exp(-Margin))) : Threshold;

    /// <summary>Whether any of these options is enabled.</summary>
    public bool AreUsed => Soft || Weighted || LeastProbability > 0;

    /// <summary>
    /// Computes p from the log-odds that decided the match: σ(log(score⁺ / score⁻) + prior), where scores are means over both orders. It is
    /// one half if the templates' majority vote contradicts their mean score.
    /// </summary>
    /// <param name="chosen">The judge's score of the chosen response.</param>
    /// <param name="rejected">The judge's score of the rejected response.</param>
    /// <param name="prior">The prior in favour of the chosen response, in nats.</param>
    public static double Probability(double chosen, double rejected, double prior) =>
        Math.Max(0.5, 1 / (1 + Math.Exp(Math.Log(rejected) - Math.Log(chosen) - prior)));
}
