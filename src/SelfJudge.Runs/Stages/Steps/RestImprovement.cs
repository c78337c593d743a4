using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// The Improve steps of ReST, as a function of the gathered samples and the step. Each threshold gets steps in proportion to the samples
/// above it, so that every filtered set is passed through equally often.
/// </summary>
internal sealed class RestImprovement(Recipe recipe, StageRecipe stage, IReadOnlyList<RewardedResponse> samples)
{
    private readonly (IReadOnlyList<int> Above, EpochOrder Order)[] _filtered = [.. stage.Thresholds.Select((q, i) =>
    {
        var above = RewardThreshold.Above([.. samples.Select(s => s.Reward)], q);
        var seed = Seeds.Derive(Seeds.Derive(recipe.Seed, $"{stage.Name}/improve"), i);
        return (above, new EpochOrder(above.Count, seed, reshuffles: recipe.Rules.ReshufflesEpochs));
    })];

    /// <summary>The threshold that a step of the stage is under, and its place among that threshold's steps.</summary>
    public static (int Threshold, int Step) PhaseOf(StageRecipe stage, int step)
    {
        var improveSteps = stage.Steps - stage.GrowSteps;
        double total = stage.Thresholds.Sum(q => 1 - q), above = 0;
        var (at, from) = (step - stage.GrowSteps, 0);
        for (var i = 0; ; i++)
        {
            above += 1 - stage.Thresholds[i];
            var to = (int)Math.Round(improveSteps * above / total);
            if (at < to || i == stage.Thresholds.Count - 1)
                return (i, at - from);
            from = to;
        }
    }

    /// <summary>The responses of a step, above its threshold, as they were sampled.</summary>
    public IReadOnlyList<SupervisedExample> Examples(int step)
    {
        var (threshold, at) = PhaseOf(stage, step);
        var (above, order) = _filtered[threshold];
        var made = new Dictionary<int, SupervisedExample>();
        return [.. Enumerable.Range(0, stage.PolicyExamples)
            .Select(i => Example(above[order[(long)at * stage.PolicyExamples + i]]))];

        SupervisedExample Example(int i) =>
            made.TryGetValue(i, out var known) ? known : made[i] = ExampleBuilder.Sampled(samples[i].Prompt, samples[i].Response);
    }
}
