using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Folders;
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

    /// <summary>The stage whose weights the policy begins with, if they are not its reference's.</summary>
    public static string? InheritedPolicy(Recipe recipe, StageRecipe stage) =>
        recipe.Continues?.Policy is { } policy && policy != stage.From ? policy : null;

    /// <summary>As <see cref="Of"/>, but beginning with the inherited policy, which must be loaded.</summary>
    public static TrainingSpec Continuing(string runId, Recipe recipe, StageRecipe stage, string initial)
    {
        var spec = Of(runId, recipe, stage, initial);
        return InheritedPolicy(recipe, stage) is { } policy
            ? spec with { From = RunModels.IdOf(runId, policy), Lora = null } : spec;
    }

    /// <summary>Opens a stage's training on a host that has its reference.</summary>
    public static async Task<IPolicyTraining> Open(IModelHost host, string runId, Recipe recipe, StageRecipe stage,
        RunFolder folder, string judge)
    {
        var initial = RunModels.IdOf(runId, stage.From);
        var spec = Continuing(runId, recipe, stage, initial);
        await RunModels.EnsureLoaded(host, runId, recipe, folder, InheritedPolicy(recipe, stage) ?? stage.From);
        var training = await host.OpenTrainingAsync(spec, CancellationToken.None);
        if (spec.From != initial && spec.From != judge)
            await host.UnloadAsync(spec.From);
        return training;
    }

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

    /// <summary>The rate of a step on samples. Adam would move as far on a short step as on a whole one.</summary>
    /// <param name="pace">The largest share of the peak rate; null if there is no bound.</param>
    public static double RateAt(Recipe recipe, StageRecipe stage, int step, double? pace) =>
        Math.Min(RateAt(recipe, stage, step), pace * stage.LearningRate ?? double.MaxValue)
        * ((double)recipe.PromptsAt(stage, step) / stage.Prompts);

    /// <summary>The shape of an adapter; null where there is none.</summary>
    public static LoraConfig? ToLora(AdapterRecipe? adapter) => adapter is not { } a ? null
        : new LoraConfig(a.R, a.Alpha, a.Targets) { Layers = a.Layers is [] ? null : [.. a.Layers.Distinct().Order()] };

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
