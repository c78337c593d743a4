using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Answering.Answers;

/// <summary>The sheet that a run has learned from, with its final model's answers in the blank cells.</summary>
internal sealed class FilledSheet(RunFolder run, Recipe recipe) : IResultSource
{
    private const string Remedy = "put it back, or submit the sheet to this run";

    public int Done
    {
        get
        {
            var hasEnded = File.Exists(run.Result);
            var done = JsonLines.CountWhole(run.Filled);
            return !hasEnded || done > 0 && done == Total ? done
                : throw new UserError($"{run.Filled} is gone, or has lost rows: {Remedy}");
        }
    }

    public int Total => JsonLines.CountWhole(Sheet);

    private string Sheet => File.Exists(run.Result) && !File.Exists(run.Sheet) ? run.Filled : run.Sheet;

    private string Job => field ??= Answerer.HashOf(File.ReadAllText(run.Recipe));

    private PromptRow First => field ??= TaskLogs.ReadRows(run.Filled).First().Row;

    private TaskCard Card =>
        field ??= TaskLogs.CardOf(run, recipe) ?? throw new UserError($"{run.Examples} is gone: {Remedy}");

    public ValueTask<TaskCard?> FindCard() => new(Card);

    public IAsyncEnumerable<BatchPrompt> Prompts() => File.Exists(Sheet)
        ? BatchPrompt.OfRows(TaskLogs.ReadRows(Sheet).Select(row => row.Row)).ToAsyncEnumerable()
        : throw new UserError($"run {run.Name} fills its sheet at its end: add --wait, or resume it if it has stopped");

    public IAsyncEnumerable<(BatchPrompt Prompt, PromptResult Result)> Read(int from = 0) =>
        TaskLogs.ReadRows(run.Filled, from).Take(Done - from).Select((row, i) => Of(row, from + i)).ToAsyncEnumerable();

    private (BatchPrompt, PromptResult) Of(FilledRow row, int index)
    {
        var prompt = BatchPrompt.OfRow(row.Row, index, First);
        var others = row.Others?.ConvertAll(CompletionResult.Of) ?? [];
        var result = row.Answer is not { } sample ? PromptResult.Unanswered(Job, index, prompt)
            : new(index, Job, prompt.Turns, sample.Text, 0, [CompletionResult.Of(sample), .. others], [0], []);
        return (prompt, result.Reviewed(Card) with { Id = prompt.Id });
    }
}
