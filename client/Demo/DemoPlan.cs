using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Client.Demo;

/// <summary>What decides the result of <c>demo --model</c>.</summary>
/// <param name="Model">The folder of the model that it starts from.</param>
/// <param name="IsQuick">A trial of every phase, too small to show anything.</param>
/// <param name="Settings">Keys of its recipes' stages, as <c>stages.NAME.key=value</c>.</param>
internal sealed record DemoPlan(string Model, ulong Seed, bool IsQuick, IReadOnlyList<string> Settings)
{
    public const string Jsft = "JSFT", Dpo = "DPO", Primer = "Primer", Judge = "Judge", SelfJudging = "Self-Judge";

    private static readonly string[] Stages = [Jsft, Dpo, Primer, Judge, SelfJudging];

    /// <summary>Whether it is the demo of <c>--align</c>, which has recipes and sizes of its own.</summary>
    public bool Aligns { get; init; }

    public int Drafts => IsQuick ? 16 : 520;
    public int SampledPrompts => IsQuick ? 16 : 320;
    public int HeldOutPrompts => IsQuick ? 6 : 150;
    public int UnseenPrompts => IsQuick ? 2 : 30;
    public int Entrants => IsQuick ? 2 : 8;
    public SamplingOptions Sampling => new(Temperature: 0.7, MaxNewTokens: IsQuick ? 80 : 192);

    public static string RecipeOf(string stage) => ShippedRecipes.PathOf($"instructions/{stage.ToLowerInvariant()}");

    /// <summary>What is put on top of a stage's recipe.</summary>
    public IEnumerable<string> SettingsOf(string stage)
    {
        string[] small = stage is Jsft ? ["steps=4", "policy_examples=4", "judge_pairs=1"]
            : stage is Primer ? ["steps=2", "judge_pairs=2"]
            : stage is Judge ? ["policy_examples=2", "judge_pairs=4"] : ["steps=2", "prompts=2"];
        string[] quick = ["judge.held_out_pairs=2", $"sampling.max_new_tokens={Sampling.MaxNewTokens}",
            .. small.Select(key => $"stages.{stage}.{key}")];
        return [$"seed={Seed}", .. IsQuick ? quick : [], .. Settings.Where(s => IsOf(s, stage))];
    }

    public StageRecipe StageOf(string stage) => RecipeFile.Load(RecipeOf(stage), SettingsOf(stage)).Stages[0];

    /// <summary>Looks at all settings before any work is done.</summary>
    /// <exception cref="UserError">One belongs to no stage.</exception>
    /// <exception cref="RecipeException">One is wrong.</exception>
    public void Check()
    {
        CheckStages(Settings, Stages);
        if (Stages.Select(StageOf).FirstOrDefault(s => s.Steps == 0 && s.Name != Judge) is { } open)
            throw new UserError($"--set: the demo makes as much data as a stage takes, so give {open.Name} steps in place of epochs");
    }

    /// <exception cref="UserError">A setting belongs to none of the stages.</exception>
    public static void CheckStages(IEnumerable<string> settings, string[] stages)
    {
        if (settings.FirstOrDefault(s => !IsOf(s, stages)) is { } stray)
            throw new UserError($"--set {stray}: write stages.NAME.key=value, where NAME is one of {string.Join(", ", stages)}");
    }

    public static bool IsOf(string setting, params string[] stages) =>
        RecipeOverride.Parse(setting).Keys is ["stages", var stage, _, ..] && stages.Contains(stage);
}
