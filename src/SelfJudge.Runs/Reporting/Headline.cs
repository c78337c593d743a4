using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Reporting;

/// <summary>What a run is worth, in the words that console, pages and report show first.</summary>
/// <param name="Outcome">How its last model compares with the baseline; null where it was compared with none.</param>
/// <param name="Judge">Whether the judge that it learned from can be trusted; null where that was not measured.</param>
public sealed record Headline(string? Outcome, string? Judge, bool IsJudgeDoubtful)
{
    public static Headline Of(RunResult result)
    {
        var check = result.JudgeChecks.LastOrDefault(c => c.Warning is not null) ?? (result.JudgeChecks is [.., var last] ? last : null);
        return new Headline(OutcomeOf(result), check is null ? null
            : check.Warning is { } warning ? $"The judge of {check.Stage} cannot be trusted: {warning}."
            : $"The judge was right on {check.Accuracy * 100:0} % of {check.Pairs} held-out pairs, which is better than chance.",
            check?.Warning is not null);
    }

    private static string? OutcomeOf(RunResult result)
    {
        var baseline = result.Policies.Count == 0 ? null : RecipeFile.ParseOfRun(result.Recipe, "recipe").Evaluation?.Baseline;
        if (result.Policies.LastOrDefault(p => p.Name != baseline && result.Stages.Any(s => s.Name == p.Name))
            is not { WinRateCi95: [var low, var high] } policy || baseline is null)
            return null;
        return $"{policy.Name} {(low > 0.5 ? "is better than" : high < 0.5 ? "is worse than" : "cannot be told from")} "
            + $"{EvaluationRecipe.Called(baseline)}{(result.EvaluationJudge is { IsIndependent: false } ? ", by its own judge" : "")}: "
            + $"win rate {policy.WinRate * 100:0.0} % ({low * 100:0.0}–{high * 100:0.0}).";
    }
}
