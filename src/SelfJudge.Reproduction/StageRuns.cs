using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;
using SelfJudge.World;

namespace SelfJudge.Reproduction;

/// <summary>Single-stage runs, each executed once and measured from the files in its folder.</summary>
/// <param name="root">Holds <c>seed-K/</c> with the runs' folders.</param>
/// <param name="quick">Whether to run only a fortieth of the steps.</param>
/// <param name="settings">Overrides applied to every recipe.</param>
/// <param name="world">The built-in world, which overrides that of the recipes.</param>
/// <param name="load">Reads a built-in recipe by its name, with settings on top.</param>
public sealed class StageRuns(string root, bool quick, IReadOnlyList<string> settings, WorldName world,
    Func<string, IReadOnlyList<string>, Recipe> load)
{
    private const int QuickShare = 40;

    private readonly Dictionary<string, Recipe> _recipes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MeasuredStage> _measured = new(StringComparer.Ordinal);

    public string Root => root;

    /// <summary>Describes how these runs differ from the recipes; empty if they do not.</summary>
    public string Departs => (world == WorldName.Meadow ? "" : $"In the built-in world {BuiltInWorld.Of(world)}; all settings were chosen "
        + $"on validation prompts of {BuiltInWorld.Meadow}. ")
        + (quick ? "--quick: a fortieth of the steps; these figures mean nothing. " : "")
        + string.Join(" ", settings.Select(s => $"--set {s}"));

    /// <summary>A recipe of the paper's methods by the name of its file.</summary>
    public Recipe RecipeOf(string name)
    {
        if (!_recipes.TryGetValue(name, out var recipe))
        {
            IReadOnlyList<string> all = [.. settings, $"data.world={BuiltInWorld.Of(world)}"];
            recipe = load(name, all);
            _recipes[name] = recipe = quick ? recipe with { Stages = [.. recipe.Stages.Select(Shortened)] } : recipe;
        }
        return recipe;
    }

    /// <summary>The runs that a stage needs for one seed, ending with the stage's own.</summary>
    public IReadOnlyList<StageRun> Of(Recipe recipe, string stage, ulong seed) =>
        StageRun.Of(recipe with { Seed = seed }, stage, SeedFolder(seed));

    public RunFolder FolderOf(StageRun run) => new(Path.Combine(SeedFolder(run.Recipe.Seed), run.Folder));

    public bool IsFinished(StageRun run) => File.Exists(FolderOf(run).Result);

    /// <summary>What a finished run measured.</summary>
    public MeasuredStage Measured(StageRun run)
    {
        var folder = FolderOf(run);
        if (_measured.TryGetValue(folder.Path, out var known))
            return known;
        var result = RunResult.Load(folder.Result);
        // A reward model answers nothing.
        var answers = (File.Exists(folder.Answers) ? AnswerRow.Read(folder.Answers) : []).GroupBy(r => r.Samples)
            .ToDictionary(g => g.Key, g =>
        {
            var rows = g.OrderBy(r => r.Prompt).ToList();
            return new MeasuredAnswers(
                [.. rows.Select(r => r.Gold ?? throw new InvalidDataException($"{folder.Answers}: prompt {r.Prompt} has no gold score"))],
                [.. rows.Select(r => (double)r.Answer.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length)],
                    [.. rows.Select(r => Repetition.Of(r.Answer))]);
        });
        var judged = folder.JudgedPairsOf(run.Recipe, run.Recipe.Stages[0]);
        return _measured[folder.Path] = new MeasuredStage(File.Exists(judged)
            ? [.. JudgedPairRow.Read(judged).OrderBy(r => r.Pair).Select(r => r.Correct)] : [], answers,
            StageBudget.Of(run.Recipe.Stages[0]), result.TotalSeconds,
            [.. MetricsLog.Read(folder.Metrics).Where(m => m.Values.ContainsKey(RolloutFigures.OracleAgreement)).OrderBy(m => m.StageStep)
                .Select(m => m.Values[RolloutFigures.OracleAgreement])]);
    }

    private string SeedFolder(ulong seed) => Path.Combine(root, $"seed-{seed}");

    private static StageRecipe Shortened(StageRecipe stage) => stage with
    {
        Steps = Math.Max(stage.Spec.FewestSteps(stage), stage.Steps / QuickShare),
        GrowSteps = Math.Min(stage.GrowSteps, 2),
        CheckpointEvery = Math.Max(1, stage.CheckpointEvery / QuickShare),
    };
}
