using SelfJudge.Preferences.Losses;

namespace SelfJudge.Modeling.Learning;

/// <summary>A prompt with the two responses of a preference, as the token ids that were sampled.</summary>
public sealed record PreferencePair(int[] Prompt, int[] Chosen, int[] Rejected)
{
    /// <summary>The probability that the chosen response is the better one, for losses that use it
    /// (<see cref="PreferenceLoss.TakesProbabilities"/>); null if the loss's settings give one probability for all pairs.</summary>
    public double? Probability { get; init; }

    /// <summary>The weight of the pair's loss.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>The reference's log-probability of the chosen response, if a judge has read it already.</summary>
    public double? ReferenceChosen { get; init; }

    /// <summary>The reference's log-probability of the rejected response, if a judge has read it already.</summary>
    public double? ReferenceRejected { get; init; }

    /// <summary>Tokens that pass through a model: the prompt twice, and both responses.</summary>
    public int Tokens => 2 * Prompt.Length + Chosen.Length + Rejected.Length;

    /// <summary>The lengths of the two sequences in tokens, each including the prompt.</summary>
    public IEnumerable<int> Sequences => [Prompt.Length + Chosen.Length, Prompt.Length + Rejected.Length];

    /// <summary>Its part of a loss, by its own label and weight.</summary>
    internal PairLoss LossOf(PreferenceLoss loss, PairLogProbs logProbs, double baseline)
    {
        var own = (Probability is { } p ? loss with { LabelSmoothing = 1 - p } : loss).Of(logProbs, baseline);
        return own with { Loss = Weight * own.Loss, ByChosen = Weight * own.ByChosen, ByRejected = Weight * own.ByRejected };
    }
}
