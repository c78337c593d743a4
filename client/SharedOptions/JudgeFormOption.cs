using System.CommandLine;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.SharedOptions;

/// <summary><c>--judge-form</c>, of commands that train.</summary>
/// <param name="hasProbe">False for commands that teach a model to judge.</param>
internal sealed class JudgeFormOption(bool hasProbe = false)
{
    public Option<string?> Option { get; } = Options.Choice("--judge-form",
        "How the model judges: pairwise compares two answers, as in the paper; pointwise grades each by itself"
        + $"{(hasProbe ? "; probe scores each from its hidden states" : "")}. It replaces the recipe's judge.form.",
        [.. Enum.GetValues<JudgeForm>().Where(form => form.HasTemplate() || hasProbe && form == JudgeForm.Probe)
            .Select(JudgeForms.Name)], null);

    /// <summary>The recipe setting that it stands for, if it is given.</summary>
    public RecipeOverrides Settings(ParseResult parse) => RecipeOverrides.IfGiven("judge.form", parse.GetValue(Option));
}
