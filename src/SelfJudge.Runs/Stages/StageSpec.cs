using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Stages;

/// <summary>Translates a recipe's stage into the training settings of a host.</summary>
internal static class StageSpec
{
    /// <summary>The training settings of a stage that starts from the model <paramref name="initial"/>.</summary>
    public static TrainingSpec Of(string runId, Recipe recipe, StageRecipe stage, string initial) =>
        new(RunModels.IdOf(runId, stage.Name), initial, stage.HasReference ? initial : null, ToLora(stage.Adapter),
            Seeds.Derive(recipe.Seed, $"{stage.Name}/adapter"), ToOptions(stage.Optimizer, recipe.Rules, recipe.SharesPasses(stage)))
        {
            Head = HeadOf(stage.Spec),
            Loss = recipe.KlOf(stage) is null ? stage.Loss : KlControl.Loss,
            UnloadsStart = stage.Optimizer.Offload && OnlyStartsFromItsModel(stage),
        };

    /// <summary>Whether a stage never asks the model that it starts from. Only supervised ones do not.</summary>
    internal static bool OnlyStartsFromItsModel(StageRecipe stage) => stage.Spec is { Data: StepData.Examples, IsRollout: false };

    /// <summary>The learning rate of a stage's step, counted from 1. Steps that only gather samples use up none of the schedule.</summary>
    public static double RateAt(Recipe recipe, StageRecipe stage, int step)
    {
        var gathering = stage.Spec.Gathers && recipe.Rules.SchedulesAfterGathering ? stage.GrowSteps : 0;
        var steps = stage.Steps - gathering;
        var schedule = new LearningRateSchedule(stage.LearningRate, (int)Math.Round(stage.Warmup * steps), stage.Schedule, steps);
        return (schedule with { Revision = recipe.Revision }).At(Math.Max(0, step - gathering));
    }

    /// <summary>The shape of an adapter; null where there is none.</summary>
    public static LoraConfig? ToLora(AdapterRecipe? adapter) => adapter is { } a ? new LoraConfig(a.R, a.Alpha, a.Targets) : null;

    private static ScalarHead HeadOf(MethodSpec method) => method.Head switch
    {
        MethodHead.Reward => ScalarHead.Reward,
        MethodHead.Value => ScalarHead.Value,
        _ => ScalarHead.None,
    };

    private static OptimizerOptions ToOptions(OptimizerRecipe o, RevisionRules rules, bool sharesPasses) =>
        new(o.Beta1, o.Beta2, 1e-8, o.WeightDecay, o.ClipNorm, o.MaxTokensPerBatch, o.GradientCheckpointing)
        {
            SharePrefixes = o.SharePrefixes,
            SharePasses = sharesPasses,
            MixedPrecision = o.MixedPrecision,
            Offload = o.Offload,
            Devices = o.Devices,
            RecomputeLogits = !rules.KeepsLogits,
        };
}
