using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Teaching;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Continuing;

/// <summary>All pairs that a run's probe has learned: those of earlier runs, its data's and its teacher's.</summary>
internal static class JudgeLabels
{
    /// <summary>Null if some of them are gone.</summary>
    public static List<PreferenceExample>? Find(RunFolder run, Recipe recipe) =>
        (ProbePairs.Find(run) ?? ReadAgain(run, recipe)) is { } pairs ? [.. pairs, .. new LabelBook(run).Pairs()] : null;

    // Earlier revisions do not keep them.
    private static IReadOnlyList<PreferenceExample>? ReadAgain(RunFolder run, Recipe recipe)
    {
        if (recipe.Continues is not null || recipe.Judge.Probe.From is not null)
            return null;
        if (!DataRecord.IsUnchanged(run))
        {
            var learned = ProbeFile.Find(run.Path)?.Preference?.Pairs ?? 0;
            return learned <= new LabelBook(run).Pairs().Count() ? [] : null;
        }
        recipe = DataRecord.AsBegun(run, recipe);
        var data = WorldGateway.Load(recipe.Data, recipe.Seed, HeldOutSplit.Test, recipe.Revision, withRows: false);
        var model = recipe.Model;
        var folder = model.Path ?? RunModels.Chain(run.Id, recipe, run, recipe.Stages[^1].Name)[0].Folder!;
        return ProbePairs.Of(recipe, data, () => ModelFolder.ReadEncoder(folder, model.DialogueTemplate, model.MaxLength)
            .With(model.Thinking, recipe.Revision));
    }
}
