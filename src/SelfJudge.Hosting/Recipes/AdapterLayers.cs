using SelfJudge.Answering;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Hosting.Recipes;

/// <summary>Adapters on some of a model's layers.</summary>
internal static class AdapterLayers
{
    /// <exception cref="UserError">A stage names layers that the model lacks.</exception>
    public static void Check(Recipe recipe)
    {
        foreach (var stage in recipe.Stages.Where(stage => stage.Adapter is { Layers.Count: > 0 }))
        {
            var model = RunPlanner.ConfigOf(recipe);
            try
            {
                _ = ParameterLayout.Of(model, StageSpec.ToLora(stage.Adapter)!.For(model));
            }
            catch (ArgumentException e)
            {
                throw new UserError($"stages.{stage.Name}.adapter.layers: {e.Message}");
            }
        }
    }

    /// <summary>The recipe with its adapters above the layers that a probe reads, unless they name their own.</summary>
    /// <exception cref="UserError">It has no adapter, or the model has no such layers.</exception>
    public static Recipe AboveProbe(Recipe recipe)
    {
        var count = RunPlanner.ConfigOf(recipe).NumHiddenLayers;
        var first = Feature.All(count).Max(feature => feature.Layer);
        if (first == count || recipe.Stages.All(stage => stage.Adapter is null))
            throw new UserError("--top-layers needs an adapter and a model of several layers: leave it out");
        int[] top = [.. Enumerable.Range(first, count - first)];
        return recipe.WithEach(stage =>
            stage.Adapter is { Layers: [] } adapter ? stage with { Adapter = adapter with { Layers = top } } : stage);
    }

    /// <summary>How much higher a learning rate must be for fewer layers to move a model as far as all would.</summary>
    public static double RateFactor(AdapterRecipe? adapter, int layers)
    {
        // 8 of 30 layers took three times the rate. Higher factors were not tried.
        const double Exponent = 0.83, Highest = 3;
        return adapter?.Layers.Distinct().Count() is > 0 and var adapted
            ? Math.Min(Highest, Math.Pow((double)layers / adapted, Exponent)) : 1;
    }
}
