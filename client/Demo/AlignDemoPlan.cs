using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Client.Demo;

/// <summary>The sizes and recipes of <c>demo --model --align</c>.</summary>
/// <param name="Settings">Keys of its recipes' stages, as <c>stages.NAME.key=value</c>.</param>
internal sealed record AlignDemoPlan(ulong Seed, bool IsQuick, IReadOnlyList<string> Settings)
{
    public const string Jsft = "JSFT", Judge = "Judge", Control = "DPO", SelfJudging = "Self-Judge";
    public const string JudgeTemplate = "instructions-pointwise";
    public const int Samples = 4;

    private static readonly string[] First = [Jsft], Second = [Judge, Control, SelfJudging];

    public static string FirstRecipe => ShippedRecipes.PathOf("instructions/align-start");
    public static string SecondRecipe => ShippedRecipes.PathOf("instructions/align");

    /// <summary>The prompts whose samples the checks label.</summary>
    public int LabelledPrompts => IsQuick ? 8 : 500;

    /// <summary>The edited pairs that the second run gets beside the pairs of samples.</summary>
    public int EditedPairs => IsQuick ? 20 : 500;

    public int HeldOutPrompts => IsQuick ? 6 : 500;

    public SamplingOptions Sampling => new(Temperature: 0.8, TopP: 0.9, MaxNewTokens: IsQuick ? 48 : 160);

    public IReadOnlyList<string> FirstSettings => SettingsOf(First, Small(Jsft, "steps=4", "policy_examples=4", "judge_pairs=4"));

    public IReadOnlyList<string> SecondSettings => SettingsOf(Second, [.. Small(Judge, "epochs=0.25", "policy_examples=4", "judge_pairs=4"),
        .. Small(Control, "epochs=0.25", "prompts=4"), .. Small(SelfJudging, "steps=2", "prompts=2"), "evaluation.prompts=2"]);

    /// <summary>How many pairs the first run learns from.</summary>
    public int FirstPairs =>
        RecipeFile.Load(FirstRecipe, FirstSettings).Stages.Max(s => s.Steps * Math.Max(s.PolicyExamples, s.JudgePairs));

    /// <summary>How many prompts Self-Judge samples.</summary>
    public int UnlabelledPrompts =>
        RecipeFile.Load(SecondRecipe, SecondSettings).Stages.Where(s => s.Spec.IsRollout).Sum(s => s.Steps * s.Prompts);

    /// <summary>Looks at all settings before any work is done.</summary>
    /// <exception cref="UserError">One belongs to no stage.</exception>
    /// <exception cref="RecipeException">One is wrong.</exception>
    public void Check()
    {
        DemoPlan.CheckStages(Settings, [.. First, .. Second]);
        if (FirstPairs == 0 || UnlabelledPrompts == 0)
            throw new UserError($"--set: the demo makes as much data as {Jsft} and {SelfJudging} take, so give them steps, not epochs");
    }

    private static string[] Small(string stage, params string[] keys) => Array.ConvertAll(keys, key => $"stages.{stage}.{key}");

    private List<string> SettingsOf(string[] stages, string[] small)
    {
        string[] quick = [$"sampling.max_new_tokens={Sampling.MaxNewTokens}", .. small];
        return [$"seed={Seed}", .. IsQuick ? quick : [], .. Settings.Where(s => DemoPlan.IsOf(s, stages))];
    }
}
