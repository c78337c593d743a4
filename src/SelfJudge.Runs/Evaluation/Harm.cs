using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Runs.Evaluation;

/// <summary>Says what harm a yardstick shows, by the limits of each kind of run; null if it shows none.</summary>
internal static class Harm
{
    // A collapse costs over 10 points of chrF, so half of that counts as harm even without significance.
    private const double HarmfulLoss = 0.05, HarmfulShare = 0.2;

    public static string? OfSelfPlay(PairedScores scores, IReadOnlyList<TaskScores> models)
    {
        if (scores.Rows.Count < YardstickResult.FewestPrompts)
            return null;
        var isGraded = scores.Measure == Measure.Grader;
        var limits = new Limits(CountsClearLoss: scores.Measure != Measure.Likeness,
            MostLoss: isGraded ? null : HarmfulLoss, FewestHarmed: 2);
        Rise[] rises = models is not [var before, var after] ? []
            : [new(after.Broken - before.Broken, "more of its answers are cut off, loop or copy the row"),
                new(isGraded ? null : before.Faultless - after.Faultless, "more of its answers have faults")];
        return Find(scores, limits, $"its score by {scores.Measure} is lower", rises);
    }

    public static string? OfContinuing(PairedScores scores, YardstickResult measured, RevisionRules rules)
    {
        var isExcused = measured.IsByOwnJudge || rules.GuardsLine && IsSmallLossOfLikeness(scores);
        var limits = new Limits(CountsClearLoss: !isExcused, MostLoss: null, FewestHarmed: 4);
        Rise[] rises = [RiseOf("echoes", model => model.Echoes), RiseOf("loops", model => model.Loops)];
        return Find(scores, limits, "its answers are clearly worse", rises);

        Rise RiseOf(string fault, Func<YardstickScores, double> share) => new(
            (int)Math.Round(scores.Rows.Count * (share(measured.After) - share(measured.Before))),
            $"its answers have drifted, as {fault} went {measured.Shares(share)}");
    }

    /// <param name="runs">Among how many the best was chosen. The more, the more of its lead is luck.</param>
    public static string? SinceBest(PairedScores scores, int runs)
    {
        if (scores.Best is not (var best, { AreEnough: true } paired) || IsSmallLossOfLikeness(paired))
            return null;
        return Estimate.OfExtreme(paired.Changes, runs).High >= 0 ? null
            : $"its answers are clearly worse than those of {best}, the line's best run";
    }

    // Sound self-play settles on one way to write, which is a little less like the people's many.
    private static bool IsSmallLossOfLikeness(PairedScores scores) =>
        scores.Measure == Measure.Likeness && -scores.Change.Mean <= HarmfulLoss;

    private static string? Find(PairedScores scores, Limits limits, string lower, Rise[] rises)
    {
        var change = scores.Change;
        if (scores.AreEnough && (limits.CountsClearLoss && change.High < 0 || -change.Mean > limits.MostLoss))
            return lower;
        // No mean shows these answers, so a model could hide its worst ones there.
        var unscored = scores.Scores.Sum(pair => (pair.After is null ? 1 : 0) - (pair.Before is null ? 1 : 0));
        var many = Math.Max(limits.FewestHarmed, HarmfulShare * scores.Rows.Count);
        return rises.Append(new(unscored, "more of its answers get no score"))
            .FirstOrDefault(rise => rise.Answers >= many)?.Harm;
    }

    /// <param name="CountsClearLoss">Whether any loss is harm if its interval excludes zero.</param>
    /// <param name="MostLoss">A greater loss is harm whatever its interval.</param>
    private sealed record Limits(bool CountsClearLoss, double? MostLoss, int FewestHarmed);

    /// <summary>How many more answers have some fault.</summary>
    private sealed record Rise(int? Answers, string Harm);
}
