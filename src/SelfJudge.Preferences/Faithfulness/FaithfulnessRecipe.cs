using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>What each part of the faithfulness score weighs.</summary>
public sealed record FaithfulnessRecipe
{
    [Setting("The weight of the frozen model's mean log-likelihood of the answer.", AtLeast = 0, AtMost = 100)]
    public double Likelihood { get; init; } = 2;

    [Setting("The cost of each missing word of the record that most examples keep.", AtLeast = 0, AtMost = 100)]
    public double Missing { get; init; } = 12;

    [Setting("The cost of a yes for a no, or of a value in another column's place.", AtLeast = 0, AtMost = 100)]
    public double Contradicted { get; init; } = 12;

    [Setting("The cost of a word that the examples use only for other records, or never.", AtLeast = 0, AtMost = 100)]
    public double Unsupported { get; init; } = 3;

    [Setting("The cost of repeating a word more often than the examples do.", AtLeast = 0, AtMost = 100)]
    public double Repeated { get; init; } = 3;

    [Setting("The cost of two or three words that no example puts side by side.", AtLeast = 0, AtMost = 100)]
    public double Phrasing { get; init; } = 2;

    /// <summary>For counts that are seldom wrong: no wording makes up for a likely fault.</summary>
    internal static FaithfulnessRecipe Strict { get; } =
        new() { Missing = 20, Contradicted = 20, Unsupported = 20, Repeated = 15 };

    internal double CostOf(Fault fault) => fault.Certainty * fault.Kind switch
    {
        FaultKind.Missing => Missing,
        FaultKind.Contradicted => Contradicted,
        FaultKind.Unsupported => Unsupported,
        FaultKind.Repeated => Repeated,
        FaultKind.Phrasing => Phrasing,
        FaultKind.Replaced => 3 * Phrasing,
        _ => 100, // A copy, or half an answer, loses to any other.
    };
}
