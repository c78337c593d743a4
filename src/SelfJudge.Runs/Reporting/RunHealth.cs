using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Reporting;

/// <summary>What a run's figures say of the stages that learn from their own samples: each against where a healthy one lies.</summary>
internal static class RunHealth
{
    // A trend needs a beginning and an end: the first and the last quarter of the steps.
    private const int FewestSteps = 4, Quarters = 4;

    private const double MostIdentical = 1 / 3.0, MostFall = 0.25, LeastEntropy = 0.5, LeastLearned = 0.5;

    private const string Accuracy = "judge accuracy before training, lower end of its 95 % interval";
    private const string Consistency = "judge swap consistency before training";
    private const string Learned = "steps that had a pair to learn from, share";
    private const string Margin = "reward margin, chosen − rejected, rise";
    private const string Distance = "KL from the reference at the end, nats per answer";

    public static IReadOnlyList<HealthValue> Of(Recipe recipe, IReadOnlyList<JudgeCheckResult> checks, IReadOnlyList<MetricsRow> metrics) =>
        [.. recipe.Stages.Where(s => s.Spec.IsRollout)
            .SelectMany(stage =>
            Of(recipe, stage, checks.FirstOrDefault(c => c.Stage == stage.Name),
            [.. metrics.Where(m => m.Stage == stage.Name)]))];

    public static bool HasLearnedNothing(RunResult result, string stage) =>
        result.Health.Any(value => value.Stage == stage && value is { Measure: Learned, Value: 0 });

    /// <summary>What to do about the model that a run leaves, beyond its headline; null if nothing.</summary>
    public static string? Advice(RunResult result)
    {
        var model = result.Handover?.Model ?? result.Stages[^1].Name;
        // These figures only hint at harm, so they yield to a judge that has measured a gain.
        if (IsShownToGain(result, model))
            return null;
        var amiss = result.Health.Where(value => value.Stage == model && !value.IsHealthy);
        return amiss.FirstOrDefault(value => value.Measure is not (Accuracy or Consistency or Distance or Margin)) switch
        {
            null => null,
            { Measure: Learned, Value: var share } => $"{model} had a pair to learn from in {Amounts.Percent(share)} "
                + "of its steps. Check that its samples differ, and that its judge or teacher tells them apart.",
            var sign => $"{model} may have got worse ({sign.Measure}: {sign.Value:0.00}, where healthy is "
                + $"{sign.Healthy}). Read its answers; if so, take fewer steps or a lower learning_rate.",
        };
    }

    private static bool IsShownToGain(RunResult result, string model)
    {
        var from = RecipeFile.ParseOfRun(result.Recipe, "recipe").Stages.FirstOrDefault(stage => stage.Name == model)?.From;
        var before = result.Policies.FirstOrDefault(policy => policy.Name == from)?.WinRate ?? 0.5;
        return result.EvaluationJudge?.IsIndependent == true
            && result.Policies.Any(policy => policy.Name == model && policy.WinRateCi95[0] > before);
    }

    private static IEnumerable<HealthValue> Of(Recipe recipe, StageRecipe stage, JudgeCheckResult? check, IReadOnlyList<MetricsRow> rows)
    {
        var swapConsistency = recipe.Judge.GateSwapConsistency;
        if (check is not null)
        {
            yield return Value(Accuracy, check.AccuracyCi95[0],
                check.PreferenceAccuracy is null ? "above 0.5" : "above 0.5 for the probe's preference head",
                v => v > 0.5 || check.PreferenceAccuracy is not null);
            yield return Value(Consistency, check.SwapConsistency, $"at least {swapConsistency:0.###}", v =>
                v >= swapConsistency);
        }
        // What is rewarded alone is compared with nothing of its own kind.
        if (!stage.Spec.IsRewarded)
        {
            if (Ends("judge/swap_consistency") is { } consistency && Ends(GraderScores.Unscored) is null)
                yield return Value("swap consistency of verdicts at the end", consistency.Last, $"at least {swapConsistency:0.###}", v =>
                    v >= swapConsistency);
            if (Ends("completions/identical_ratio") is { } identical)
                yield return Value("identical samples at the end, share of pairs", identical.Last, $"at most {MostIdentical:0.000}", v =>
                    v <= MostIdentical);
            foreach (var sign in JudgeAlarm.IsWatched(recipe, stage) ? JudgeAlarm.SignsOf(stage) : [])
                if (sign.Means(rows).ToList() is { Count: > 0 } means)
                    yield return Value($"{sign.Name}, lowest mean of {sign.Steps} steps", means.Min(m => m.Mean), $"at least {sign.Least}",
                        v => v >= sign.Least);
            // Where samples are identical, or the judge's orders disagree and must agree, a step has nothing to learn from.
            if (rows.Count > 0 && stage.Kl != 0)
                yield return Value(Learned, rows.Average(r =>
                    r.Values.ContainsKey("loss") && r.Values.GetValueOrDefault(GraderScores.Equal) < 1 ? 1.0 : 0),
                    $"at least {LeastLearned:0.###}", v => v >= LeastLearned);
        }
        // Detours of a greedy answer are meant to settle on one wording, where these trends are only noise.
        var hasTrends = !(recipe.Sampling.GreedyFirst && stage.Branch > 0);
        // A stage that is steered to a distance comes to rest, so its margin need not rise.
        if (hasTrends && recipe.KlOf(stage) is null && Ends("rewards/margins") is { IsTrend: true } margin)
            yield return Value(Margin, margin.Last - margin.First, "above 0", v => v > 0);
        if (hasTrends && Ends("logps/chosen") is { IsTrend: true } chosen)
            yield return Value("relative fall in the chosen responses' log-probability",
                (chosen.First - chosen.Last) / Math.Abs(chosen.First), $"at most {MostFall:0.###}", v => v <= MostFall);
        if (hasTrends && Ends("objective/entropy") is { IsTrend: true } entropy)
            yield return Value("share of the policy's initial entropy that remains", entropy.Last / entropy.First,
                $"at least {LeastEntropy:0.###}", v => v >= LeastEntropy);
        if (recipe.KlOf(stage) is > 0 and var target && KlControl.After(stage, target, rows) is { Reached: { } reached } distance)
            yield return Value(Distance, reached,
                $"{KlControl.Least * target:0.##} to {KlControl.Most * target:0.##}", _ => distance.IsWithinBand);
        foreach (var drift in stage.Spec.IsOnPolicy ? DriftWatch.After(stage, rows).Furthest : [])
            yield return Value($"{drift.Sign.Name}, furthest from the first steps' {drift.First:0.00}", drift.Now, drift.Sign.Healthy,
                _ => !drift.IsBeyondLimit);

        HealthValue Value(string measure, double value, string healthy, Func<double, bool> isHealthy) =>
            new(stage.Name, measure, value, healthy, isHealthy(value));

        (double First, double Last, bool IsTrend)? Ends(string metric)
        {
            var values = rows.Where(r => r.Values.ContainsKey(metric)).Select(r => r.Values[metric]).ToList();
            var quarter = Math.Max(1, values.Count / Quarters);
            return values.Count == 0 ? null : (values.Take(quarter).Average(), values.TakeLast(quarter).Average(),
                values.Count >= FewestSteps);
        }
    }
}
