using SelfJudge.Abstractions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;

namespace SelfJudge.Runs.Stages;

/// <summary>The figures of any step: the optimizer's, and what the model host did meanwhile.</summary>
internal static class StepFigures
{
    public static Dictionary<string, double> Of(StepReport report, double learningRate) => new(report.Metrics)
    {
        ["loss"] = report.Loss,
        ["grad_norm"] = report.GradientNorm,
        ["learning_rate"] = learningRate,
    };

    /// <summary>Tokens that passed through a model in any role.</summary>
    public static long Tokens(HostTotals before, HostTotals after) =>
        after.SampledTokens - before.SampledTokens + after.JudgedTokens - before.JudgedTokens + after.TrainedTokens - before.TrainedTokens;

    /// <summary>Tokens a second while sampling; null if nothing was sampled.</summary>
    /// <param name="earlier">The totals one step before <paramref name="before"/>; null if they do not count.</param>
    public static double? SamplingSpeed(HostTotals? earlier, HostTotals before, HostTotals after)
    {
        // A step's sampling starts before the previous step is counted, and may have ended by then.
        var start = after.SamplingSeconds > before.SamplingSeconds ? before : earlier ?? before;
        var seconds = after.SamplingSeconds - start.SamplingSeconds;
        return seconds > 0 ? (after.SampledTokens - start.SampledTokens) / seconds : null;
    }

    /// <summary>The share of the time in which each role had nothing to do.</summary>
    public static IEnumerable<KeyValuePair<string, double>> Of(HostTotals before, HostTotals after, double seconds)
    {
        double sampling = after.SamplingSeconds - before.SamplingSeconds, judging = after.JudgingSeconds - before.JudgingSeconds,
            training = after.TrainingSeconds - before.TrainingSeconds;
        yield return KeyValuePair.Create("idle_ratio/sampler", 1 - sampling / seconds);
        yield return KeyValuePair.Create("idle_ratio/judge", 1 - judging / seconds);
        yield return KeyValuePair.Create("idle_ratio/trainer", 1 - training / seconds);
        yield return KeyValuePair.Create("idle_ratio/device", Math.Max(0, 1 - (sampling + judging + training) / seconds));
    }

    /// <summary>What the device does for a step that has taken long, with the tokens sampled of the most that it can need.</summary>
    internal static RunPhase? LongStep(StageContext context, HostTotals before, TimeSpan taken)
    {
        if (taken < TimeSpan.FromSeconds(45) || !context.Stage.Spec.IsRollout || context.Host.Status is not { Work: { } work } status)
            return null;
        var most = (int)Math.Min(int.MaxValue, (long)context.Stage.Prompts * context.Stage.Samples * context.Recipe.Sampling.MaxNewTokens);
        return new RunPhase($"{taken.TotalSeconds:0} s into the step, {$"{work}".ToLowerInvariant()}; tokens",
            (int)Math.Min(most, status.Totals.SampledTokens - before.SampledTokens), most, null);
    }
}
