using SelfJudge.Runs.Reporting;
using static SelfJudge.Client.Demo.DemoReport;

namespace SelfJudge.Client.Demo;

/// <summary>The result of <c>demo --model --align</c> for people: the same tables on the console and as a page.</summary>
internal static class AlignDemoReport
{
    public static DemoOutcome Of(AlignDemoResult result) => new(result, result.Chosen.Folder, Headline(result), Tables(result),
        Notes(result),
        result.ExamplePrompts.Select((prompt, i) => (prompt, result.Rows.Select(row => ($"{row.Model}:", row.Examples[i])))));

    public static string Headline(AlignDemoResult result)
    {
        if (result.IsQuick)
            return "This was a trial (--quick): its figures show nothing.";
        if (result.SelfJudged is not { Gain: var gain })
            return result.Handover.Conclusion;
        var found = gain switch
        {
            { Low: > 0 } => "is better than",
            { High: < 0 } => "is worse than",
            _ => "cannot be told from",
        };
        return $"By the checks, one answer of Self-Judge {found} one of DPO with the same labels ({Points(gain)} points), and the result "
            + $"is the {result.Chosen.Model} model.";
    }

    public static IEnumerable<(string Title, List<string[]> Rows)> Tables(AlignDemoResult result)
    {
        yield return ($"One answer to each of {result.Prompts} held-out prompts",
        [
            ["model", "faultless", "over DPO", "echoes", "text loss"],
            .. result.Rows.Select(r => new[]
            {
                r.Model, Percent(r.Single), r.Model == AlignDemoPlan.Control ? "–" : Points(r.Gain), Percent(r.Echoes),
                $"{r.TextLossChange.Mean:+0.00;-0.00;0.00}",
            }),
        ]);
        var judges = result.Rows.Where(r => r.Tournament is not null).Select(r => (r.Model, Figures: r.Tournament!)).ToList();
        yield return ($"The best of {AlignDemoPlan.Samples} by the model's own judge",
        [
            ["model", "faultless", "over one of DPO", "over the shortest"],
            .. judges.Select(j =>
                new[] { j.Model, Percent(j.Figures.Best), Points(j.Figures.OverControl), Points(j.Figures.OverShortest) }),
        ]);
        yield return ("The judge on pairs of the model's own samples",
        [
            ["model", "pairs", "right, %", "longer wins", "shorter wins"],
            .. from judge in judges
               let accuracy = judge.Figures.Accuracy
               where accuracy is not null
               select new[]
               {
                   judge.Model, $"{accuracy.Pairs}", Points(accuracy.Judge), Percent(accuracy.Longer), Percent(accuracy.Shorter),
               },
        ]);
        if (result.Rows[0].Ifeval is not null)
            yield return ("IFEval, one greedy answer",
            [
                ["model", "strict mean, %", "echoes", "loops"],
                .. result.Rows.Select(r =>
                    new[] { r.Model, Points(r.Ifeval!.StrictMean), Percent(r.Ifeval.Echoing.Mean), Percent(r.Ifeval.Looping.Mean) }),
            ]);
    }

    public static string[] Notes(AlignDemoResult result) =>
    [
        "An answer is faultless if it ends by itself, keeps every instruction, and neither loops nor echoes its prompt. Brackets are "
            + "95 % intervals over prompts, of one seed. Text loss is the change on ordinary text, in nats per token.",
        $"DPO and Self-Judge learned from the same {result.Labels:N0} verdicts of the checks. Training took "
            + $"{Duration.Text(result.TrainingSeconds)}.",
        $"Before the checks measured it, the run itself concluded: {result.Handover.Conclusion}",
    ];

    private static string Percent(double share) => $"{100 * share:0.0} %";
}
