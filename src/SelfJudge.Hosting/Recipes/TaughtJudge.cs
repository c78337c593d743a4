using SelfJudge.Answering;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting.Recipes;

/// <summary>The judge that a model's folder brings to a new run.</summary>
internal static class TaughtJudge
{
    /// <summary>The settings by which a model's probe goes on judging; none if it has learned no labels.</summary>
    /// <exception cref="UserError">The model that the probe reads is gone.</exception>
    public static RecipeOverrides Settings(string model, string toDrop = "--set judge.probe.from=null")
    {
        if (ProbeFile.Find(model) is not { Preference.Pairs: var pairs } probe)
            return [];
        if (!Directory.Exists(probe.ReaderPath))
            throw new UserError($"the probe of {model} reads {probe.ReaderPath}, which is gone: put that model back, "
                + $"or drop the probe with {toDrop}");
        Notes.Say($"the probe of {model} goes on judging, with its {pairs:N0} labelled pairs; "
            + $"{toDrop} drops it");
        return
        [
            new("judge.probe.from", model), new("judge.probe.reader", probe.ReaderPath),
            new("judge.probe.relevance", probe.RelevanceWeight), new("judge.probe.likelihood", probe.LikelihoodWeight),
        ];
    }

    /// <summary>The recipe with its model's probe, if it asks that model to judge and names no form.</summary>
    public static Recipe Adopt(Recipe recipe)
    {
        var asksModel = recipe.Stages.Any(stage => stage is { Spec.IsRollout: true, JudgeTemplates: null }
            && recipe.JudgeOf(stage) is JudgeRef.Start);
        if (!asksModel || recipe is not { Continues: null, Judge.Form: null, Model.Path: { } model }
            || recipe.Stages.Any(stage => stage.Spec.TeachesJudging)
            || Settings(model, "--judge-form pairwise") is not [_, ..] settings)
            return recipe;
        return RecipeFile.With(recipe, recipe.Name, [new("judge.form", JudgeForm.Probe), .. settings]);
    }

    public static void NoteIfDropped(Recipe recipe)
    {
        if (recipe is not { Continues: null, Judge.Probe.From: null, Model.Path: { } model })
            return;
        if (ProbeFile.Find(model)?.Preference is { Pairs: var pairs })
            RunRecipe.Warn($"this run does not keep the model's probe, which has learned {pairs:N0} pairs. To keep it, "
                + "continue its run: align --model RUN");
        else if (recipe.ProbeReader is not null && JudgeCard.Read(model) is not null)
            Notes.Say("note: a new probe judges this run. If the model was taught to judge, --judge-form pointwise asks it");
    }
}
