using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Losses;

/// <summary>
/// A loss over Δ = (log π(y⁺|x) − log π_ref(y⁺|x)) − (log π(y⁻|x) − log π_ref(y⁻|x)), section 3.2 of the paper, or another function
/// of the same log-probabilities. They are sums over response tokens, in nats, or means of them where <see cref="PerToken"/> is set
/// (TRL's IPO divides so, the authors of DPO do not) or the loss is made of means.
/// </summary>
public sealed record PreferenceLoss(
    [property: Setting("The loss. sigmoid is DPO, hinge is SLiC, and robust is robust DPO. simpo and orpo need no reference. kto treats "
        + "chosen responses as desirable and rejected ones as undesirable. distilled matches the policy's preference to the judge's. With "
        + "ipo, set per_token: true to give beta the meaning that it has in TRL.")]
    PreferenceLossKind Kind,
    [property: Setting("How strongly the policy is tied to the reference. In simpo it scales the reward, and in orpo it weighs the odds "
        + "ratio.",
        AtLeast = 1e-6, AtMost = 1000)]
    double Beta = 0.1,
    [property: Setting("Average log-probabilities over a response's tokens instead of summing them. It applies to sigmoid, hinge, ipo, "
        + "robust and distilled; simpo and orpo always average.")]
    bool PerToken = false)
{
    /// <summary>DPO with the paper's β.</summary>
    public PreferenceLoss()
        : this(PreferenceLossKind.Sigmoid)
    {
    }

    [Setting("The probability that a label is wrong, 0 by default. It applies to sigmoid (conservative DPO), robust and distilled.",
        AtLeast = 0, LessThan = 0.5)]
    public double? LabelSmoothing { get; init; }

    [Setting("The target reward margin of simpo, 0.5 by default.", AtLeast = 0, AtMost = 1000)]
    public double? Gamma { get; init; }

    [Setting("The weight of the chosen response's negative log-likelihood per token, 0 by default. It keeps that response likely. In orpo "
        + "it is fixed at 1.", AtLeast = 0, AtMost = 1000)]
    public double? NllWeight { get; init; }

    [Setting("The weight of chosen responses in kto, 1 by default.", AtLeast = 0, AtMost = 1000)]
    public double? DesirableWeight { get; init; }

    [Setting("The weight of rejected responses in kto, 1 by default.", AtLeast = 0, AtMost = 1000)]
    public double? UndesirableWeight { get; init; }

    /// <summary>Whether it compares with a reference model. Where it does not, none is computed and none is kept.</summary>
    public bool NeedsReference => Function.NeedsReference;

    /// <summary>Whether the loss needs the divergence from the reference on the batch's mismatched prompts and responses.</summary>
    public bool NeedsBaseline => Function.NeedsBaseline;

    /// <summary>Whether each pair may have its own label probability, instead of one shared <see cref="LabelSmoothing"/>.</summary>
    public bool TakesProbabilities => Function.TakesProbabilities;

    /// <summary>Whether the loss needs soft labels, because it has no finite target for certain ones.</summary>
    public bool NeedsProbabilities => Function.NeedsProbabilities;

    /// <summary>Whether the likelihood of the chosen response is part of it.</summary>
    public bool HasNll => NllWeight > 0 || Function.HasNll;

    private PairwiseLoss Function => PairwiseLosses.Of(Kind);

    /// <summary>The loss of one pair.</summary>
    /// <param name="baseline">The divergence over mismatched prompts and responses, in nats, where the loss needs it.</param>
    public PairLoss Of(PairLogProbs pair, double baseline = 0)
    {
        var isMean = PerToken || Function.IsPerToken;
        double chosenScale = isMean ? 1.0 / pair.ChosenTokens : 1, rejectedScale = isMean ? 1.0 / pair.RejectedTokens : 1;
        var (referenceChosen, referenceRejected) = NeedsReference ? (pair.ReferenceChosen, pair.ReferenceRejected) : (0, 0);
        var chosen = (pair.PolicyChosen - referenceChosen) * chosenScale;
        var rejected = (pair.PolicyRejected - referenceRejected) * rejectedScale;
        var (loss, byChosen, byRejected) = Function.Of(chosen, rejected, this, baseline);
        var anchored = new PairLoss(loss, byChosen * chosenScale, byRejected * rejectedScale, Beta * chosen, Beta * rejected);
        return NllWeight is not { } weight ? anchored
            : anchored with { Loss = loss + weight * pair.ChosenNll, ByChosen = anchored.ByChosen - weight / pair.ChosenTokens };
    }

    /// <summary>What its settings must keep to together: each with its key and what is wrong otherwise.</summary>
    internal IEnumerable<(bool Holds, string Key, string Otherwise)> Checks() =>
        from key in SettingKeys.Of(typeof(PreferenceLoss)).Values
        where key.Property.Name is not (nameof(Kind) or nameof(Beta)) && key.Property.GetValue(this) is not (null or false)
        let kinds = PairwiseLosses.With(key.Property.Name).ToList()
        select (kinds.Contains(Kind), key.Name, $"{NameOf(Kind)} does not have it; it goes with {string.Join(", ", kinds.Select(NameOf))}");

    private static string NameOf(PreferenceLossKind kind) => SettingNames.AllOf(typeof(PreferenceLossKind))[(int)kind];
}

/// <summary>Summed response log-probabilities of one pair, in nats, and the responses' lengths.</summary>
public readonly record struct PairLogProbs(
    double PolicyChosen, double PolicyRejected, double ReferenceChosen, double ReferenceRejected, int ChosenTokens, int RejectedTokens)
{
    /// <summary>The negative log-likelihood of the chosen response, per token.</summary>
    public double ChosenNll => -PolicyChosen / ChosenTokens;
}

/// <summary>A pair's loss, its derivative by each policy log-probability, and the implicit rewards β·u⁺ and β·u⁻.</summary>
public readonly record struct PairLoss(double Loss, double ByChosen, double ByRejected, double ChosenReward, double RejectedReward)
{
    public double Margin => ChosenReward - RejectedReward;
}
