using System.Text;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Reproduction;

/// <summary>The score of a setting over seeds and validation prompts.</summary>
/// <param name="IsRecipes">Whether the recipe has this setting.</param>
public sealed record TriedSetting(SettingGrid Grid, GridSetting Setting, bool IsRecipes, Estimate Score, bool IsBest);

/// <summary>Tries the methods' settings on validation prompts, which are neither trained on nor in any table.</summary>
/// <param name="root">Holds <c>settings.md</c>.</param>
/// <param name="prompts">Validation prompts that policies answer; 0 for all.</param>
public sealed class SettingSearch(string root, StageRuns stages, IReadOnlyList<SettingGrid> grids, int seeds, int prompts)
{
    public int Count => Candidates().Count();

    /// <summary>The runs that all settings need, one seed after another.</summary>
    public IReadOnlyList<StageRun> Plan() =>
        [.. Candidates().SelectMany(c => c.Runs).SelectMany(r => r).DistinctBy(r => stages.FolderOf(r).Path).OrderBy(r => r.Recipe.Seed)];

    /// <summary>Writes and returns the score of every setting. Call it once all planned runs are finished.</summary>
    public IReadOnlyList<TriedSetting> Write()
    {
        var tried = Candidates().Select(c => new TriedSetting(c.Grid, c.Setting, c.Grid.Has(stages.RecipeOf(c.Grid.Recipe), c.Setting),
            Estimate.OfCrossed([.. c.Runs.Select(r => Values(stages.Measured(r[^1]), c.Grid.Metric))]), false)).ToList();
        tried = [.. tried.Select(t => t with { IsBest = t == tried.Where(o => o.Grid == t.Grid).MaxBy(o => o.Score.Mean) })];
        var text = new StringBuilder();
        text.AppendLine($"Means over {seeds} {(seeds == 1 ? "seed" : "seeds")} on the validation prompts. Bold is the best of a recipe; a "
            + $"star marks what the recipe has.").AppendLine();
        text.AppendLine("| recipe | stage | learning rate | beta | prior | gold score, % | judge accuracy, % |")
            .AppendLine("|---|---|---|---|---|---|---|");
        foreach (var (grid, setting, isRecipes, score, isBest) in tried)
        {
            var mean = isBest ? $"**{score.Mean * 100:0.00}**" : $"{score.Mean * 100:0.00}";
            text.AppendLine($"| {grid.Recipe} | {grid.Stages[^1]} | {setting.LearningRate:0.0e-0}{(isRecipes ? " *" : "")} "
                + $"| {setting.Beta} | {setting.PriorWeight} | {(grid.Metric == GridMetric.Gold ? $"{mean} | " : $" | {mean}")} |");
        }
        AtomicFolder.WriteFile(Path.Combine(root, "settings.md"), text.ToString());
        return tried;
    }

    private IEnumerable<(SettingGrid Grid, GridSetting Setting, IEnumerable<IReadOnlyList<StageRun>> Runs)> Candidates() =>
        from grid in grids
        from s in grid.Of(stages.RecipeOf(grid.Recipe))
        select (grid, s.Setting, Enumerable.Range(1, seeds).Select(seed => RunsOf(s.Recipe, grid.Stages[^1], (ulong)seed)));

    private IReadOnlyList<StageRun> RunsOf(Recipe recipe, string stage, ulong seed) => [.. stages.Of(recipe, stage, seed).Select(r => r with
    {
        Recipe = r.Recipe with { Evaluation = !r.Recipe.Stages[0].Spec.IsPolicy ? null
            : new EvaluationRecipe { Split = HeldOutSplit.Validation, Prompts = prompts, Baseline = r.Stage } },
    })];

    private static IReadOnlyList<double> Values(MeasuredStage stage, GridMetric metric) =>
        metric == GridMetric.Gold ? stage.Answers[1].Gold : stage.Judged;
}
