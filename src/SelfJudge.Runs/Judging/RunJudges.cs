using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Judging;

/// <summary>Looks at the judges of a run before anything is trained.</summary>
internal static class RunJudges
{
    /// <param name="stages">Those that are still to be run.</param>
    /// <exception cref="RecipeException">A judge is unknown, or cannot give what its stage needs.</exception>
    /// <exception cref="ChatEndpointException">An endpoint does not judge.</exception>
    public static async Task Check(Recipe recipe, IReadOnlyList<StageRecipe> stages, TrainingData data, IReadOnlyList<JudgeKind> kinds)
    {
        TaughtForms.Check(recipe);
        foreach (var stage in stages)
            if (recipe.JudgeOf(stage) is { Kind: not null } judge
                && JudgeNeeds.FindProblem(stage, judge, JudgeKind.Of(judge, kinds).Abilities) is var (key, what))
                throw new RecipeException($"stages.{stage.Name}.{key}: {what}");
        var prompt = data.PromptCount == 0 ? data.HeldOutPrompts.ElementAtOrDefault(0) ?? [] : data.Prompt(0);
        foreach (var judge in stages.Select(recipe.JudgeOf).Prepend(recipe.EvaluationJudge()).Where(j => j.Kind is not null).Distinct())
            await JudgeKind.Of(judge, kinds).Check(judge, prompt);
        var registered = kinds.OfType<GraderKind>().SingleOrDefault() ?? new GraderKind([]);
        foreach (var name in recipe.TrainingGraders())
            _ = registered.Find(name);
        foreach (var stage in stages.Where(stage => LabelChoice.IsTried(recipe, stage)))
            await registered.Check(recipe.TeacherOf(stage)!.Judge, prompt);
    }
}
