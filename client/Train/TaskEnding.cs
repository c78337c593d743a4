using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Train;

/// <summary>The few lines with which a run from examples ends.</summary>
internal static class TaskEnding
{
    private const int Width = 80, LabelWidth = 12, LinesOfText = 3;

    public static string Of(RunResult result, Recipe recipe, string run)
    {
        var task = result.Task!;
        var headline = Headline.Of(result);
        var isUnchecked = TaskLogs.CardOf(new(run), recipe)?.LeavesFactsUnchecked() ?? recipe.LeavesFactsUnchecked;
        string[] warning = isUnchecked ? [Review.Unchecked] : [];
        var next = task.Filled > 0
                ? $"{Amounts.Count(task.Filled, "cell")} filled{(isUnchecked ? "" : $", {task.ToCheck} to check")}: "
                + $"{PastedCommand.Of("results", run, "--out", "filled.csv")}"
            : recipe is { ChecksFaithfulness: true, Stages: [{ Spec.IsRollout: false }] }
                ? $"self-play needs blank rows: {PastedCommand.Of("submit", "ROWS", "--model", run, "--learn", "NEW")}"
            : $"next: {PastedCommand.Of("submit", "ROWS", "--model", run, "--out", "answers.csv")}";
        return string.Join('\n', ["", .. Table(task), .. Sample(result), "",
            WordWrap.Of($"{headline.Outcome} {headline.Remedy}".TrimEnd(), Width), .. warning, next]);
    }

    public static IEnumerable<string> Table(TaskResult task) => TaskTable.Of(task)
        .Select(row => row[0].PadRight(Width / 2) + string.Concat(row.Skip(1).Select(cell => $" {cell,15}")));

    // The first row on which the models differ, whichever did better.
    private static IEnumerable<string> Sample(RunResult result) =>
        result.Examples.MaxBy(example => example.Answers.DistinctBy(a => a.Answer).Count()) is not { } row ? []
            : ["", .. Labelled("row", row.Prompt), .. row.Answers.SelectMany(a => Labelled(a.Policy, a.Answer))];

    private static IEnumerable<string> Labelled(string label, string text)
    {
        var lines = WordWrap.Of(text.ReplaceLineEndings(" "), Width - LabelWidth - 2).Split('\n');
        return lines.Take(LinesOfText).Select((line, i) => (i == 0 ? $"{label} " : "").PadRight(LabelWidth) + line
            + (i == LinesOfText - 1 && lines.Length > LinesOfText ? " …" : ""));
    }
}
