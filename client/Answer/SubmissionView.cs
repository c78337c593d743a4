using System.Diagnostics;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Client.Train;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Client.Answer;

/// <summary>Has a console's batch answered, says how far it is, and sums it up.</summary>
/// <param name="file">Null if the answers are printed. Everything else then goes to standard error.</param>
internal sealed class SubmissionView(Submission submission, string? file, string model)
{
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(5);

    private readonly AnswerTally _tally = new();
    private readonly int _count = submission.Rows.Count;
    private int _done;
    private bool _hasWarned;

    /// <summary>A number and its noun, without the separators that would trouble a script.</summary>
    public static string Counted(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    /// <summary>Returns the exit code.</summary>
    /// <param name="open">Is called only where something is left to answer.</param>
    public async Task<int> Run(Func<Task<Session>> open, CancellationToken cancellation)
    {
        _done = submission.CountDone();
        if (_done > 0)
            Say($"{file} holds {_done} of {_count} results already");
        foreach (var result in submission.Answers.Form == AnswerForm.Full ? submission.StreamDone() : [])
            _tally.Add(result);
        try
        {
            if (_done < _count)
                await AnswerRest(open, cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            Say($"stopped: {_done} of {_count} results {(file is null ? "are done" : $"are in {file}; run the same command to continue")}");
            return RunExecutor.Cancelled;
        }

        var answers = submission.Rows.Count(row => row.IsAsked);
        var errors = submission.Rows.Select(row => row.Error).OfType<string>().ToList();
        var recalled = submission.Rows.Count(row => row.Origin == CellOrigin.Recalled);
        var kept = _count - answers - recalled - errors.Count;
        var variants = errors.RemoveAll(error => error.StartsWith(VariantRows.Reason, StringComparison.Ordinal));
        var hasOtherErrors = errors.Exists(error => error != PreferenceFiles.EmptyPrompt);
        var empty = errors.Count;
        Say(Counted(answers, "answer") + (submission.PlaysEveryRow ? " by tournament" : "")
            + (file is null ? "" : $" in {file}")
            + (recalled > 0 ? $", {Counted(recalled, "text")} by people recalled" : "")
            + (kept > 0 ? $", {Counted(kept, "filled cell")} kept" : "")
            + (variants > 0 ? $", {Counted(variants, "variant")} passed over" : "")
            + (empty > 0 ? $", and {Counted(empty, "row")} {(hasOtherErrors ? "with an error" : "without a prompt")}"
            : "")
            + (_tally.Prompts > 0 && _tally.Prompts < answers ? $"; the figures are of the last {_tally.Prompts}" : ""));
        foreach (var line in (_tally.Prompts > 0 ? _tally.Lines() : []).Concat(submission.Summary()))
            Say(line);
        Warn();
        if (submission.IsGraded && _tally.Scored == 0 && _tally.Prompts == answers)
            throw new UserError(AnswerTally.NothingScored);
        return RunExecutor.Succeeded;
    }

    private async Task AnswerRest(Func<Task<Session>> open, CancellationToken cancellation)
    {
        var before = _done;
        await using var session = await open();
        Say($"{Counted(_count - before, "prompt")} to {model}{(session.Dashboard is null ? "" : $"; dashboard {session.Dashboard}")}");
        var clock = Stopwatch.StartNew();
        var said = TimeSpan.Zero;
        await submission.Run(session.Grains, before, result =>
        {
            _done++;
            _tally.Add(result);
            Warn();
            if (clock.Elapsed - said < LinePeriod)
                return;
            said = clock.Elapsed;
            var rate = (_done - before) / said.TotalSeconds;
            Say($"{said.TotalSeconds,6:0} s  {_done}/{_count} prompts  {rate:0.0} prompts/s"
                + (TimeLeft.Seconds(said, _done - before, _count - _done) is { } left ? $"  {left:0} s left" : ""));
        }, cancellation);
        Say($"{Counted(_count - before, "prompt")} in {clock.Elapsed.TotalSeconds:0.0} s");
    }

    private void Warn()
    {
        if (_hasWarned || _tally.Warning() is not { } warning)
            return;
        _hasWarned = true;
        Notes.Say($"warning: {warning}");
    }

    private void Say(string line) => (file is null ? Console.Error : Console.Out).WriteLine(line);
}
