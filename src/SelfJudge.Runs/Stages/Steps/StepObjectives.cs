using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Stages;

/// <summary>Turns a step's material into the objective that it minimises. Training, dry run and plan all use this one place.</summary>
internal static class StepObjectives
{
    /// <summary>The objective of a step; null where it has nothing to learn from.</summary>
    /// <param name="klCoefficient">The coefficient of PPO's penalty at this step; null for its initial value.</param>
    public static Objective? Of(StageRecipe stage, StepMaterial material, double? klCoefficient = null) => stage.Spec.Loss switch
    {
        MethodLoss.CrossEntropy when material.Graded.Count > 0 =>
            new GradedObjective(material.Graded, material.Examples, stage.LossWeights),
        MethodLoss.CrossEntropy => CrossEntropy(stage, Examples(stage.Spec, material)),
        MethodLoss.BradleyTerry => material.Pairs.Count == 0 ? null : new BradleyTerryObjective(material.Pairs),
        MethodLoss.Preference => material.Pairs.Count == 0 ? null : new PreferenceObjective(material.Pairs, stage.Loss),
        MethodLoss.Ppo => material.Rewarded.All(r => r.Count == 0) ? null
            : new PpoObjective([.. material.Rewarded.SelectMany(r => r)], stage.Ppo, klCoefficient ?? stage.Ppo.InitialKl),
        MethodLoss.Grpo => material.Rewarded.All(r => r.Count == 0) ? null : new GrpoObjective(material.Rewarded, stage.Grpo),
        _ => throw new ArgumentException($"method {stage.Spec.Name} has no objective"),
    };

    /// <summary>Tells a policy gradient the temperature that its samples were drawn at, and gives its mini-batches their order.</summary>
    public static Objective? AsSampled(Objective? objective, Recipe recipe, StageRecipe stage, int step) =>
        objective is not PolicyGradientObjective gradient || !recipe.Rules.LearnsAsSampled ? objective : gradient with
        {
            Temperature = recipe.Sampling.Temperature > 0 ? recipe.Sampling.Temperature : 1,
            ShuffleSeed = Seeds.Derive(Seeds.Derive(recipe.Seed, $"{stage.Name}/mini-batches"), step),
        };

    // A method that gathers rewarded samples takes its examples from what it has gathered, and has none until then.
    private static IReadOnlyList<SupervisedExample> Examples(MethodSpec method, StepMaterial material) =>
        method.IsRewarded && !method.Gathers ? BestOfEach(material.Rewarded) : material.Examples;

    private static SupervisedObjective? CrossEntropy(StageRecipe stage, IReadOnlyList<SupervisedExample> examples) =>
        examples.Count == 0 ? null : new SupervisedObjective(examples, stage.LossWeights) { InTwos = stage.Optimizer.SharePrefixes };

    private static IReadOnlyList<SupervisedExample> BestOfEach(IReadOnlyList<IReadOnlyList<RewardedResponse>> rewarded) =>
        [.. from samples in rewarded
            where samples.Count > 0
            let best = samples.MaxBy(s => s.Reward)!
            select ExampleBuilder.Sampled(best.Prompt, best.Response)];
}
