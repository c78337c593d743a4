using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Stages;

/// <summary>Describes the origin of a run's models for their model cards.</summary>
internal static class ModelOrigin
{
    /// <summary>The origin of the model that a stage leaves, in Markdown.</summary>
    public static string Of(Recipe recipe, StageRecipe stage) =>
        $"SelfJudge.Actors trained it, as the stage `{stage.Name}` of this recipe, which starts from "
            + $"{(recipe.Model.Path is null ? "random weights" : "the model that `path` names")}:\n\n    "
            + RecipeFile.RenderChosen(recipe).TrimEnd().ReplaceLineEndings("\n    ");
}
