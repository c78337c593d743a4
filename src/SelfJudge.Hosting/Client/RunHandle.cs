using System.Runtime.CompilerServices;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>A run or a learning batch that a <see cref="SelfJudgeClient"/> has started.</summary>
public sealed class RunHandle
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250);

    private readonly RunFolder _folder;
    private readonly Task<RunStatus> _following;
    private volatile bool _isToCancel, _isLeft;
    private RunResult? _result;

    internal RunHandle(StartedRun run, IProgress<RunUpdate>? progress)
    {
        _folder = run.Folder;
        Recipe = run.Recipe;
        var page = $"/runs/{Uri.EscapeDataString(_folder.Id)}";
        Page = run.Session.Dashboard is { } own ? PageKey.Link(new Uri(own, page)) : run.Cluster?.PageOf(page);
        _following = LibraryCall.Run(() => Follow(run, progress), progress, CancellationToken.None);
    }

    /// <summary>The run's folder, which names its model wherever a model is asked for.</summary>
    public string Folder => _folder.Path;

    public Recipe Recipe { get; }

    /// <summary>Where a person watches it or gives labels while it runs; null if that is not known.</summary>
    public Uri? Page { get; }

    /// <summary>Waits for the run's end. Cancelling the wait does not stop the run.</summary>
    /// <exception cref="UserError">The run failed.</exception>
    /// <exception cref="OperationCanceledException">The run or the wait was cancelled.</exception>
    public async Task<RunResult> WaitAsync(CancellationToken cancellation = default)
    {
        var status = await _following.WaitAsync(cancellation).ConfigureAwait(false);
        return status.State switch
        {
            RunState.Completed => _result!,
            RunState.Failed => throw new UserError(StartedRun.DescribeFailure(status, _folder)),
            RunState.Running => throw new OperationCanceledException($"run {_folder.Name} goes on in its cluster"),
            _ => throw new OperationCanceledException($"run {_folder.Name} was cancelled, and can be resumed"),
        };
    }

    /// <summary>Stops the run after its current step, and waits for that. It can be resumed.</summary>
    public Task CancelAsync(CancellationToken cancellation = default)
    {
        _isToCancel = true;
        return _following.WaitAsync(cancellation);
    }

    /// <summary>The rows of a batch or a filled sheet in their order, each as soon as it is saved.</summary>
    /// <exception cref="UserError">The run failed, or answers no batch.</exception>
    /// <exception cref="OperationCanceledException">The run or the reading was cancelled.</exception>
    public async IAsyncEnumerable<BatchAnswer> ReadAnswersAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var source = IResultSource.Of(_folder, Recipe)
            ?? throw new UserError($"run {_folder.Name} is no batch, and fills no sheet");
        var next = 0;
        for (var isOver = false; !isOver;)
        {
            await Task.Delay(LookPeriod, WallClock.Time, cancellation).ConfigureAwait(false);
            isOver = _following.IsCompleted;
            await foreach (var (_, row) in source.Read(next).ConfigureAwait(false))
                yield return new BatchAnswer(next++, row.Prompt[^1].Content, row.Response ?? row.Answer, row.Error)
                {
                    Doubt = row.Doubt,
                    Check = row.Check,
                    Hash = row.Hash,
                    IsByPerson = row.ByPerson,
                };
        }
        await WaitAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Ends the following. Whoever waits for the run hears of a failure.</summary>
    internal async Task Leave()
    {
        _isLeft = true;
        await ((Task)_following).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<RunStatus> Follow(StartedRun started, IProgress<RunUpdate>? progress)
    {
        await using var run = started;
        HashSet<string> warnings = [];
        for (RunUpdate? last = null; ; await Task.Delay(LookPeriod, WallClock.Time))
        {
            if (_isToCancel || _isLeft && run.Cluster is null)
                await run.Grain.Cancel();
            var status = await run.GetStatus();
            if (status is { Waiting: null, State: not RunState.Failed, Message: { } said })
                foreach (var warning in said.Split('\n').Where(warnings.Add))
                    progress?.Report(new RunUpdate($"warning: {warning}"));
            var update = RunUpdate.Of(status);
            if (update.Message != last?.Message)
                progress?.Report(last = update);
            if (status.State == RunState.Completed)
                _result = RunResult.FromJson((await run.Grain.GetResult())!);
            if (StartedRun.IsOver(status) || _isLeft && run.Cluster is not null)
                return status;
        }
    }
}
