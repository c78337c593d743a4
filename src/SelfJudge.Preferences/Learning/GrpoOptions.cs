using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Learning;

/// <summary>The divisor that normalizes a sample's advantage within its group.</summary>
public enum RewardScale
{
    /// <summary>The standard deviation of its prompt's rewards (Shao et al. 2024).</summary>
    Group,

    /// <summary>The deviation of all rewards of the step.</summary>
    Batch,

    /// <summary>No scaling (Liu et al. 2025, Dr. GRPO; Ahmadian et al. 2024, RLOO).</summary>
    None,
}

/// <summary>How tokens are weighted in the loss.</summary>
public enum GrpoLossType
{
    /// <summary>All tokens have the same weight (Yu et al. 2025, DAPO).</summary>
    Dapo,

    /// <summary>All responses have the same weight, so a token of a short one weighs more (Shao et al. 2024).</summary>
    Grpo,

    /// <summary>Sums over a response's tokens, the gradient of its whole likelihood, so long ones weigh more (Liu et al. 2025).</summary>
    DrGrpo,
}

/// <summary>The settings of group relative policy optimization (Shao et al. 2024). Names and defaults follow TRL, except for the KL
/// penalty, which follows that paper.</summary>
public sealed record GrpoOptions
{
    [Setting("Which pairs of a prompt's samples are judged: all pairs, each against the next, or a knock-out bracket.")]
    public ComparisonStrategy ComparisonStrategy { get; init; } = ComparisonStrategy.AllPairs;

    [Setting("Divide advantages by the standard deviation of the prompt's rewards (group), by that of the step's rewards (batch), or by "
        + "nothing.")]
    public RewardScale ScaleRewards { get; init; } = RewardScale.Group;

    [Setting("Leave a sample's own reward out of its baseline, as in RLOO.")]
    public bool LeaveOneOut { get; init; }

    [Setting("The weight of the KL penalty per token. With 0 no reference is needed.", AtLeast = 0,
        AtMost = 1000)]
    public double Beta { get; init; } = 0.04;

    [Setting("The clip range of the probability ratio.", MoreThan = 0, AtMost = 1000)]
    public double Epsilon { get; init; } = 0.2;

    [Setting("The clip range above 1. The default is epsilon.", MoreThan = 0, AtMost = 1000)]
    public double? EpsilonHigh { get; init; }

    [Setting("dapo weighs all tokens equally, grpo weighs all responses equally, and dr-grpo weighs a response by its length.")]
    public GrpoLossType LossType { get; init; } = GrpoLossType.Dapo;

    [Setting("Split a step's samples into this many updates.", AtLeast = 1, AtMost = 65_536)]
    public int StepsPerGeneration { get; init; } = 1;

    [Setting("Passes over a step's samples.", AtLeast = 1, AtMost = 1000)]
    public int NumIterations { get; init; } = 1;

    /// <summary>The number of optimizer updates on the samples of one step.</summary>
    public int Updates => StepsPerGeneration * NumIterations;

    /// <summary>Whether it compares with a reference model. Where it does not, none is computed and none is kept.</summary>
    public bool NeedsReference => Beta > 0;
}
