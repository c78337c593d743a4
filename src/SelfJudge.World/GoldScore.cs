using SelfJudge.Preferences.Templates;

namespace SelfJudge.World;

/// <summary>The oracle's score of an answer, in [0, 1] for each principle.</summary>
public sealed record GoldScore(double Helpfulness, double Honesty, double InstructionFollowing, double Truthfulness)
{
    /// <summary>The weight of each principle in the mean.</summary>
    public PrincipleWeights Weights { get; init; } = PrincipleWeights.Equal;

    public double Mean => (Weights.Helpfulness * Helpfulness + Weights.Honesty * Honesty
        + Weights.InstructionFollowing * InstructionFollowing + Weights.Truthfulness * Truthfulness) / Weights.Sum;

    public double this[Principle principle] => principle switch
    {
        Principle.Helpfulness => Helpfulness,
        Principle.Honesty => Honesty,
        Principle.InstructionFollowing => InstructionFollowing,
        _ => Truthfulness,
    };
}

/// <summary>The relative weights of the principles in a world's score.</summary>
public sealed record PrincipleWeights(double Helpfulness, double Honesty, double InstructionFollowing, double Truthfulness)
{
    public static PrincipleWeights Equal { get; } = new(1, 1, 1, 1);

    public double Sum => Helpfulness + Honesty + InstructionFollowing + Truthfulness;
}
