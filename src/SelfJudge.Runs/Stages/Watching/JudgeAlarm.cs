using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// Signals, without an oracle, that a stage's judge begins to mislead the policy. Either its verdicts on the policy's samples are no better
/// than chance, or it prefers responses that the stage's initial model finds less likely.
/// </summary>
/// <param name="Step">The step that raised the alarm.</param>
/// <param name="Mean">The mean of the figure over the last steps.</param>
internal sealed record JudgeAlarm(int Step, AlarmSign Sign, double Mean)
{
    /// <summary>The most steps that an alarm depends on, including the current one.</summary>
    public const int MostSteps = 20;

    /// <summary>The figures that are watched in a stage. Only verdicts on a policy's own samples can mislead it.</summary>
    public static IReadOnlyList<AlarmSign> SignsOf(StageRecipe stage) =>
        stage.Spec is not { IsOnPolicy: true, Feedback: SampleFeedback.Bracket } ? [] :
    [
        new("judge/swap_consistency", "swap consistency of verdicts", 0.5, 10),
        new("ref_logps/margins", "log-likelihood of chosen − rejected by the reference", 0, MostSteps),
    ];

    /// <summary>Whether the alarm is watched. Drift takes its place, unless the stage asks for it.</summary>
    public static bool IsWatched(Recipe recipe, StageRecipe stage) =>
        !recipe.StopsOnDrift(stage) || stage.StopOnAlarm || stage.Select == ModelSelection.Health;

    /// <summary>The first alarm in consecutive steps of a stage; null if there is none.</summary>
    public static JudgeAlarm? First(StageRecipe stage, IReadOnlyList<MetricsRow> steps) =>
        SignsOf(stage).SelectMany(s => s.Means(steps).Where(m => m.Mean < s.Least).Select(m => new JudgeAlarm(m.Step, s, m.Mean)))
            .MinBy(a => a.Step);

    /// <summary>Describes the alarm for the user.</summary>
    public string Describe(StageRecipe stage) =>
        $"{stage.Name}, step {Step}: the judge begins to mislead the policy ({Sign.Name}: {Mean:0.00} over {Sign.Steps} steps, healthy "
            + $"is at least {Sign.Least}). " + (stage.StopOnAlarm, stage.Select) switch
            {
                (true, ModelSelection.Health) => "The stage ends with the next step, and leaves the model of this one",
                (true, _) => "The stage ends with the next step, as its stop_on_alarm says",
                (_, ModelSelection.Health) => "The stage goes on, and leaves the model of this step, as its select says",
                _ => $"Further steps win little, and may make it worse; stages.{stage.Name}.stop_on_alarm=true ends the stage here, "
                    + $"and stages.{stage.Name}.select=health leaves the model of this step",
            };
}

/// <summary>A step figure whose mean must not fall below a limit.</summary>
/// <param name="Steps">The number of steps in the mean.</param>
internal sealed record AlarmSign(string Metric, string Name, double Least, int Steps)
{
    /// <summary>The mean over each window of steps, by the window's last step. At least half of its steps must have the figure.</summary>
    public IEnumerable<(int Step, double Mean)> Means(IReadOnlyList<MetricsRow> steps)
    {
        for (var end = Steps; end <= steps.Count; end++)
        {
            List<double> values = [.. steps.Skip(end - Steps).Take(Steps).Select(s => s.Values.GetValueOrDefault(Metric, double.NaN))
                .Where(double.IsFinite)];
            if (2 * values.Count >= Steps)
                yield return (steps[end - 1].StageStep, values.Average());
        }
    }
}
