using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Answering.Answers;

/// <summary>The sheet that a run has learned from, with its final model's answers in the blank cells.</summary>
internal sealed class FilledSheet(RunFolder run)
{
    public IEnumerable<(BatchPrompt Prompt, PromptResult Result)> Results()
    {
        var job = Answerer.HashOf(File.ReadAllText(run.Recipe));
        foreach (var (index, (row, sample)) in TaskLogs.ReadFilled(run).Index())
        {
            var prompt = BatchPrompt.Of(row, index);
            yield return (prompt, sample is null ? PromptResult.Unanswered(job, index, prompt)
                : new(index, job, prompt.Turns, sample.Text, 0, [CompletionResult.Of(sample)], [0], [])
                {
                    Id = row.Id,
                });
        }
    }
}
