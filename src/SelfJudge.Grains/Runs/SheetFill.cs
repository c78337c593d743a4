using SelfJudge.Grains.Training;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>Fills the blank cells of the sheet from which a run has learned.</summary>
internal sealed class SheetFill(Recipe recipe, RunFolder folder, ExampleData data, ModelAnswers answers,
    EvaluationPhases phases)
{
    public async Task Run(string model)
    {
        var rows = data.Rows.ConvertAll(row => new FilledRow(row));
        var blank = Enumerable.Range(0, rows.Count).Where(i => rows[i].Row is { Given: null, Error: null }).ToList();
        var loaded = await answers.Load(model);
        phases.Begin("blank cells", blank.Count);
        foreach (var some in Enumerable.Range(0, blank.Count).Chunk(ModelAnswers.RowsAtOnce))
        {
            var filled = await phases.RunPart(some, (n, stop) => Answer(blank[n], loaded[n % loaded.Count], stop));
            foreach (var (n, row) in some.Zip(filled))
                rows[blank[n]] = row;
        }
        await Task.Run(() => TaskLogs.Write(folder, rows));
    }

    private async Task<FilledRow> Answer(int index, LoadedModel model, CancellationToken cancellation)
    {
        var row = data.Rows[index];
        var greedy = recipe.Answering with { Temperature = 0 };
        var answer = await answers.Sample(model, row.Prompt, 0, greedy, cancellation);
        return new(row, PlayedSample.Of(answer, null));
    }
}
