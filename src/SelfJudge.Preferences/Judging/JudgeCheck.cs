using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Judging;

/// <summary>A judge, or a reward model, measured on held-out pairs before it judges in training.</summary>
/// <param name="Accuracy">Share of pairs on which it prefers the better response, ties as half.</param>
/// <param name="SwapConsistency">See <see cref="JudgeHealth"/>; 1 for a reward model, which sees one response at a time.</param>
/// <param name="Seconds">The duration of the check.</param>
public sealed record JudgeCheck(int Pairs, double Accuracy, double SwapConsistency, double PositionBias, double TieRate, double Seconds)
{
    private const string LengthFigure = "length_baseline", TrainingFigure = "training_pairs",
        PreferenceFigure = "preference_accuracy";

    /// <summary>The accuracy of choosing the longer response on the same pairs; null if an earlier version made the check.</summary>
    public double? LengthBaseline { get; init; }

    /// <summary>How many of the pairs are not held out: a probe's training pairs, each judged by a fit without it.</summary>
    public int TrainingPairs { get; init; }

    /// <summary>The accuracy of a probe's preference head alone, if the probe passes only by that; else null.</summary>
    public double? PreferenceAccuracy { get; init; }

    /// <summary>Wilson's interval of the accuracy.</summary>
    public Estimate Interval => Estimate.OfShare(Accuracy, Pairs);

    /// <summary>Describes why the judge fails the check; null if it passes.</summary>
    /// <param name="swapConsistency">The minimum swap consistency required.</param>
    public string? FindProblem(double swapConsistency)
    {
        var problems = new List<string>();
        if (Interval.Low <= 0.5 && PreferenceAccuracy is null)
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
        if (PreferenceAccuracy is { } alone)
            figures[PreferenceFigure] = alone;
        return figures;
    }

    public static JudgeCheck Of(IReadOnlyDictionary<string, double> figures) =>
        new((int)figures["pairs"], figures["accuracy"], figures["swap_consistency"], figures["position_bias"], figures["tie_rate"],
            figures["seconds"])
        {
            LengthBaseline = figures.TryGetValue(LengthFigure, out var longer) ? longer : null,
            TrainingPairs = (int)figures.GetValueOrDefault(TrainingFigure),
            PreferenceAccuracy = figures.TryGetValue(PreferenceFigure, out var alone) ? alone : null,
        };

    /// <summary>
    /// The <see cref="PreferenceAccuracy"/>. Relevance costs some agreement with a style's labels on purpose, so a probe
    /// also passes if its head has clearly learned them and the whole still leans their way.
    /// </summary>
    internal static double? PassingHead(double whole, double? head, int pairs) =>
        whole > 0.5 && Estimate.OfShare(whole, pairs).Low <= 0.5 && Estimate.OfShare(head ?? 0, pairs).Low > 0.5
            ? head : null;

    /// <summary>Whether a judge is better than chance, as the end of a sentence.</summary>
    internal static string AgainstChance(double low, double? preferenceAccuracy) =>
        $"which {(low > 0.5 ? "is" : "is not shown to be")} better than chance"
        + (preferenceAccuracy is { } alone ? $"; its part that learns the labels is, with {alone * 100:0} %" : "");

    internal static string DescribePairs(int all, int training) =>
        training == 0 ? $"{all} held-out pairs" : $"{all - training} held-out and {training} cross-validated training pairs";
}
