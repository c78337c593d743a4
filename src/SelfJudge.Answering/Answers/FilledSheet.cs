using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Answering.Answers;

/// <summary>The sheet that a run has learned from, with its final model's answers in the blank cells.</summary>
internal sealed class FilledSheet(RunFolder run)
{
    public IEnumerable<(BatchPrompt Prompt, PromptResult Result)> Results()
    {
        var job = Answerer.HashOf(File.ReadAllText(run.Recipe));
        var rows = TaskLogs.ReadRows(run.Filled).ToList();
        if (rows.Count == 0)
            yield break;
        var card = TaskLogs.CardOf(run, run.LoadRecipe())
            ?? throw new UserError($"{run.Examples} is gone: put it back, or submit the sheet to this run");
        foreach (var (index, prompt) in BatchPrompt.OfRows(rows.Select(filled => filled.Row)).Index())
        {
            var result = rows[index].Answer is not { } sample ? PromptResult.Unanswered(job, index, prompt)
                : new(index, job, prompt.Turns, sample.Text, 0, [CompletionResult.Of(sample)], [0], []);
            yield return (prompt, result.Reviewed(card) with { Id = prompt.Id });
        }
    }
}
