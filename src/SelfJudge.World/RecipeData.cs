using System.Runtime.CompilerServices;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.World;

/// <summary>The data that a recipe names: a built-in world, or files.</summary>
public static class RecipeData
{
    /// <summary>Loads the data that a recipe names.</summary>
    /// <param name="split">In a built-in world, the split that supplies the held-out pairs for measuring judges.</param>
    /// <exception cref="DataException">A file is missing or damaged; the message names file and line.</exception>
    public static TrainingData Load(DataRecipe recipe, ulong seed, HeldOutSplit split = HeldOutSplit.Test,
        int revision = Revisions.Latest) =>
        recipe.WorldPairs > 0 ? new WorldTrainingData(recipe.WorldPairs, seed, recipe.WorldExtraAnswers, split, recipe.World)
            : new FileTrainingData(recipe, seed, revision);

    [Obsolete("Kept for compiled programs. Use the overload with revision."), OverloadResolutionPriority(-1)]
    public static TrainingData Load(DataRecipe recipe, ulong seed, HeldOutSplit split) => Load(recipe, seed, split, Revisions.Latest);
}
