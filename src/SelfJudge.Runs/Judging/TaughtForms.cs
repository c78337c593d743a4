using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Judging;

/// <summary>Makes a model judge in the form it was trained for, pairwise or pointwise. In the other its verdicts are noise.</summary>
public static class TaughtForms
{
    /// <summary>Returns the recipe with its model's pointwise templates, if the model has any and the recipe names no form.</summary>
    /// <exception cref="CheckpointException">The model's card is damaged.</exception>
    public static Recipe Adopt(Recipe recipe)
    {
        if (recipe.Judge.Form is not null || recipe.Model.Path is not { } model || JudgeCard.Read(model) is not { } taught
            || FormOf(recipe.Judge.Templates).GivesScores())
            return recipe;
        return (recipe with { Judge = recipe.Judge with { Form = JudgeForm.Pointwise, Templates = taught } }).Completed();
    }

    /// <exception cref="RecipeException">Templates do not fit each other or the form, or a stage would ask its judge wrongly.</exception>
    public static void Check(Recipe recipe)
    {
        foreach (var together in recipe.Stages.Select(recipe.TemplatesOf).Prepend(recipe.Judge.Templates))
            if (PointwiseTemplates.FindProblem(together, recipe.Judge.Form) is { } problem)
                throw new RecipeException($"judge.templates: {problem}");
        if (recipe.Stages.FirstOrDefault(s => s.Teacher is not null && !recipe.FormOf(s).GivesScores()) is { } pairwise)
            throw new RecipeException($"stage {pairwise.Name}: a teacher teaches a judge that grades: set judge.form=pointwise");
        foreach (var stage in recipe.Stages.Where(s => s.Kl is not null && OnlyCompares(recipe, s)))
            if (JudgeNeeds.FindProblem(stage, recipe.JudgeOf(stage), JudgeAbilities.All & ~JudgeAbilities.Scores)
                is var (key, what))
                throw new RecipeException($"stages.{stage.Name}.{key}: {what}");
        // A recipe that names the form or a stage's templates keeps them.
        foreach (var stage in recipe.Stages.Where(s => s.Spec.IsRollout && s.JudgeTemplates is null && recipe.Judge.Form is null))
            if (Of(recipe, recipe.JudgeOf(stage)) is { } taught && FormOf(taught) != recipe.FormOf(stage))
                throw new RecipeException($"stage {stage.Name}: its judge, {recipe.JudgeOf(stage).Called}, was taught in another form "
                    + $"than the stage asks in: set stages.{stage.Name}.judge_templates=[{string.Join(", ", taught)}]");
    }

    /// <summary>The templates with which a run's result judges: the run's, unless its stage has those of the other form.</summary>
    /// <param name="stage">Null if the result is the model that the run started from.</param>
    /// <param name="folder">The result's folder.</param>
    public static IReadOnlyList<string> OfResult(Recipe recipe, StageRecipe? stage, string folder)
    {
        if (JudgeCard.Read(folder) is { } pointwise)
            return pointwise;
        var named = stage?.JudgeTemplates is { } own && FormOf(own) != FormOf(recipe.Judge.Templates) ? own : recipe.Judge.Templates;
        return stage is null ? Pairwise(named) : named;
    }

    /// <summary>The templates with which the evaluation asks its judge: the run's, unless that model was taught the other form.</summary>
    internal static IReadOnlyList<string> OfEvaluation(Recipe recipe, JudgeRef judge)
    {
        var named = recipe.Judge.Templates;
        if (Of(recipe, judge) is { } taught)
            return FormOf(taught) == FormOf(named) && judge is not JudgeRef.Folder ? named : taught;
        return judge is JudgeRef.Folder ? Pairwise(named) : named;
    }

    /// <summary>Whether a stage's judge is a model that compares pairs, and so gives no scores.</summary>
    internal static bool OnlyCompares(Recipe recipe, StageRecipe stage) => !recipe.FormOf(stage).GivesScores()
        && recipe.JudgeOf(stage) is { Kind: null } judge && !IsRewardModel(recipe, judge);

    private static bool IsRewardModel(Recipe recipe, JudgeRef judge) => judge switch
    {
        JudgeRef.Stage { Of: var name } => !recipe.StageNamed(name).Spec.IsPolicy,
        JudgeRef.Folder { Path: var folder } => !AdapterFolder.IsAdapter(folder) && ModelFolder.ReadConfig(folder).ScalarHead,
        _ => false,
    };

    // A chat model can compare two answers without having been taught.
    private static List<string> Pairwise(IReadOnlyList<string> named)
    {
        List<string> pairwise = [.. named.Select(name => PointwiseTemplates.InForm(name, JudgeForm.Pairwise))];
        return pairwise.TrueForAll(name => !FormOf([name]).GivesScores()) ? pairwise
            : [JudgeTemplate.UltraFeedback.Name];
    }

    // Null where it is not known.
    private static IReadOnlyList<string>? Of(Recipe recipe, JudgeRef judge) => judge switch
    {
        JudgeRef.Stage { Of: var name } when recipe.StageNamed(name) is { Spec.IsPolicy: true } stage =>
            recipe.TemplatesOf(stage),
        JudgeRef.Folder { Path: var folder } => JudgeCard.Read(folder),
        JudgeRef.Start when recipe.Model.Path is { } folder => JudgeCard.Read(folder),
        _ => null,
    };

    private static JudgeForm FormOf(IReadOnlyList<string> templates) => JudgeTemplate.ByName(templates[0]).Form;
}
