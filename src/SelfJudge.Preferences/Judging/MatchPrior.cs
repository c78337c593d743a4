using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Judging;

/// <summary>The model whose likelihood is used as the prior.</summary>
public enum PriorModel
{
    /// <summary>The likelihood under the model that sampled. It was recorded during sampling, so it costs nothing.</summary>
    Policy,

    /// <summary>The likelihood under the frozen model that the stage started from.</summary>
    Reference,
}

/// <summary>How a prior aggregates the log-probabilities of a response's tokens.</summary>
public enum PriorUnit
{
    /// <summary>The sum over tokens, which penalizes every extra word.</summary>
    Sequence,

    /// <summary>The mean over tokens, which neither penalizes nor rewards length.</summary>
    Token,
}

/// <summary>
/// How the likelihood of two responses counts beside the judge in a match: the better one is decided by
/// log(score1 / score2) + λ·(log π(y1|x) − log π(y2|x)). Best-of-N by the judge alone is λ = 0, the paper's;
/// docs/explain/method.md has the derivation. Likelihoods are the model's own, at temperature 1 and with nothing truncated.
/// </summary>
public sealed record MatchPrior
{
    [Setting("The weight λ of log-likelihoods beside the judge's log-odds. With 0 the judge decides alone, as in the paper.",
        AtLeast = 0, AtMost = 1000)]
    public double Weight { get; init; }

    [Setting("Use the likelihood under the model that sampled, or under the frozen model that the stage started from.")]
    public PriorModel Of { get; init; } = PriorModel.Policy;

    [Setting("Use the sum over tokens, which favours short responses, or the mean per token, which needs a λ about ten times as large.")]
    public PriorUnit Per { get; init; } = PriorUnit.Sequence;

    /// <summary>Whether the prior is enabled.</summary>
    public bool IsUsed => Weight > 0;

    /// <summary>A response's term in the prior, in nats. The prior of a pair is the difference of its two terms.</summary>
    /// <param name="logProb">Its log-probability, summed over its tokens.</param>
    /// <param name="tokens">The number of its tokens.</param>
    public static double Weigh(double weight, PriorUnit per, double logProb, int tokens) =>
        weight * (per == PriorUnit.Token ? logProb / Math.Max(1, tokens) : logProb);
}
