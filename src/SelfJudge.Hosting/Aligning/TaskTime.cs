using SelfJudge.Answering;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>
/// Says how long a task's run takes. Its steps follow from its data, and only a given time cuts them.
/// </summary>
internal sealed class TaskTime(ExampleData data, RecipeOverrides settings, TimeSpan? time)
{
    private const double SmallestShare = 0.25;

    // What a row's rounds cost on average, in greedy answers. It was measured with rows of three to eight cells.
    private const int AnswersOfRewriting = 5;

    /// <exception cref="UserError">The time is too short.</exception>
    public Recipe Fit(Recipe recipe, RunSpeeds speeds)
    {
        var blank = recipe.FillsSheet ? data.Sheet.Count(row => row is { Given: null, Error: null }) : 0;
        var rewriting = recipe.Task!.Rewrite ? AnswersOfRewriting * speeds.Answer : 0;
        var answering = (2 * data.HeldOut.Count + blank) * speeds.Answer + blank * rewriting;
        double OfStep(StageRecipe stage) =>
            speeds.Steps[stage.Name] + (stage.Spec.IsRollout ? stage.Prompts * rewriting : 0);
        double Seconds(StageRecipe stage) => stage.Steps * OfStep(stage);

        // Self-play gives way first, because it builds on the examples.
        foreach (var stage in time is null ? [] : recipe.Stages.Reverse().Where(s => !settings.SetsLength(recipe, s)))
        {
            var excess = Math.Max(0, answering + recipe.Stages.Sum(Seconds) - time!.Value.TotalSeconds);
            var fewest = Math.Ceiling(SmallestShare * Math.Min(stage.Steps, stage.Spec.IsRollout ? 16 : 400));
            var cut = stage with { Steps = (int)Math.Max(fewest, stage.Steps - excess / OfStep(stage)) };
            recipe = recipe.WithEach(other => other == stage ? cut : other);
        }
        var total = answering + recipe.Stages.Sum(Seconds);
        if (total > 1.25 * time?.TotalSeconds)
            throw new UserError($"--time: the smallest run takes about {Duration.Text(total)} here: give more time");
        Notes.Tell($"it takes about {Duration.Text(total)} on this machine:");
        foreach (var stage in recipe.Stages)
            Notes.Tell($"  {stage.Name}: {stage.Steps:N0} steps, {Duration.Text(Seconds(stage))}");
        Notes.Tell($"  the check{(blank > 0 ? " and the blank cells" : "")}: {Duration.Text(answering)}");
        return recipe;
    }
}
