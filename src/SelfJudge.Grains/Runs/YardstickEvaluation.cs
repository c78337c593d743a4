using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>Has a run's last model and its rival answer the held-out prompts of a task or a line.</summary>
internal sealed class YardstickEvaluation(Recipe recipe, RunFolder run, ModelAnswers answers, EvaluationPhases phases)
{
    private JudgeRef Judge => recipe.JudgeOf(recipe.Stages[^1]) is var judge && judge is not JudgeRef.Policy ? judge
        : new JudgeRef.Stage(PairedScores.RivalOf(recipe));

    /// <summary>Null if the run has no yardstick.</summary>
    public async Task<PairedScores?> Run(ExampleData? task)
    {
        if (task is null && recipe is not { CanBeRejected: true, Continues.Yardstick: true })
            return null;
        var yardstick = task is not null ? YardstickPrompts.OfTask(run, recipe, task)
            : Yardstick.Find(run) ?? new(recipe.Sampling, []);
        var last = recipe.Stages[^1];
        var before = await answers.Of(PairedScores.RivalOf(recipe), yardstick, row => row.Before);
        var after = await answers.Of(last.Name, yardstick, row => row.After);
        var rows = yardstick.Rows.Select((row, i) => row with { Before = before[i], After = after[i] }).ToList();
        // A run that skips its yardstick hands on the one that it got.
        if (recipe.Continues is not { Yardstick: false })
            (yardstick with { Rows = rows }).Write(run);

        var isGraded = Judge.Kind == GraderSum.Kind;
        var judge = isGraded || task is null && !yardstick.HasOracle
            ? await answers.OpenJudge(Judge, last.Name, recipe.TemplatesOf(last)) : null;
        using var opened = judge as IDisposable;
        var measure = isGraded ? Measure.ByGrader(judge!)
            : task is not null ? Measure.ByExamples(recipe.Task!, task.HeldOut)
            : yardstick.HasOracle ? Measure.ByOracle
            : Measure.ByOwnJudge(judge!);
        var scores = await Score("yardstick", measure, rows);
        if (yardstick.Best is not { } best || !recipe.Rules.GuardsLine || measure.Name == YardstickResult.OwnJudge)
            return scores;
        // Its answers are scored anew, because a grader or an example may have been edited since.
        var ofBest = rows.ConvertAll(row => row with { Before = row.Best ?? row.Before });
        return scores with { Best = (best, await Score($"comparing with {best}", measure, ofBest)) };
    }

    private async Task<PairedScores> Score(string phase, Measure measure, List<YardstickRow> rows) =>
        new(measure.Name, rows, await phases.Run(phase, rows.Count, (i, stop) => measure.Score(rows[i], i, stop)));
}
