using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Continuing;

/// <summary>Chooses the prompts of a line's yardstick.</summary>
internal static class YardstickPrompts
{
    // One answer to each is a twentieth of the samples of a batch of 200.
    private const int MostPrompts = 40;

    /// <summary>What a run hands on; null if it has nothing.</summary>
    public static Yardstick? After(RunFolder run, Recipe recipe)
    {
        if (Yardstick.Find(run) is { } stored)
            return stored.HandedOn(HandedOverModel.StageOf(run, recipe) != recipe.Stages[^1]);
        if (WorldGateway.HeldOutPrompts(recipe) is { } ofWorld)
            return Of(recipe, ofWorld) with { HasOracle = true };
        // Version 0.4.0 stored none, but the data of the line's first run may still be there.
        if (Lineage.Find(run) is { Earlier: [var first, ..] })
            return KnownRuns.WithRecipes([new RunFolder(RunOrigin.Locate(run, first.Folder))])
                .Where(found => found.Recipe.Continues is null).Select(found => OfData(found.Folder, found.Recipe))
                .FirstOrDefault();
        return OfData(run, recipe);
    }

    /// <summary>A task's held-out examples, with the stored answers that were drawn in the same way.</summary>
    public static Yardstick OfTask(RunFolder run, Recipe recipe, TrainingData data)
    {
        var greedy = recipe.Answering with { Temperature = 0 };
        var stored = Yardstick.Find(run) is { } found && found.Sampling == greedy ? found.Rows : [];
        var byPrompt = stored.ToLookup(row => PromptHistory.KeyOf(row.Prompt));
        var rows = from prompt in data.HeldOutPrompts
                   let known = byPrompt[PromptHistory.KeyOf(prompt)].FirstOrDefault()
                   select new YardstickRow(prompt, prompt[^1].Row, 0, known?.Before, known?.After);
        return new(greedy, recipe.Continues is { Yardstick: false } ? [] : [.. rows]);
    }

    /// <summary>Begins a yardstick if the run has none, and drops the prompts that the line has learned.</summary>
    public static void Record(RunFolder run, Recipe recipe, TrainingData data, PromptHistory own)
    {
        var yardstick = Yardstick.Find(run) is { Rows.Count: > 0 } known ? known : Of(recipe, data.HeldOutPrompts);
        var learned = own.With(RunHistory.Find(run)?.Prompts ?? new()).Uses;
        yardstick.Rows.RemoveAll(row => learned.ContainsKey(PromptHistory.KeyOf(row.Prompt)));
        yardstick.Write(run);
    }

    private static Yardstick? OfData(RunFolder run, Recipe recipe) =>
        recipe.Task is null && File.Exists(run.Data) && DataRecord.IsUnchanged(run)
            ? Of(recipe, DataCatalog.Load(DataRecord.AsBegun(run, recipe), run).HeldOutPrompts) : null;

    // The file cannot hold tools, and without them a prompt would be another.
    private static Yardstick Of(Recipe recipe, IEnumerable<IReadOnlyList<Turn>> prompts) =>
        Yardstick.Of(recipe.UsualSampling,
            prompts.Where(turns => turns.All(turn => turn is { ToolJson: null, VariablesJson: null }))
                .Take(MostPrompts));
}
