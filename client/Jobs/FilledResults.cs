using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Train;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Jobs;

/// <summary>Fetches the sheet that <c>align --fill</c> has filled.</summary>
internal static class FilledResults
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Null unless the name means a run that has learned from examples.</summary>
    public static RunFolder? Find(string named) =>
        RunNames.TryFind(named) is { } run && run.LoadRecipe() is { Task: not null, Batch: null } ? run : null;

    /// <param name="path">Null prints the rows.</param>
    public static async Task<int> Fetch(RunFolder run, string? path, AnswerForm form, bool? keepsSeparator, bool waits,
        CancellationToken cancellation)
    {
        if (run.LoadRecipe().Task!.Fill is null)
            throw new UserError($"run {run.Name} had no --fill, so it has no sheet. Its model answers a file with: "
                + PastedCommand.Of("submit", "FILE", "--model", run.Path, "--out", "answers.csv"));
        if (waits && !File.Exists(run.Result))
            await Wait(run, cancellation);
        if (!File.Exists(run.Result))
            throw new UserError($"run {run.Name} fills its sheet at its end: add --wait, or resume it if it has "
                + "stopped");
        var rows = new FilledSheet(run).Results().ToList();
        if (rows.Count == 0)
            throw new UserError($"{run.Filled} is gone: put it back, or submit the sheet to this run");
        var file = await AnswerFile.Of(path, form, rows.Select(row => row.Prompt).ToAsyncEnumerable(), keepsSeparator);
        var lines = rows.Select(row => file.LineOf(row.Prompt, row.Result)).ToAsyncEnumerable();
        await BatchCommands.Write(lines, run.Name, path, file, cancellation);
        file.Finish();
        await (path is null ? Console.Error : Console.Out).WriteLineAsync(
            $"the model filled {rows.Count(row => row.Prompt.IsAsked)} of the {rows.Count} rows"
            + (path is null ? "" : $" in {path}"));
        if (!rows.Exists(row => row.Prompt.IsAsked))
            Notes.Say("note: only blank cells are filled. For new answers, empty their cells and run: "
                + PastedCommand.Of("submit", "SHEET", "--model", run.Path, "--out", "answers.csv"));
        foreach (var line in file.Summary())
            Console.WriteLine(line);
        return RunExecutor.Succeeded;
    }

    private static async Task Wait(RunFolder run, CancellationToken cancellation)
    {
        Notes.Say($"waiting for run {run.Name}; '{PastedCommand.Of("watch", run.Path)}' shows its steps");
        await using var inCluster = RunHolder.Of(run) is { IsCluster: true } ? await RunConnection.Open(run, null)
            : null;
        while (inCluster is null ? RunHolder.Of(run) is not null : !StartedRun.IsOver(await inCluster.GetStatus()))
            await Task.Delay(LookPeriod, cancellation);
    }
}
