using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Reviews;

namespace SelfJudge.Hosting;

/// <summary>A finished run or batch of a task, as its review page needs it.</summary>
/// <param name="Input">The name of the file that it has answered.</param>
/// <param name="Model">The run that corrections would continue; null if the model belongs to none.</param>
internal sealed record ReviewedJob(string Name, string Link, string Input, IResultSource Source, ReviewBook Book,
    RunFolder? Model)
{
    /// <summary>The name of the reviewed sheet. It has the input's format, if results can have that.</summary>
    public string FileName => $"{Path.GetFileNameWithoutExtension(Input)}-reviewed"
        + (RowFiles.Ends(Input, ".tsv", RowFiles.Workbook, RowFiles.Parquet) ? Path.GetExtension(Input)
            : RowFiles.Ends(Input, ".json", ".jsonl", ".jsonl.gz") ? ".jsonl" : ".csv");

    /// <summary>One of the two ids is empty.</summary>
    public static async Task<ReviewedJob> Find(RunCatalog catalog, string run, string batch, TimeProvider time) =>
        run != "" ? Of(await catalog.Find(run), time) : await Of(await catalog.FindBatch(batch), catalog.Grains!);

    public static bool HasAnswers(RunEntry run) =>
        run is { Result: not null, Recipe: { FillsSheet: true } or { Task: not null, Batch: not null } };

    /// <summary>A job of an earlier version gets its pages when they are first asked for.</summary>
    public async Task<ReviewContents> Contents() => await Book.FindContents()
        ?? await ReviewedSheet.Prepare(Book, (await Source.FindCard())!, Source.Read().Select(row => row.Result));

    /// <summary>The reviewed sheet as a temporary file.</summary>
    public Task<PromptFile> Sheet() => PromptFile.Make(FileName, new ReviewedSheet(Source, Book).Write);

    private static ReviewedJob Of(RunEntry run, TimeProvider time)
    {
        if (!HasAnswers(run))
            throw Unfit($"run {run.Folder.Name}");
        var input = run.Recipe!.Batch?.Name ?? run.Recipe.Data.Pairs ?? run.Folder.Name;
        return new(run.Folder.Name, run.Link, input, IResultSource.Of(run.Folder, run.Recipe)!,
            new(new FolderReviewStore(run.Folder, time)), run.Folder);
    }

    private static async Task<ReviewedJob> Of(BatchStatus batch, IGrainFactory grains)
    {
        var model = (await grains.PlanOf(batch)).Models[0].Model;
        if (batch is not { State: RunState.Completed, Endpoint: null } || model.Card is null)
            throw Unfit($"batch {batch.Id}");
        return new(batch.Name, $"/batches/{batch.Id}", batch.Name, new StoredResults(grains, batch),
            ReviewGrain.BookOf(grains, batch.Id), model.FindRun());
    }

    private static UserError Unfit(string job) =>
        new($"{job} has nothing to review: it must be completed, by a model that has learned from examples");
}
