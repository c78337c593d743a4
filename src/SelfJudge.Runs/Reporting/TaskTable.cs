using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Runs.Reporting;

/// <summary>The figures of a task's check, for the console and the pages.</summary>
internal static class TaskTable
{
    /// <summary>A header and the rows, each with a title and a cell for each model; empty without a check.</summary>
    public static IEnumerable<string[]> Of(TaskResult task)
    {
        if (task.Models.Count == 0)
            yield break;
        yield return Row($"on {Amounts.Count(task.HeldOut, "held-out example")}", model => model.Model);
        yield return task.Measure switch
        {
            "accuracy" => Row("exactly right, % (95 % interval)", model => Percent(model.Score)),
            "chrF" => Row("likeness to your texts (chrF, 0–100)", model => Percent(model.Score)),
            _ => Row("your grader's mean score", model => $"{model.Score.Mean:G3}"),
        };
        if (task.Models[0].Faultless is not null)
            yield return Row("passed by the run's own judge", model => $"{model.Faultless} of {task.HeldOut}");
        yield return Row("cut off, looping or copied", model => $"{model.Broken} of {task.HeldOut}");

        string[] Row(string title, Func<TaskScores, string> cell) => [title, .. task.Models.Select(cell)];
    }

    private static string Percent(Estimate score) =>
        $"{100 * score.Mean:0} ({100 * Math.Max(0, score.Low):0}–{100 * Math.Min(1, score.High):0})";
}
