using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Answering.Answers;

/// <summary>The results of a batch, a learning batch or a filled sheet, one for each row of its input.</summary>
internal interface IResultSource
{
    /// <summary>How many rows, from the first on, have their final result.</summary>
    int Done { get; }

    /// <summary>0 while a run has not begun to fill its sheet.</summary>
    int Total { get; }

    /// <summary>Null if the run answers no batch and fills no sheet.</summary>
    static IResultSource? Of(RunFolder run, Recipe recipe) => recipe.Batch is not null ? new LearningBatch(run, recipe)
        : recipe.FillsSheet ? new FilledSheet(run, recipe) : null;

    /// <summary>That of the model which answers; null if it has no task.</summary>
    ValueTask<TaskCard?> FindCard();

    /// <summary>All rows, whether they are done or not.</summary>
    IAsyncEnumerable<BatchPrompt> Prompts();

    /// <summary>The rows that are done, in their order, from an index on.</summary>
    IAsyncEnumerable<(BatchPrompt Prompt, PromptResult Result)> Read(int from = 0);

    /// <summary>The same as the lines of a file.</summary>
    IAsyncEnumerable<string> Lines(AnswerFile file) => Read().Select(row => file.LineOf(row.Prompt, row.Result));
}
