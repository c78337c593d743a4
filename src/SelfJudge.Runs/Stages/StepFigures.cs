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

    /// <summary>Sampling speed while sampling, and the share of the time in which each role had nothing to do.</summary>
    public static IEnumerable<KeyValuePair<string, double>> Of(HostTotals before, HostTotals after, double seconds)
    {
        double sampling = after.SamplingSeconds - before.SamplingSeconds, judging = after.JudgingSeconds - before.JudgingSeconds,
            training = after.TrainingSeconds - before.TrainingSeconds;
        if (sampling > 0)
            yield return KeyValuePair.Create("rollout/tokens_per_second", (after.SampledTokens - before.SampledTokens) / sampling);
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
