using System.Text.RegularExpressions;
using SelfJudge.Client.Recipes;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Align;

/// <summary>Which shipped recipe <c>align</c> starts from, and which of its stages it runs.</summary>
internal static partial class AlignRecipes
{
    /// <summary>With fewer pairs, nothing could stop a control in time or tell a judge from chance.</summary>
    public const int FewestForControl = 40;

    /// <summary>With fewer pairs, a judge taught by JSFT has stayed behind the probe.</summary>
    public const int FewestForJsft = 2000;

    private const string Taught = "align";

    /// <summary>The recipe's name, and the settings that come before the user's.</summary>
    /// <param name="isGraded">Whether a grader judges every sample.</param>
    public static (string Name, string[] Settings) Choose(bool hasPairs, bool isGraded, IReadOnlyList<string> settings)
    {
        var released = hasPairs ? Taught : "graded";
        // A stage's number would mean another stage without JSFT.
        if (settings.Any(setting => OfTaughtJudge().IsMatch(setting) || hasPairs && NumberedStage().IsMatch(setting)))
            return (released, []);
        return isGraded ? (released, ["revision=4"]) : (hasPairs ? "align-probe" : "probe", []);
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
        var stage = RecipeFile.Load(ShippedRecipes.PathOf(Taught)).Stages[0];
        return stage with { Epochs = 0, Steps = (pairs + stage.JudgePairs - 1) / stage.JudgePairs };
    }

    /// <summary>The recipe with a first stage whose adapter the others continue.</summary>
    public static Recipe After(StageRecipe first, Recipe recipe) =>
        recipe with { Stages = [first, .. recipe.Stages.Select(stage => stage with { From = first.Name, Adapter = null })] };

    // Settings that only make sense for a model that is taught to judge, as in revision 3.
    [GeneratedRegex("""
        ^\s*( revision\s*=\s*[123]\b | judge\.form\s*=(?!\s*probe) | (judge|judge\.templates|stages)\s*= | stages\.JSFT\b
            | (evaluation|control)[\w.]*\s*=.*\bJSFT\b | evaluation\.judge\s*=\W*(DPO|Self-Judge|Graded)\W*$
            | stages\.[^.=]+\.(judge|judge_templates|from|teacher\.(alone|ask|replay|judge_weight))\s*= )
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OfTaughtJudge();

    [GeneratedRegex(@"^\s*stages[.\[]\d")]
    private static partial Regex NumberedStage();
}
