using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Reporting;
using Spectre.Console;

namespace SelfJudge.Client.Train;

/// <summary>Prints all that a run came to, for <c>show</c>.</summary>
internal static class ResultView
{
    private const int ShownExamples = 3;

    private static readonly string[] Principles = ["helpful", "honest", "follows", "truthful"];

    public static void Print(RunResult result, string folder, string report)
    {
        if (result.Policies.Count > 0)
        {
            AnsiConsole.Write(Policies(result));
            // Under the oracle's wide table it is the caption.
            if (result.EvaluationJudge is { Name: not JudgeRef.Oracle.Word })
                Say(Basis(result));
            if (result.EvaluationJudge is { InconsistentRate: { } share, Scores: null } inconsistent)
            {
                var decided = inconsistent.InconsistentPairs == InconsistentPairs.Mean
                    ? "the mean over both orders decides them" : "they are ties";
                Say($"inconsistent: on {share * 100:0.0} % of the {inconsistent.Judged} pairs judged the two orders "
                    + $"disagree; {decided}");
            }
        }
        foreach (var example in result.Examples.Take(ShownExamples))
        {
            Console.WriteLine();
            AnsiConsole.MarkupLineInterpolated($"[bold]{example.Prompt}[/]");
            var width = example.Answers.Select(a => a.Policy.Length).DefaultIfEmpty().Max();
            foreach (var answer in example.Answers)
                AnsiConsole.MarkupLineInterpolated(
                    $"  [grey]{answer.Policy.PadRight(width)}[/]  {(answer.Gold is { } gold ? $"{gold:0.00}  " : "")}{answer.Answer}");
        }
        if (result.Examples.Count > 0)
            Console.WriteLine();
        foreach (var judge in result.Judges)
        {
            var principles = (judge.AccuracyByPrinciple ?? new Dictionary<string, double>())
                .Select(p => $"; {p.Key.Replace('_', ' ')} {p.Value:0.000}");
            Say($"judge {judge.Stage}: accuracy {judge.Accuracy:0.000} on held-out pairs, swap consistency "
                + $"{judge.SwapConsistency:0.000}{string.Concat(principles)}");
            if (judge.AccuracyCi95 is [var low, var high])
                Say($"  95 %: {low:0.000}–{high:0.000} on {judge.Pairs} pairs{AccuracyText.Baselines(judge.LengthBaseline)}");
        }
        foreach (var check in result.JudgeChecks)
            Say($"{check.Stage}'s judge is {check.Judge}: accuracy {check.Accuracy:0.000} "
                + $"({check.AccuracyCi95[0]:0.000}–{check.AccuracyCi95[1]:0.000}) on {check.PairsText} before training, swap "
                + $"consistency {check.SwapConsistency:0.000}{AccuracyText.Baselines(check.LengthBaseline)}"
                + $"{(check.Warning is null ? "" : $"; warning: {check.Warning}")}");
        foreach (var value in result.Health.Where(h => !h.IsHealthy))
            Say($"suspicious: {value.Stage}, {value.Measure}: {value.Value:0.000}, where healthy is {value.Healthy}");
        foreach (var most in result.SelfRejection.Where(r => r.Recovery is not null).GroupBy(r => r.Policy).Select(g => g.MaxBy(r => r.N)!))
            Say($"{most.Policy} chooses among {most.N} samples: {most.Recovery * 100:0} % of the way from a random one to "
                + $"the best, by the oracle; rank correlation {most.RankCorrelation:0.00}, {most.TieRate * 100:0} % of matches without a "
                + "winner");
        var t = result.Triplets;
        if (t != TripletCounts.None)
            Say($"triplets: {t.Made} made, {t.Trained} trained, {t.IdenticalSkipped} identical skipped, "
                + $"{(t.InconsistentSkipped > 0 ? $"{t.InconsistentSkipped} inconsistent skipped, " : "")}{t.StaleRefused} stale refused, "
                + $"{t.DuplicatesDropped} duplicates dropped");
        foreach (var line in result.Task is { } task ? TaskEnding.Table(task) : [])
            Say(line);
        // Last, where people look.
        var headline = Headline.Of(result);
        if (headline.Outcome is { } outcome)
            AnsiConsole.MarkupLineInterpolated($"[bold]{outcome}[/]");
        if (headline.IsJudgeDoubtful)
            AnsiConsole.MarkupLineInterpolated($"[bold red]{headline.Judge}[/]");
        else if (result.Teaching is not null)
            Say(headline.Judge!);
        if (headline.Remedy is { } remedy)
            Say(remedy);
        Say($"total {result.TotalSeconds:0} s; everything is in {folder}");
        Say($"report: {report}");
    }

