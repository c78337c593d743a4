using SelfJudge.Modeling.Learning;

namespace SelfJudge.Runs.Stages;

/// <summary>The figures that an optimizer step reports.</summary>
internal static class StepFigures
{
    public static Dictionary<string, double> Of(StepReport report, double learningRate) => new(report.Metrics)
    {
        ["loss"] = report.Loss,
        ["grad_norm"] = report.GradientNorm,
        ["learning_rate"] = learningRate,
    };
}
