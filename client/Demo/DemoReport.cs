using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Client.Demo;

/// <summary>The result of <c>demo --model</c> for people: the same tables on the console and as a page.</summary>
internal static class DemoReport
{
    private const int CharactersShown = 300;

    public static DemoOutcome Of(DemoResult result, DemoFolder folder) => new(result, folder.In(Chosen(result)), Headline(result),
        Tables(result), Notes(result), result.Tables.SelectMany(table => table.Examples.Select((prompt, i) => (prompt, Shown(table)
            .Select(row => ($"{Label(row)} {(row.Score.Verdicts[i].Strict.Contains(false) ? "breaks an instruction" : "keeps all")}:",
                row.Examples[i]))))))
    {
        Details = [$"Trained: {string.Join(", ", result.TrainedKinds)}."],
        Excerpt = $"\nprompt: {result.Tables[0].Examples[0]}\n" + string.Concat(Shown(result.Tables[0]).Where(row => row.Samples == 1)
            .Select(row => $"{row.Model}: {string.Concat(row.Examples[0].EnumerateRunes().Take(CharactersShown))}\n")),
    };

    /// <summary>The phase whose model is the result: the last one, unless it was measured below the control.</summary>
    public static string Chosen(DemoResult result) =>
        !result.IsQuick && result.Tables[0].Rows.First(r => r.Model == DemoTraining.Last).Gain.Mean < 0 ? DemoTraining.Control
            : DemoTraining.Last;

    public static string Headline(DemoResult result)
    {
        var gain = result.Tables[0].Rows.First(r => r.Model == DemoTraining.Last).Gain;
        return result.IsQuick ? "This was a trial (--quick): its figures show nothing." : "On held-out prompts the last model "
            + $"{(gain.Low > 0 ? "is better than" : gain.High < 0 ? "is worse than" : "cannot be told from")} the control, which learned "
            + $"without a judge: {Points(gain)} points. The result is {Chosen(result)}.";
    }

    public static IEnumerable<(string Title, List<string[]> Rows)> Tables(DemoResult result)
    {
        foreach (var table in result.Tables)
            yield return (table.Title, [["model", "all kept, %", "mean", "gain", "words", "loops"],
                .. table.Rows.Select(r => new[]
                {
                    r.Samples > 1 ? $"+ best of {r.Samples}" : r.Model, Points(r.Score.PromptStrict),
                    $"{100 * r.Score.StrictMean.Mean:0.0}",
                    r.Model == DemoTraining.Control ? "–" : Points(r.Gain), $"{r.Score.MeanWords:0}", $"{100 * r.Score.Looping.Mean:0} %",
                })]);
        yield return ("The judge, ordinary text, and training time", [["model", "judge right, %", "text loss", "its change", "minutes"],
            .. result.Costs.Select(c => new[]
            {
                c.Model, result.Tables[0].Rows.Last(r => r.Model == c.Model).JudgeAccuracy is { } right ? Points(right) : "–",
                $"{c.TextLoss:0.00}", $"{c.TextLossChange.Mean:0.00} [{c.TextLossChange.Low:0.00}, {c.TextLossChange.High:0.00}]",
                $"{c.TrainingSeconds / 60:0.0}",
            })]);
    }

    public static string[] Notes(DemoResult result) =>
    [
        "Brackets are 95 % intervals over prompts, of one seed. 'mean' is that of prompt and instruction accuracy. Its gain is over the "
            + "control, or for a tournament over the same model's greedy answer. Text loss is in nats per token. The answers of these "
            + $"tables took {result.EvaluationSeconds / 60:0} minutes.",
        $"{IfevalChecks.Kinds.Intersect(result.TrainedKinds).Count()} of IFEval's {IfevalChecks.Kinds.Count} kinds were trained, with "
            + $"other prompts. Not trained: {string.Join(", ", IfevalChecks.Kinds.Except(result.TrainedKinds))}.",
    ];

    public static IEnumerable<DemoRow> Shown(DemoTable table) => table.Rows.Where(r => r.Model is DemoTraining.Start or DemoTraining.Last);

    private static string Label(DemoRow row) => row.Samples > 1 ? $"{row.Model}, best of {row.Samples}," : row.Model;

    public static string Points(Estimate e) => $"{100 * e.Mean:0.0} [{100 * e.Low:0.0}, {100 * e.High:0.0}]";
}
