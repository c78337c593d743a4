using System.Diagnostics;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Answering.Graders;

/// <summary>A program that is started when it is first needed, answers one prompt at a time, and is restarted when it fails.</summary>
internal sealed class ProgramGrader(ProcessStartInfo start, Func<Candidates, JsonObject> request, GraderRecipe grader, TimeProvider time)
    : IGrader, IDisposable
{
    private const string OutOfStep = "printed more lines of scores than it was asked for, so earlier prompts may have got the wrong "
        + "scores: print exactly one line for each request, or give the grader echo_id: true";

#pragma warning disable CA2213 // Prompts may still wait for their turn, and the semaphore holds nothing of the system.
    private readonly SemaphoreSlim _turn = new(1);
#pragma warning restore CA2213
    private readonly GraderPrints _prints = new(grader.Name);
    private GraderProcess? _process;
    private long _requests;
    private volatile GraderException? _givenUp;
    private volatile bool _isDisposed;

    /// <summary>A command line, as the system's shell reads it.</summary>
    public static ProgramGrader Of(GraderRecipe grader, TimeProvider time)
    {
        var start = OperatingSystem.IsWindows() ? new ProcessStartInfo("cmd.exe", $"/s /c \"{grader.Program}\"")
            : new ProcessStartInfo("/bin/sh", ["-c", grader.Program!]);
        start.WorkingDirectory = grader.Directory;
        return new ProgramGrader(start, GraderProtocol.Request, grader, time);
    }

    public async Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation)
    {
        var before = _givenUp;
        var asked = request(candidates);
        if (grader.EchoId == true)
            asked["id"] = Interlocked.Increment(ref _requests);
        await _turn.WaitAsync(cancellation);
        // A caller that leaves does not interrupt the exchange, or the next one would get its answer.
        var asking = InTurn();
        asking.Ignore();
        return await asking.WaitAsync(cancellation);

        async Task<IReadOnlyList<double?>> InTurn()
        {
            try
            {
                // Prompts that waited behind a failure share it. Later ones, such as those of a resumed run, try again.
                return _givenUp != before ? throw new GraderException(_givenUp!.Message) : await Ask(asked, candidates);
            }
            finally
            {
                _turn.Release();
            }
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _process?.Dispose();
    }

    private async Task<IReadOnlyList<double?>> Ask(JsonObject asked, Candidates candidates)
    {
        var line = GraderProtocol.Line(asked);
        for (var attempt = 1; ; attempt++)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var process = _process ??= new GraderProcess(start, _prints.Add, time);
            try
            {
                var answer = await process.Ask(line, asked["id"]?.ToString(), TimeSpan.FromSeconds(grader.Timeout));
                var scores = GraderProtocol.Scores(answer, candidates.Texts.Count);
                _prints.Show();
                return process.IsOutOfStep ? throw new GraderException(OutOfStep) : scores;
            }
            catch (GraderException e)
            {
                _process = null;
                var lastWords = await process.End();
                if (process.IsOutOfStep)
                    throw _givenUp = new GraderException(OutOfStep + lastWords);
                if (attempt == GraderProtocol.Attempts)
                    throw _givenUp = new GraderException(
                        FailedRow.Named($"failed {attempt} times in a row, and last {e.Message}{lastWords}", candidates));
            }
        }
    }
}