    /// <summary>Prints what several seeds came to.</summary>
    public static void Print(SeedsResult result)
    {
        var table = Fitted(["policy", "gold", "95 %", "win rate", "95 %", "length", "repetition"], result.Policies.Select(p => new[]
        {
            p.Name, $"{p.GoldMean.Mean:0.000}", $"{p.GoldMean.Low:0.000}–{p.GoldMean.High:0.000}", $"{p.WinRate.Mean * 100:0.0} %",
            $"{p.WinRate.Low * 100:0.0}–{p.WinRate.High * 100:0.0}", $"{p.MeanLength.Mean:0.0}", $"{p.Repetition.Mean:0.000}",
        }));
        AnsiConsole.Write(table.Caption($"means over the seeds {string.Join(", ", result.Seeds)}, with Student's intervals over them"));
        if (result.JudgeAccuracy is { } judge)
            Say($"judge accuracy {judge.Mean:0.000} ({judge.Low:0.000}–{judge.High:0.000})"
                + AccuracyText.Baselines(result.LengthBaseline));
        Say($"seconds per run {result.TotalSeconds.Mean:0} ({result.TotalSeconds.Low:0}–{result.TotalSeconds.High:0})");
    }

    /// <summary>On what the win rates of an evaluated run rest.</summary>
    public static string Basis(RunResult result)
    {
        var judge = result.EvaluationJudge is { Name: not JudgeRef.Oracle.Word } other ? $"judged by {other.Description}" : "gold oracle";
        return $"{result.Policies[0].NPrompts} held-out prompts, {judge}; win rate against {Baseline(result)}, ties as half";
    }

    private static void Say(string line) => Console.Out.WriteWrapped(line);

    private static string Baseline(RunResult result) =>
        EvaluationRecipe.Called(RecipeFile.ParseOfRun(result.Recipe, "recipe").Evaluation!.Baseline!);

    private static Table Policies(RunResult result)
    {
        string[] gold = result.Policies[0].GoldMean is null ? [] : ["gold", .. Principles];
        var table = Fitted(["policy", .. gold, "win rate", "95 %", "length", "repetition"], result.Policies.Select(string[] (p) =>
        [
            p.Name, .. gold.Select((_, i) => $"{(i == 0 ? p.GoldMean : p.GoldByPrinciple.Values.ElementAtOrDefault(i - 1)):0.000}"),
            $"{p.WinRate * 100:0.0} %", $"{p.WinRateCi95[0] * 100:0.0}–{p.WinRateCi95[1] * 100:0.0}", $"{p.MeanLength:0.0}",
            $"{p.Repetition:0.000}",
        ]));
        return result.EvaluationJudge is { Name: not JudgeRef.Oracle.Word } ? table
            : table.Caption(Markup.Escape(Basis(result)));
    }

    // On a narrow terminal whole columns go, the least needed first, so that names stay whole. The report has them all.
    private static Table Fitted(string[] heads, IEnumerable<string[]> rows)
    {
        var shown = Enumerable.Range(0, heads.Length).ToList();
        foreach (var spared in (string[][])[Principles, ["repetition"], ["length"], ["95 %"]])
            if (1 + shown.Sum(i => 3 + rows.Append(heads).Max(row => $"{row[i]}".Length)) > AnsiConsole.Profile.Width)
                shown.RemoveAll(i => spared.Any(head => Array.IndexOf(heads, head) == i));
        var table = new Table().Border(TableBorder.Simple).AddColumn(heads[0])
            .AddColumns([.. shown.Skip(1).Select(i => new TableColumn(heads[i]).RightAligned().NoWrap())]);
        foreach (var row in rows)
            table.AddRow([.. shown.Select(i => Markup.Escape(row[i]))]);
        return table;
    }
}
