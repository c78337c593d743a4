using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Client.Jobs;

/// <summary>Writes the results of any job. A file that has the first of them gets the rest.</summary>
/// <param name="path">Null prints them.</param>
internal sealed class ResultOutput(string? path, AnswerForm form, bool? keepsSeparator, CancellationToken cancellation)
{
    /// <summary>If it is set, it is written in place of the results.</summary>
    public ImportFile? Import { get; init; }

    public bool Exists => Import is null && File.Exists(path);

    /// <summary>Writes the results that are done, says how many they are, and returns the exit code.</summary>
    /// <param name="resume">The command that continues the job.</param>
    /// <param name="sheet">The input's file, if its rows do not tell it.</param>
    public async Task<int> Write(IResultSource source, string job, RunState? state, string resume, string? sheet = null)
    {
        var done = source.Done;
        if (Import is not null && (done == 0 || done < source.Total))
        {
            Notes.Say($"{path} is written only when all rows are done: "
                + (state == RunState.Running ? "add --wait" : $"wait for them, or go on with: {resume}"));
            return RunExecutor.Cancelled;
        }
        if (Import is not null)
        {
            Console.WriteLine(await Import.Write(source.Read(), sheet));
            if ((await source.FindCard())?.LeavesFactsUnchecked() == true)
                Notes.Say($"warning: {Review.Unchecked}");
            return RunExecutor.Succeeded;
        }
        var file = await Append(source, job, done);
        file.Finish();
        var rest = done == source.Total || state == RunState.Failed ? ""
            : state == RunState.Running ? "; the batch is running, and the same command fetches later ones"
            : $"; the batch has stopped, so no more will come without: {resume}";
        await (path is null ? Console.Error : Console.Out)
            .WriteLineAsync($"{done} of {source.Total} results are {(path is null ? "done" : $"in {path}")}{rest}");
        foreach (var line in file.Summary(await source.FindCard()))
            Notes.Say(line);
        return done < source.Total ? RunExecutor.Cancelled : RunExecutor.Succeeded;
    }

    /// <exception cref="UserError">What the file has already is not this job's.</exception>
    public async Task<AnswerFile> Append(IResultSource source, string job, int done)
    {
        var file = await AnswerFile.Of(path, form, source.Prompts(), keepsSeparator);
        await using var own = source.Lines(file).Take(done).GetAsyncEnumerator(cancellation);
        var hasMore = await own.MoveNextAsync();
        foreach (var (place, line) in file.Lines(() => hasMore ? own.Current : null).Index())
            hasMore = hasMore && file.Comparable(own.Current) == file.Comparable(line) ? await own.MoveNextAsync()
                : throw new UserError($"{file.Place}:{place + 1}: no result of batch {job}, or an edited one; "
                    + "name another file with --out");
        await using var lines = path is null ? null : file.Append();
        for (; hasMore; hasMore = await own.MoveNextAsync())
        {
            cancellation.ThrowIfCancellationRequested();
            await (lines ?? Terminal.Data).WriteAsync(own.Current + "\n");
        }
        return file;
    }
}
