using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Train;

/// <summary>The one screen with which a run ends: evidence, result, what to mend, and the next command.</summary>
internal static class RunEnding
{
    // Of 24 rows, two are left for the label page's address and the shell's prompt.
    private const int Width = 80, Height = 22;

    public static void Print(RunResult result, RunFolder folder) => Console.Out.WriteWrapped(Of(result, folder));

    public static string Of(RunResult result, RunFolder folder)
    {
        var headline = Headline.Of(result);
        var relative = Path.GetRelativePath(".", folder.Path);
        var run = relative[0] is '.' or '-' ? folder.Path : relative;
        var recipe = RecipeFile.ParseOfRun(result.Recipe, "recipe");
        if (result.Task is not null)
            return TaskEnding.Of(result, recipe, run);
        var canChat = recipe.Stages[^1].Spec.Name != "rm";
        string?[] lines =
        [
            "",
            recipe.Batch is not { } batch ? null : $"{folder.Name} answered {Amounts.Count(batch.Prompts, "prompt")} of "
                + $"{batch.Name}, and trained on {result.Triplets.Trained:N0} of their triplets.",
            headline.Outcome,
            headline.IsJudgeDoubtful ? $"warning: {headline.Judge}" : headline.Judge ?? TaughtJudge(result),
            RunHealth.Advice(result) is { } advice ? $"warning: {advice}" : null,
            headline.Remedy,
            "",
            canChat ? $"next: {PastedCommand.Of("chat", "--model", run)}" : null,
            $"all figures: {PastedCommand.Of("show", run)}",
            $"total {result.TotalSeconds:0} s; everything is in {folder.Path}",
            $"report: {folder.Report}",
        ];
        var words = string.Join('\n', lines.OfType<string>());
        return string.Join('\n', Evidence(result, Height - RowsOf(words)).Append(words));
    }

    private static int RowsOf(string text) => WordWrap.Of(text, Width).Split('\n').Sum(line => 1 + (line.Length - 1) / Width);

    private static string? TaughtJudge(RunResult result) =>
        result.Judges.MaxBy(judge => judge.Accuracy) is not { AccuracyCi95: [var low, var high] } best ? null
            : $"judge {best.Stage}: accuracy {best.Accuracy:0.000} on held-out pairs, 95 %: {low:0.000}–{high:0.000} "
                + $"on {best.Pairs} pairs{AccuracyText.Baselines(best.LengthBaseline)}";

    // If rows are short, tournaments go first, and then the earliest stages.
    private static IEnumerable<string> Evidence(RunResult result, int rows)
    {
        if (result.Policies.Count == 0)
            return [];
        var basis = $"\n{ResultView.Basis(result)}";
        var room = rows - RowsOf(basis) - 1;
        var shown = result.Policies.Where(policy => result.Policies.Count <= room || result.Stages.Any(s => s.Name == policy.Name))
            .TakeLast(room).ToList();
        if (shown.Count == 0)
            return [];
        var width = shown.Max(policy => Math.Max(policy.Name.Length, "policy".Length));
        return [basis, Row("policy", "win rate", "95 %", "words"), .. shown.Select(RowOf)];

        string RowOf(PolicyResult policy) => Row(policy.Name, $"{policy.WinRate * 100:0.0} %",
            $"{policy.WinRateCi95[0] * 100:0.0}–{policy.WinRateCi95[1] * 100:0.0}", $"{policy.MeanLength:0.0}");

        string Row(string name, string rate, string interval, string length) =>
            $"  {name.PadRight(width)} {rate,9} {interval,12} {length,7}";
    }
}
