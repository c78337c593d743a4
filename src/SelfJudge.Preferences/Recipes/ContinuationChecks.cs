using SelfJudge.Preferences.Methods;

namespace SelfJudge.Preferences.Recipes;

/// <summary>The rules for a run that continues another, and for a learning batch.</summary>
internal static class ContinuationChecks
{
    public static IEnumerable<(bool Holds, string Key, string Otherwise)> Of(Recipe recipe)
    {
        yield return (recipe.Batch is null || recipe.Continues is not null, "batch",
            "goes with continues; 'submit --learn' writes both");
        if (recipe.Continues is not { } continues)
            yield break;
        var learnsExamples = recipe is { Task: not null, Stages: [{ Spec.OnlyImitates: true }] };
        yield return (recipe.Stages is [{ Spec.IsOnPolicy: true }] || learnsExamples, "stages",
            "a run that continues another has one stage, which learns from its own samples");
        HashSet<string> names = [];
        foreach (var (i, stage) in continues.Stages.Index())
        {
            var key = $"continues.stages[{i}]";
            yield return (stage.From is null || names.Contains(stage.From), $"{key}.from", "is not an earlier stage");
            yield return (FolderName.FindProblem(stage.Name) is null && names.Add(stage.Name), $"{key}.name",
                "needs a name that a folder can have, and that no other stage has");
            yield return (stage.JudgeTemplates is not [], $"{key}.judge_templates", "name at least one template");
        }
        yield return (names.Contains(continues.Policy), "continues.policy", "name one of continues.stages");
        var own = recipe.Stages[0];
        var policy = recipe.StageNamed(continues.Policy);
        yield return (own.From == policy.Name || own.From == policy.From, "stages[0].from",
            "a continued run keeps its reference: leave this key as it is");
        yield return (own.From == policy.Name || Text(own.Adapter) == Text(policy.Adapter), "stages[0].adapter",
            "a continued run keeps the shape of its weights: leave this key as it is");
        if (recipe.Batch is not { } batch)
            yield break;
        var hasWinners = own is { Spec.Feedback: SampleFeedback.Bracket, Teacher: null };
        yield return (hasWinners && recipe.Evaluation is null, "batch",
            "needs a self-judge stage without a teacher, and no evaluation");
        yield return (own.Prompts > 0 && own.Steps == 1 + (batch.Prompts - 1) / own.Prompts, "stages[0].steps",
            "must make one pass over the batch");
    }

    private static string? Text(AdapterRecipe? adapter) => adapter is null ? null : RecipeFile.RenderValue(adapter);
}
