namespace SelfJudge.Preferences.Learning;

/// <summary>One token's unweighted GRPO loss, and its derivative with respect to the new log-probability.</summary>
/// <param name="IsClipped">Whether the probability ratio was clipped.</param>
public readonly record struct GrpoTokenLoss(double Loss, double ByLogProb, bool IsClipped);

/// <summary>The arithmetic of group relative policy optimization (Shao et al. 2024). Log-probabilities are in nats.</summary>
public static class Grpo
{
    // As in TRL: where all rewards of a group are alike the deviation is 0, and so is what is divided by it.
    private const double LeastDeviation = 1e-4;

    /// <summary>
    /// Each response's advantage: its reward minus the mean reward of its group, or of the rest of its group (RLOO), optionally divided by
    /// a standard deviation. The only response of a group has an advantage of 0.
    /// </summary>
    /// <param name="rewards">The rewards, grouped by prompt.</param>
    public static IReadOnlyList<double[]> Advantages(IReadOnlyList<IReadOnlyList<double>> rewards, GrpoOptions options)
    {
        var ofAll = Deviation([.. rewards.SelectMany(r => r)]);
        return [.. rewards.Select(group =>
        {
            var mean = group.DefaultIfEmpty().Average();
            var scale = options.ScaleRewards switch
            {
                RewardScale.Group => 1 / (Deviation(group) + LeastDeviation),
                RewardScale.Batch => 1 / (ofAll + LeastDeviation),
                _ => 1,
            };
            // r − (Σ − r)/(n − 1) = n/(n − 1)·(r − Σ/n).
            if (options.LeaveOneOut && group.Count > 1)
                scale *= group.Count / (group.Count - 1.0);
            return group.Select(r => (r - mean) * scale).ToArray();
        })];
    }

    /// <summary>
    /// The clipped surrogate, and β·(exp(log π_ref − log π) − (log π_ref − log π) − 1), which is never negative and estimates the
    /// divergence from the reference without bias (Shao et al. 2024, equation 4).
    /// </summary>
    public static GrpoTokenLoss Token(double logProb, double oldLogProb, double reference, double advantage, GrpoOptions options)
    {
        var policy = ClippedSurrogate.Of(logProb, oldLogProb, advantage, options.Epsilon, options.EpsilonHigh ?? options.Epsilon);
        if (!options.NeedsReference)
            return new GrpoTokenLoss(policy.Loss, policy.ByLogProb, policy.IsClipped);
        double below = reference - logProb, ratio = Math.Exp(below);
        return new GrpoTokenLoss(policy.Loss + options.Beta * (ratio - below - 1), policy.ByLogProb + options.Beta * (1 - ratio),
            policy.IsClipped);
    }

    /// <summary>The weight of each token of a response in an update.</summary>
    /// <param name="tokens">The number of tokens in the response.</param>
    /// <param name="responses">The number of responses in the update.</param>
    /// <param name="allTokens">The number of tokens in all responses of the update.</param>
    public static double Weight(GrpoLossType type, int tokens, int responses, int allTokens) => type switch
    {
        GrpoLossType.Grpo => 1.0 / responses / tokens,
        GrpoLossType.DrGrpo => 1.0 / responses,
        _ => 1.0 / allTokens,
    };

    /// <summary>The sample standard deviation (divisor n − 1), as in TRL; 0 for fewer than two rewards.</summary>
    public static double Deviation(IReadOnlyList<double> rewards)
    {
        if (rewards.Count < 2)
            return 0;
        var mean = rewards.Average();
        return Math.Sqrt(rewards.Sum(r => (r - mean) * (r - mean)) / (rewards.Count - 1));
    }
}
