using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Which shipped recipe <c>align</c> starts from, and which of its stages it runs.</summary>
internal static class AlignRecipes
{
    /// <summary>With fewer pairs, nothing could stop a control in time or tell a judge from chance.</summary>
    public const int FewestForControl = 40;

    /// <summary>With fewer pairs, a judge taught by JSFT has stayed behind the probe.</summary>
    public const int FewestForJsft = 2000;

    private const string Taught = "align";

    // Keys that only make sense for a model that is taught to judge.
    private static readonly string[] OfTaughtJudge =
    [
        "judge", "judge.templates", "stages", "stages.*.judge", "stages.*.judge_templates", "stages.*.from",
        "stages.*.teacher.alone", "stages.*.teacher.ask", "stages.*.teacher.replay", "stages.*.teacher.judge_weight",
    ];

    /// <summary>The recipe's name, the settings that come before the user's, and the key that decided.</summary>
    /// <param name="isGraded">Whether a grader judges every sample.</param>
    public static (string Name, RecipeOverrides Settings, string? DecidedBy) Choose(bool hasPairs, bool isGraded,
        RecipeOverrides settings)
    {
        var released = hasPairs ? Taught : "graded";
        if (settings.Find(s => NeedsTaughtJudge(s, hasPairs)) is { } deciding)
            return (released, [], deciding.Path);
        return (isGraded ? released : hasPairs ? "align-probe" : "probe", [new("revision", Revisions.Fifth)], null);
    }

    public static Recipe WithoutControl(Recipe recipe) => recipe with
    {
        Control = null,
        Stages = [recipe.Stages[^1]],
        Evaluation = recipe.Evaluation! with { Baseline = EvaluationRecipe.Start },
    };

    /// <summary>One epoch of JSFT.</summary>
    public static StageRecipe Jsft(int pairs)
    {
        var stage = ShippedRecipes.Read(ShippedRecipes.PathOf(Taught)).Stages[0];
        return stage with { Epochs = 0, Steps = (pairs + stage.JudgePairs - 1) / stage.JudgePairs };
    }

    /// <summary>The recipe with a first stage whose adapter the others continue.</summary>
    public static Recipe After(StageRecipe first, Recipe recipe) =>
        recipe with { Stages = [first, .. recipe.Stages.Select(stage => stage with { From = first.Name, Adapter = null })] };

    private static bool NeedsTaughtJudge(RecipeOverride setting, bool hasPairs) => setting switch
    {
        { Path: "revision", Text: var text } =>
            int.TryParse(text, out var number) && !new RevisionRules(number).AlignsByProbe,
        { Path: "judge.form", Text: var form } => form != "probe",
        { Path: "evaluation.judge", Text: "DPO" or "Self-Judge" or "Graded" } or { Stage: "JSFT" } => true,
        { Keys: ["evaluation" or "control", ..] } => setting.Flattened().Any(part => part.Text == "JSFT"),
        // A stage's number would mean another stage without JSFT.
        _ => hasPairs && int.TryParse(setting.Stage, out _) || Array.Exists(OfTaughtJudge, setting.Is),
    };
}
