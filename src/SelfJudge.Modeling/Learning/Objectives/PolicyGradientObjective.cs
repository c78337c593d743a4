using SelfJudge.Preferences.Randomness;

namespace SelfJudge.Modeling.Learning.Objectives;

/// <summary>An objective that learns from the policy's own samples by their advantages, in one update or several.</summary>
public abstract record PolicyGradientObjective : Objective
{
    /// <summary>The temperature that drew the samples. As in TRL it divides the logits of policy and reference, so that the gradient is
    /// that of the distribution which was sampled.</summary>
    public double Temperature { get; init; } = 1;

    /// <summary>Shuffles the responses before they are divided into mini-batches; null keeps their order.</summary>
    public ulong? ShuffleSeed { get; init; }

    private protected int[] Order(int responses, int epoch) =>
        ShuffleSeed is { } seed ? CounterRandom.Permutation(responses, Seeds.Derive(seed, epoch)) : [.. Enumerable.Range(0, responses)];
}
