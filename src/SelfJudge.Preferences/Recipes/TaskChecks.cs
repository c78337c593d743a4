using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Recipes;

/// <summary>The rules for a run that learns from examples.</summary>
internal static class TaskChecks
{
    public static IEnumerable<(bool Holds, string Key, string Otherwise)> Of(Recipe recipe)
    {
        const string NeedsTask = "goes with a task, which 'align' makes of examples";
        yield return (recipe.Task is not null || !recipe.ChecksFaithfulness, "judge.form", $"faithfulness {NeedsTask}");
        foreach (var (i, stage) in recipe.Stages.Index().Where(stage => stage.Item.Replay > 0))
        {
            yield return (recipe.Task is not null, $"stages[{i}].replay", NeedsTask);
            yield return (stage.Optimizer.Shards == 1, $"stages[{i}].replay", "leave out this or optimizer.shards");
        }
        if (recipe.Task is not { } task)
            yield break;
        yield return (recipe.Model.Path is not null && recipe.Data.WorldPairs == 0, "task", "needs a model and files");
        yield return (task.Fill is null || task.From.Count > 0, "task.from", "name the columns of the record");
        yield return (!task.From.Contains(task.Fill, TaskRecipe.Columns), "task.from",
            $"leave out {task.Fill}, which the model is to write");
        yield return (!task.Rewrite || recipe.Rules.ReadsCells, "task.rewrite", "needs revision 7");
        yield return (task.Unsupported == UnsupportedText.Learn || task.Fill is not null, "task.unsupported",
            "goes with task.fill");
        yield return (recipe.Evaluation is null, "evaluation", "a task is measured on task.held_out: leave this out");
        yield return (recipe.Judge.Form is null || recipe.ChecksFaithfulness, "judge.form",
            "a task is judged by faithfulness or by a grader");
    }
}
