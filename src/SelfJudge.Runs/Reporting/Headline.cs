using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Reporting;

/// <summary>The summary of a run's result that the console, pages and report show first.</summary>
/// <param name="Outcome">How its last model compares with the baseline; null where it was compared with none.</param>
/// <param name="Judge">Whether the judge that it learned from can be trusted; null where that was not measured.</param>
public sealed record Headline(string? Outcome, string? Judge, bool IsJudgeDoubtful)
{
    // With fewer, even a win rate of two thirds has an interval that holds one half.
    private const int EnoughPrompts = 30;

    /// <summary>What the user could do next; null if there is nothing to suggest.</summary>
    public string? Remedy { get; init; }

    public static Headline Of(RunResult result)
    {
        var own = OfTraining(result);
        var measured = result.Yardstick?.Describe();
        string?[] parts = result.IsRejected ? [result.Handover!.Conclusion, result.Drift ?? measured]
            : [measured, own.Outcome, result.Task?.Warning is { } warning ? $"Warning: {warning}." : null];
        var outcome = string.Join(' ', parts.Where(part => part is [_, ..]));
        return own with { Outcome = outcome == "" ? null : outcome };
    }

    private static Headline OfTraining(RunResult result)
    {
        if (result.Task is { } task)
            return new($"{result.Drift} {task.Conclusion}".Trim(), null, false) { Remedy = result.Handover?.Remedy };
        if (result.Supervised is { } sft)
            return new($"On {Amounts.Count(sft.HeldOut, "held-out example")}, the loss per token went from "
                + $"{sft.LossBefore:0.000} to {sft.LossAfter:0.000}.", null, false)
            {
                Remedy = "With few examples, 'align --data FILE' trains for longer, and checks the answers themselves.",
            };
        if (result is { Handover: null, Teaching: { Accuracy: null } tied } && RunHealth.HasLearnedNothing(result, tied.Stage))
            return new Headline($"{tied.Stage} trained nothing.", JudgeOf(tied, result), IsJudgeDoubtful: true);
        var check = result.JudgeChecks.LastOrDefault(c => c.Warning is not null) ?? (result.JudgeChecks is [.., var last] ? last : null);
        var outcome = result.Handover?.Conclusion ?? result.Drift ?? OutcomeOf(result);
        var headline = new Headline(outcome is null ? result.Distance : $"{outcome}{ScoreOf(result)} {result.Distance}".TrimEnd(),
            check is null ? null : JudgeOf(check), check?.Warning is not null)
        { Remedy = result.Handover?.Remedy };
        return result.Teaching is not { } taught || headline.IsJudgeDoubtful ? headline
            : headline with
            {
                Judge = JudgeOf(taught, result),
                IsJudgeDoubtful = taught is { AccuracyCi95: not [> 0.5, _], PreferenceAccuracy: null },
            };
    }

    /// <summary>Says so if a win rate decides nothing for want of prompts; otherwise null.</summary>
    internal static string? TooFew(PolicyResult policy) => policy is { NPrompts: < EnoughPrompts, WinRateCi95: [<= 0.5, >= 0.5] }
        ? $"{Amounts.Count(policy.NPrompts, "held-out prompt is", "held-out prompts are")} too few" : null;

    private static string JudgeOf(TeachingResult taught, RunResult result)
    {
        var which = RecipeFile.ParseOfRun(result.Recipe, "recipe").ProbeReader is null ? "the latest labels before it learned them"
            : "the labels, each left out of its fit";
        var used = $"{taught.Stage} learned {taught.Labels} labels, and used its judge in {taught.JudgeSteps} of {taught.Steps} steps.";
        return taught.AccuracyCi95 is not [var low, var high] ? $"{used} No label told samples apart."
            : $"{used} The judge agreed with {taught.Accuracy * 100:0} % of {which} (95 %: "
                + $"{low * 100:0}–{high * 100:0}), {JudgeCheck.AgainstChance(low, taught.PreferenceAccuracy)}.";
    }

    private static string ScoreOf(RunResult result) =>
        result.EvaluationJudge?.Scores?.LastOrDefault(score => score.Policy == result.Stages[^1].Name) is not { } last ? ""
            : $" The mean score of {last.Policy} is {last.Mean:G3}, against {last.BaselineMean:G3} on {last.Prompts} prompts "
                + $"(95 % of the difference: {last.GainCi95[0]:G3} to {last.GainCi95[1]:G3}).";

    private static string JudgeOf(JudgeCheckResult check)
    {
        var byLength = check.LengthBaseline is { } longer
            ? $" The longer response wins {longer * 100:0} % of them, the shorter {(1 - longer) * 100:0} %." : "";
        var right = $"The judge was right on {check.Accuracy * 100:0} % of {check.PairsText}";
        var interval = $"(95 %: {check.AccuracyCi95[0] * 100:0}–{check.AccuracyCi95[1] * 100:0})";
        var chance = JudgeCheck.AgainstChance(check.AccuracyCi95[0], check.PreferenceAccuracy);
        return check.Warning is { } warning ? $"The judge of {check.Stage} cannot be trusted: {warning}."
            : check.PreferenceAccuracy is null ? $"{right}, {chance} {interval}.{byLength}"
            : $"{right} {interval}, {chance}.{byLength}";
    }

    private static string? OutcomeOf(RunResult result)
    {
        if (result.Policies.Count == 0)
            return null;
        var recipe = RecipeFile.ParseOfRun(result.Recipe, "recipe");
        var baseline = recipe.Evaluation?.Baseline;
        if (result.Policies.LastOrDefault(p => p.Name != baseline && result.Stages.Any(s => s.Name == p.Name))
            is not { WinRateCi95: [var low, var high] } policy || baseline is null)
            return null;
        // Beating the baseline is no merit of a stage whose start beat it more often.
        var from = recipe.Stages.FirstOrDefault(s => s.Name == policy.Name)?.From;
        if (result.Policies.FirstOrDefault(p => p.Name == from && p.Name != baseline) is { } start && start.WinRate > policy.WinRate)
            return $"{policy.Name} ended below {start.Name}, which it started from: against {EvaluationRecipe.Called(baseline)} they win "
                + $"{policy.WinRate * 100:0.0} % ({low * 100:0.0}–{high * 100:0.0}) and {start.WinRate * 100:0.0} % "
                + $"({start.WinRateCi95[0] * 100:0.0}–{start.WinRateCi95[1] * 100:0.0}).";
        var own = result.EvaluationJudge switch
        {
            { IsIndependent: false, Scores: not null } => ", by the grader that it learned from",
            { IsIndependent: false } => ", by its own judge",
            _ => "",
        };
        var verdict = TooFew(policy) is { } few ? $"{few} to compare {policy.Name} with"
            : $"{policy.Name} {(low > 0.5 ? "is better than" : high < 0.5 ? "is worse than" : "cannot be told from")}";
        return $"{verdict} {EvaluationRecipe.Called(baseline)}{own}: "
            + $"win rate {policy.WinRate * 100:0.0} % ({low * 100:0.0}–{high * 100:0.0}).";
    }
}
