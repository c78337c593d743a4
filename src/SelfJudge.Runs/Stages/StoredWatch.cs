using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>A stage's watch with all that its run's folder tells.</summary>
internal static class StoredWatch
{
    public static StageWatch Of(RunFolder run, Recipe recipe, StageRecipe stage, IEnumerable<MetricsRow> steps)
    {
        var own = steps.Where(step => step.Stage == stage.Name);
        return new(recipe, stage, own, Lineage.Find(run)?.Kl, RunHistory.Find(run)?.DriftOf(recipe))
        {
            Rows = BatchData.AskedRows(run),
        };
    }

    public static StageWatch OfLastStage(RunFolder run, Recipe recipe) =>
        Of(run, recipe, recipe.Stages[^1], MetricsLog.Read(run.Metrics));
}
