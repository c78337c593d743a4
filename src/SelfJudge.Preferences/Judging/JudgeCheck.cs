using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Judging;

/// <summary>A judge, or a reward model, measured on held-out pairs before it judges in training.</summary>
/// <param name="Accuracy">Share of pairs on which it prefers the better response, ties as half.</param>
/// <param name="SwapConsistency">See <see cref="JudgeHealth"/>; 1 for a reward model, which sees one response at a time.</param>
/// <param name="Seconds">The duration of the check.</param>
public sealed record JudgeCheck(int Pairs, double Accuracy, double SwapConsistency, double PositionBias, double TieRate, double Seconds)
{
    private const string LengthFigure = "length_baseline", TrainingFigure = "training_pairs";

    /// <summary>The accuracy of choosing the longer response on the same pairs; null if an earlier version made the check.</summary>
    public double? LengthBaseline { get; init; }

    /// <summary>How many of the pairs are not held out: a probe's training pairs, each judged by a fit without it.</summary>
    public int TrainingPairs { get; init; }

    /// <summary>Wilson's interval of the accuracy.</summary>
    public Estimate Interval => Estimate.OfShare(Accuracy, Pairs);

    /// <summary>Describes why the judge fails the check; null if it passes.</summary>
    /// <param name="swapConsistency">The minimum swap consistency required.</param>
    public string? FindProblem(double swapConsistency)
    {
        var problems = new List<string>();
        if (Interval.Low <= 0.5)
            problems.Add($"its accuracy of {Accuracy:0.000} on {DescribePairs(Pairs, TrainingPairs)} "
                + $"(95 % {Interval.Low:0.000}–{Interval.High:0.000}) cannot be told from chance, which is 0.5");
        if (SwapConsistency < swapConsistency)
            problems.Add($"its swap consistency of {SwapConsistency:0.000} is below {swapConsistency:0.###} (position bias "
                + $"{PositionBias:+0.000;-0.000;0.000})");
        return problems.Count == 0 ? null : string.Join(", and ", problems);
    }

    public IReadOnlyDictionary<string, double> ToFigures()
    {
        var figures = new Dictionary<string, double>
        {
            ["pairs"] = Pairs,
            ["accuracy"] = Accuracy,
            ["swap_consistency"] = SwapConsistency,
            ["position_bias"] = PositionBias,
            ["tie_rate"] = TieRate,
            ["seconds"] = Seconds,
        };
        if (LengthBaseline is { } longer)
            figures[LengthFigure] = longer;
        if (TrainingPairs > 0)
            figures[TrainingFigure] = TrainingPairs;
        return figures;
    }

    public static JudgeCheck Of(IReadOnlyDictionary<string, double> figures) =>
        new((int)figures["pairs"], figures["accuracy"], figures["swap_consistency"], figures["position_bias"], figures["tie_rate"],
            figures["seconds"])
        {
            LengthBaseline = figures.TryGetValue(LengthFigure, out var longer) ? longer : null,
            TrainingPairs = (int)figures.GetValueOrDefault(TrainingFigure),
        };

    internal static string DescribePairs(int all, int training) =>
        training == 0 ? $"{all} held-out pairs" : $"{all - training} held-out and {training} cross-validated training pairs";
}
