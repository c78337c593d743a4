using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Continuing;

/// <summary>Gets a run's folder and data ready for its first step.</summary>
internal static class RunPreparation
{
    public static void OpenFolder(RunFolder folder, Recipe recipe)
    {
        AtomicFolder.Clean(folder.Path);
        AtomicFolder.Clean(folder.Stages);
        // Keep a recipe that an earlier version wrote, so that this earlier version can still read it.
        if (!File.Exists(folder.Recipe))
            RunOrigin.Write(folder, recipe);
    }

    /// <exception cref="DataException">The data does not fit the recipe.</exception>
    public static async Task<TrainingData> ReadData(string runId, RunFolder folder, Recipe recipe, DataCatalog catalog)
    {
        var data = await catalog.Get(runId, DataRecord.AsBegun(folder, recipe), folder);
        if (recipe.Stages.FirstOrDefault(s => s.Steps == 0) is { } open)
            throw new RecipeException($"stage {open.Name} has epochs but no steps: a run is started with the steps "
                + "that its data makes of them");
        data.Check(recipe);
        return data;
    }
}
