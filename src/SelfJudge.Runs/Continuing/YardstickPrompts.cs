using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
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

    // Only a grader can hold a line on files to its best run, and with 40 prompts it would miss a large loss.
    private const int MostGradedPrompts = 200;

    /// <summary>What a run hands on; null if it has nothing.</summary>
    /// <param name="rules">Those of the next run.</param>
    public static Yardstick? After(RunFolder run, Recipe recipe, RevisionRules rules)
    {
        if (Yardstick.Find(run) is { } stored)
        {
            var hasFallenBack = HandedOverModel.StageOf(run, recipe) != recipe.Stages[^1];
            return (hasFallenBack ? stored : WithBest(stored, run, recipe)).HandedOn(hasFallenBack);
        }
        // A world's prompts are sorted by kind, so the first ones show only a part of what a model can do.
        var whole = recipe with { Evaluation = (recipe.Evaluation ?? new()) with { Prompts = 0 } };
        if (rules.GuardsLine && WorldGateway.HeldOutPrompts(whole) is { } all)
            return Yardstick.Of(recipe.UsualSampling, all) with { HasOracle = true };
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
        var stored = Yardstick.Find(run) ?? new(greedy, []);
        var byPrompt = stored.Rows.ToLookup(row => PromptHistory.KeyOf(row.Prompt));
        var rows = from prompt in data.HeldOutPrompts
                   let known = byPrompt[PromptHistory.KeyOf(prompt)].FirstOrDefault()
                   let same = stored.Sampling == greedy ? known : null
                   select new YardstickRow(prompt, prompt[^1].Row, 0, same?.Before, same?.After, known?.Best);
        return stored with { Sampling = greedy, Rows = recipe.Continues is { Yardstick: false } ? [] : [.. rows] };
    }

    /// <summary>Begins a yardstick if the run has none, and drops the prompts that the line has learned.</summary>
    public static void Record(RunFolder run, Recipe recipe, TrainingData data, PromptHistory own)
    {
        var isGraded = recipe.JudgeOf(recipe.Stages[^1]).Kind == GraderSum.Kind;
        var most = isGraded && RunOrigin.RulesOfLine(run, recipe).GuardsLine ? MostGradedPrompts : MostPrompts;
        var yardstick = Yardstick.Find(run) is { Rows.Count: > 0 } known ? known
            : Of(recipe, data.HeldOutPrompts, most);
        var learned = own.With(RunHistory.Find(run)?.Prompts ?? new()).Uses;
        yardstick.Rows.RemoveAll(row => learned.ContainsKey(PromptHistory.KeyOf(row.Prompt)));
        yardstick.Write(run);
    }

    // Keeps the best run's answers, unless this run is the best. One that was not measured is not.
    private static Yardstick WithBest(Yardstick stored, RunFolder run, Recipe recipe)
    {
        var isBehind = recipe is { Continues: not null, Rules.GuardsLine: true }
            && RunResult.Load(run.Result).Yardstick is null or { IsBehindBest: true };
        var rows = stored.Rows.ConvertAll(row => row with { Best = isBehind ? row.Best ?? row.Before : null });
        var best = rows.Exists(row => row.Best is not null) ? stored.Best ?? Lineage.Find(run)!.LastSound().Name : null;
        return stored with { Rows = rows, Best = best };
    }

    private static Yardstick? OfData(RunFolder run, Recipe recipe) =>
        recipe.Task is null && File.Exists(run.Data) && DataRecord.IsUnchanged(run)
            ? Of(recipe, DataCatalog.Load(DataRecord.AsBegun(run, recipe), run).HeldOutPrompts) : null;

    // The file cannot hold tools, and without them a prompt would be another.
    private static Yardstick Of(Recipe recipe, IEnumerable<IReadOnlyList<Turn>> prompts, int most = MostPrompts) =>
        Yardstick.Of(recipe.UsualSampling,
            prompts.Where(turns => turns.All(turn => turn is { ToolJson: null, VariablesJson: null }))
                .Take(most));
}
