using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Models;

/// <summary>The models of a run on a host: the one it starts from, and one per stage.</summary>
public static class RunModels
{
    // No stage has an empty name, so the run's own ids cannot collide with a stage's.
    public static string IdOf(string runId, string? stage) => stage is null ? $"{runId}//start" : $"{runId}/{stage}";

    /// <summary>
    /// The models that a host loads, in order, to get a stage's model: an adapter's base comes first. If <paramref name="stageName"/> is
    /// null, this is the model that the run starts from.
    /// </summary>
    public static IReadOnlyList<ModelReference> Chain(string runId, Recipe recipe, RunFolder folder, string? stageName)
    {
        var id = IdOf(runId, stageName);
        ModelReference Model(string? path, string? on = null) => new(id, path, path is null ? ToSettings(recipe) : null, on,
            recipe.Model.DialogueTemplate, recipe.Model.MaxLength, recipe.Model.MaxActiveSequences, Began(folder))
        { Thinking = recipe.Model.Thinking, Revision = recipe.Revision };
        if (stageName is null)
            return [Model(recipe.Model.Path)];
        var stage = recipe.StageNamed(stageName);
        var output = folder.OutputOf(recipe, stage);
        return AdapterFolder.IsAdapter(output)
            ? [.. Chain(runId, recipe, folder, recipe.BaseOf(stage)), Model(output, IdOf(runId, recipe.BaseOf(stage)))]
            : [Model(output)];
    }

    /// <summary>
    /// The time at which a run began; null if it has not begun. Dialogue templates receive it as the current time, so a run that is resumed
    /// on another day has the same prompts.
    /// </summary>
    public static DateTimeOffset? Began(RunFolder folder) => File.Exists(folder.Marker) ? File.GetLastWriteTime(folder.Marker) : null;

    /// <summary>Loads a finished stage's model and returns its id. For an adapter it loads the base model first.</summary>
    /// <exception cref="CheckpointException">A model has changed since the stage wrote it.</exception>
    public static async Task<string> EnsureLoaded(IModelHost host, string runId, Recipe recipe, RunFolder folder, string? stageName)
    {
        var id = IdOf(runId, stageName);
        if (!host.Status.Models.Contains(id))
            await Load(host, Chain(runId, recipe, folder, stageName), recipe);
        return id;
    }

    /// <summary>Loads models in order. Each may use an earlier one as its base.</summary>
    /// <exception cref="CheckpointException">A model has changed since its stage wrote it.</exception>
    public static async Task Load(IModelHost host, IReadOnlyList<ModelReference> models, Recipe recipe)
    {
        foreach (var model in models.Where(m => !host.Status.Models.Contains(m.Id)))
        {
            CheckSeal(model, recipe);
            await host.LoadAsync(model.Id, model.ToSource(), CancellationToken.None);
        }
    }

    /// <summary>Checks a model that a stage wrote. The model that a run starts from is not checked, because its user may edit it.</summary>
    /// <exception cref="CheckpointException">The model has changed since the stage wrote it.</exception>
    internal static void CheckSeal(ModelReference model, Recipe recipe)
    {
        if (model.Folder is { } own && own != recipe.Model.Path && FolderSeal.HashOf(own) is not null)
            FolderSeal.Check(own);
    }

    /// <summary>Frees every model of a run.</summary>
    public static async Task UnloadAll(IModelHost host, string runId)
    {
        foreach (var model in host.Status.Models.Where(m => m.StartsWith(runId + "/", StringComparison.Ordinal)))
            await host.UnloadAsync(model);
    }

    private static InitialModelSettings ToSettings(Recipe recipe) => new()
    {
        HiddenSize = recipe.Model.Init.HiddenSize,
        IntermediateSize = recipe.Model.Init.IntermediateSize,
        Layers = recipe.Model.Init.Layers,
        Heads = recipe.Model.Init.Heads,
        KeyValueHeads = recipe.Model.Init.KeyValueHeads,
        MaxPositions = recipe.Model.Init.MaxPositions,
        InitializerRange = recipe.Model.Init.InitializerRange,
        Seed = Seeds.Derive(recipe.Seed, "weights"),
        World = recipe.Data.World,
    };
}
