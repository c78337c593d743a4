using SelfJudge.Answering;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.World;

namespace SelfJudge.Hosting.Recipes;

/// <summary>The recipes of the built-in world train a tiny model from random weights, with settings that ruin a trained one.</summary>
internal static class WorldRecipes
{
    /// <summary>Warns if such a recipe is about to train a model that is not the world's, and names the recipe to use instead.</summary>
    /// <param name="named">The recipe's file or name.</param>
    public static void WarnOfOwnModel(string named, Recipe recipe)
    {
        // A copy of such a recipe has the world's template and the shape of a random model.
        var isOfWorld = ShippedRecipes.IsOfWorld(ShippedRecipes.Named(named))
            || recipe.Model.DialogueTemplate == DialogueTemplate.World.Name && recipe.Model.Init != new InitRecipe();
        if (!isOfWorld || recipe.Model.Path is not { } model || IsWorldModel(model))
            return;
        Notes.Say($"warning: the recipe {recipe.Name} is made for the built-in world's tiny model, and its steps, learning rates and "
            + $"templates can ruin yours; {Advice(recipe.Stages[^1].Spec.Name)}");
    }

    private static bool IsWorldModel(string folder) =>
        ModelFolder.HasTokenizer(folder) && WorldTokenizer.WorldOf(ModelFolder.ReadTokenizer(folder)) is not null;

    private static string Advice(string method) => method switch
    {
        "sft" or "dpo" or "grpo" or "self-judge" => $"use --recipe {method}-lora",
        "jsft" => "use --recipe jsft-files",
        _ => $"copy the recipe self-judge-lora and give it a stage of {method}",
    };
}
