using System.CommandLine;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.SharedOptions;

internal static class CommonOptions
{
    public static Option<ulong> Seed(string meaning) =>
        Options.Number("--seed", Options.SettingOf<Recipe>(nameof(Recipe.Seed)), 1UL, meaning);

    public static Option<int> Seeds(string meaning, int byDefault) =>
        Options.Number("--seeds", new SettingAttribute(meaning) { AtLeast = 1, AtMost = 1000 }, byDefault);

    public static Option<int> Samples(string meaning, int byDefault) =>
        Options.Number("--samples", Options.SettingOf<StageRecipe>(nameof(StageRecipe.Samples)), byDefault, meaning);

    public static Option<string?> Out() => new("--out") { Description = "The run's folder. The default is a new folder under runs/." };

    public static Option<bool> Short() =>
        new("--short") { Description = "Write only the input's columns and the answer, with a hash of the settings in 'job'." };

    public static Option<string[]> Settings() =>
        new("--set")
        {
            Description =
            "Set a recipe key, as in stages.Self-Judge.steps=20. Name a stage by its name or its index."
        };

    public static Option<ColumnPaths?> Columns() =>
        new("--columns")
        {
            Description =
            "The columns of an unknown data layout, as in prompt=question,chosen=answers.0.text,rejected=answers.1.text. The names "
            + "rejected and system are optional, and prompts alone need only prompt=question.",
            CustomParser = result =>
            {
                try
                {
                    return ColumnPaths.Parse(result.Tokens[0].Value);
                }
                catch (FormatException e)
                {
                    result.AddError($"--columns {result.Tokens[0].Value}: {e.Message}");
                    return null;
                }
            },
        };

    /// <summary>The settings of a recipe, and what <see cref="Columns"/> makes one.</summary>
    public static RecipeOverrides SettingsWith(string[]? settings, ColumnPaths? columns) =>
        [.. RecipeOverrides.IfGiven("data.columns", columns), .. settings ?? []];

    public static Argument<string> Run() => new("run") { Description = "A run's folder, or its id under runs/." };

    public static Option<string?> JudgeTemplate() => new("--judge-template")
    {
        Description = "The name or .yaml file of a judge template. The default is the one that the model was taught, or else "
            + "hh-helpful."
    };

    public static Option<string?> Template() =>
        new("--template")
        {
            Description =
            "The name or file of a dialogue template. The default is the model's chat_template."
        };
}
