using SelfJudge.Abstractions;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>Fills the blank cells of the sheet from which a run has learned, and saves each chunk of rows.</summary>
internal sealed class SheetFill(Recipe recipe, RunFolder folder, ExampleData data, ModelAnswers answers,
    EvaluationPhases phases)
{
    private int? _mostCellsOfWhole;

    public async Task Run(string model)
    {
        if (recipe.AllStages.FirstOrDefault(stage => stage.Name == model) is { } made)
            _mostCellsOfWhole = TaskFile.Find(folder.OutputOf(recipe, made))?.MostCellsOfWhole;
        var rows = data.Sheet.ConvertAll(row => new FilledRow(row));
        var blank = Enumerable.Range(0, rows.Count).Where(i => rows[i].Row is { Given: null, Error: null }).ToList();
        using var journal = await Task.Run(() => TaskLogs.OpenFilled(folder, rows));
        var saved = JsonLines.CountWhole(folder.Filled);
        var done = blank.Count(index => index < saved);
        var loaded = await answers.Load(model);
        phases.Begin("blank cells", blank.Count, done);
        foreach (var some in Enumerable.Range(done, blank.Count - done).Chunk(ModelAnswers.RowsAtOnce))
        {
            var filled = await phases.RunPart(some, (n, stop) => Answer(blank[n], loaded[n % loaded.Count], stop));
            foreach (var (n, row) in some.Zip(filled))
                rows[blank[n]] = row;
            var end = blank[some[^1]] + 1;
            await Task.Run(() => journal.Write(rows[saved..end]));
            saved = end;
        }
        await Task.Run(() => journal.Write(rows[saved..]));
    }

    private async Task<FilledRow> Answer(int index, LoadedModel model, CancellationToken cancellation)
    {
        var row = data.Sheet[index];
        if (data.Card.Judge.Cells is null || recipe.HasGraders())
        {
            var greedy = recipe.Answering with { Temperature = 0 };
            return new(row, Stored(await answers.Sample(model, row.Prompt, 0, greedy, cancellation)));
        }
        var outcome = await answers.Play(model, index, row.Prompt, _mostCellsOfWhole, cancellation);
        var others = outcome.Completions.Where(sample => sample.Text != outcome.Champion.Text);
        return new(row, Stored(outcome.Champion)) { Others = [.. others.Select(Stored)] };
    }

    // A model that a resumed run or another host loads has lost its count of updates.
    private static PlayedSample Stored(Completion answer) => PlayedSample.Of(answer, null) with { PolicyVersion = 0 };
}
