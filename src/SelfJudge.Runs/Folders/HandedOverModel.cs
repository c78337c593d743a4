using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Folders;

/// <summary>
/// Finds a run's resulting model: that of its last stage or, if it may fall back on another, the one that it chose.
/// </summary>
public static class HandedOverModel
{
    /// <summary>The stage that trained the model; null if the result is the model that the run started from.</summary>
    /// <exception cref="InvalidDataException">The run has not chosen yet, or its result is damaged.</exception>
    public static StageRecipe? StageOf(RunFolder run, Recipe recipe)
    {
        if (recipe is { Control: null, CanBeRejected: false })
            return recipe.Stages[^1];
        var chosen = !File.Exists(run.Result) ? null
            : RunResult.Load(run.Result).Handover?.Model ?? (recipe.CanBeRejected ? recipe.Stages[^1].Name : null);
        if (chosen is null)
            throw new InvalidDataException($"run {run.Name} has no model yet, because it chooses one at its end: {WayOn(run)}");
        return recipe.AllStages.FirstOrDefault(s => s.Name == chosen);
    }

    /// <summary>The model's folder, which may not exist yet.</summary>
    /// <exception cref="InvalidDataException">As <see cref="StageOf"/>, or the run handed over random weights.</exception>
    public static string FolderOf(RunFolder run, Recipe recipe) => StageOf(run, recipe) is { } stage ? run.OutputOf(recipe, stage)
        : recipe.Model.Path ?? throw new InvalidDataException($"run {run.Name} left no model that is better than its random weights");

    /// <summary>How to get a model of an unfinished run.</summary>
    internal static string WayOn(RunFolder run)
    {
        var hasStages = Directory.Exists(run.Stages) && Directory.EnumerateDirectories(run.Stages).Any();
        return $"continue it with 'resume {run.Path}'{(hasStages ? $", or name one of {run.Stages}" : "")}";
    }

    /// <summary>Copies the chosen stage's model to <c>adapter/</c> or <c>final/</c>, where other programs look for it.</summary>
    internal static void Write(RunFolder run, Recipe recipe, string model)
    {
        string adapter = Path.Combine(run.Path, "adapter"), whole = Path.Combine(run.Path, "final");
        var last = recipe.Stages[^1];
        if (run.OutputOf(recipe, last) != run.InStages(last))
        {
            if (model == last.Name)
                return;
            Directory.Move(run.OutputOf(recipe, last), run.InStages(last));
        }
        AtomicFolder.Delete(adapter);
        AtomicFolder.Delete(whole);
        if (recipe.AllStages.FirstOrDefault(s => s.Name == model) is not { } stage)
            return;
        ModelContents.Copy(run.OutputOf(recipe, stage), recipe.AdapterOf(stage) is null ? whole : adapter);
    }
}
