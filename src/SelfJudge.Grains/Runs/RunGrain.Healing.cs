using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// Lets a run survive the death of silos. If its own silo dies, the next call activates it on another. If another silo that worked for it
/// dies, it restarts from its last durable step.
/// </summary>
public sealed partial class RunGrain
{
    // Calls go to a dead silo until the cluster notices its death, which takes some seconds.
    private const int Starts = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromSeconds(1);

    // A rolling replacement of silos interrupts an evaluation many times. But a run that kills each of its silos must fail eventually.
    private static readonly TimeSpan PatienceWithSilos = TimeSpan.FromMinutes(15);

    private readonly Retries _retries = new(time);

    private IRunningRunsGrain RunningRuns => GrainFactory.GetGrain<IRunningRunsGrain>(0);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (options.GoesOnByItself && !IsWaiting)
            await RunningRuns.Remove(this.GetPrimaryKeyString());
        // The activation that executed the run ended with its silo, and in such a cluster nobody takes over.
        if (!options.GoesOnByItself && state.State.State == RunState.Cancelling)
            state.State.State = RunState.Cancelled;
        if (!options.GoesOnByItself && state.State.State == RunState.Running)
        {
            state.State.State = RunState.Failed;
            state.State.Message = "its silo ended while it ran; resume it to go on from its last checkpoint";
        }
    }

    // The state says that the run is under way, but nobody has executed it since its silo ended. That lasts until the run is called, which
    // happens soon, or until a silo sees its folder.
    private bool IsWaiting => options.GoesOnByItself && _execution is null && state.State.State is RunState.Running or RunState.Cancelling;

    private string Waiting => $"waiting for a silo that sees {state.State.Request!.Folder}";

    // Continues a waiting run: here if this silo sees as much of its files as any other, and otherwise on the silo that sees more.
    private async Task GoOn()
    {
        if (!IsWaiting)
            return;
        var (request, silo) = (state.State.Request!, state.State.Silo);
        try
        {
            var home = await RunHome.FindElsewhere(request, GrainFactory);
            if (!IsWaiting)
                return; // another call has continued the run meanwhile
            if (home is not null)
                MoveTo(home);
            if (home is not null || !RunMarker.IsRun(new RunFolder(request.Folder)))
                return;
            request = RequestedRecipes.AsBegun(request);
            var execution = Execution(request, RequestedRecipes.Check(request),
                (time.GetUtcNow(), CauseOfLeaving(silo)));
            if (state.State.State == RunState.Cancelling)
                execution.Cancel();
            await Begin(execution);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or RecipeException)
        {
            await Record(RunState.Failed, e);
        }
    }

    /// <exception cref="SiloUnavailableException">Another silo sees more of the run's files, and the next call reaches the run
    /// there.</exception>
    private async Task BeWhereItIsSeen(RunRequest request)
    {
        if (await RunHome.FindElsewhere(request, GrainFactory) is not { } home || _execution is { IsOver: false })
            return;
        MoveTo(home);
        throw new SiloUnavailableException($"run {this.GetPrimaryKeyString()} goes over to the silo at {home.Endpoint}, which sees its "
            + "folder or its models: ask again");
    }

    private void MoveTo(SiloAddress silo)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
        MigrateOnIdle();
    }

    // Another activation has written the state. Either it has the run, or it died with its silo; then the next call creates an activation
    // that reads what it wrote.
    private void GiveWay()
    {
        _execution?.Abandon();
        DeactivateOnIdle();
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (options.GoesOnByItself && _execution is { IsOver: false } execution)
            execution.Abandon();
        return Task.CompletedTask;
    }

    private async Task RunToItsEnd()
    {
        for (var (failures, since) = (0, 0L); !_execution!.IsAbandoned;)
            try
            {
                await _execution.Run();
                return;
            }
            catch (Exception e) when (options.GoesOnByItself && !_execution.IsAbandoned && IsInterruption(e))
            {
                var ended = _execution!;
                if (ended.HasAdvanced || options.IsStoreAway())
                    failures = 0;
                if (failures++ == 0)
                {
                    since = time.GetTimestamp();
                    _retries.Succeeded();
                }
                _retries.Failed(e);
                if (failures > Starts && time.GetElapsedTime(since) > (silos.LeftLately() is null ? Patience : PatienceWithSilos))
                    throw;
                LogInterrupted(e, this.GetPrimaryKeyString());
                await AModelHost(ended);
                // If this silo was frozen, another silo has taken over the run and written its state. This activation then gives way.
                if (!ended.IsAbandoned)
                    await Record(ended.IsCancelRequested ? RunState.Cancelling : RunState.Running, null);
                if (ended.IsAbandoned)
                    return;
                _execution = Execution(ended.Request, ended.Recipe, ended.Interruption ?? (time.GetUtcNow(), CauseOf(e)));
                Tell(EventLevel.Good, "went on", _execution.Interruption!.Value.Cause);
                if (ended.IsCancelRequested)
                    _execution.Cancel();
            }
    }

    // A user's cancellation ends the execution without an exception, so any other cancelled call is a lost one.
    private bool IsInterruption(Exception e) =>
        e is OrleansException || _execution!.IsUnderWay && e is TimeoutException or OperationCanceledException
            or StageLeftException or UnknownModelException or FencedException;

    // A living silo loses an activation too, if the directory's entry for it was on a silo that died.
    private string CauseOfLeaving(string silo) =>
        (silos.Named(silo, null, mayLive: false) ?? silos.LeftLately()) is { } ended ? $"{ended} ended"
        : silos.Named(silo, null, mayLive: true) is { } living ? $"{living} lost the run's grain"
        : "the run's silo ended";

    // Orleans' exceptions repeat the message of the store's client and name the silo that was called; some also list the remaining silos.
    // An exception about something that a dead silo held does not name that silo.
    private string CauseOf(Exception e)
    {
        var said = string.Join('\n', $"{e}".Split('\n').Where(l => !l.StartsWith("   at ", StringComparison.Ordinal)));
        return options.Store is { } store && said.Contains(store, StringComparison.Ordinal) ? $"the cluster's {store} did not answer"
            : silos.Named(said, GrainContext.Address.SiloAddress, mayLive: e is TimeoutException) is not { } silo
                ? $"{silos.LeftLately() ?? "a silo that had a part in the run"} ended"
            : e is TimeoutException ? $"{silo} did not answer in time" : $"{silo} ended";
    }

    // Waits without a time limit until the cluster has a model host again.
    private async Task AModelHost(RunExecution waiting)
    {
        do
            await Task.Delay(Pause, time);
        while (waiting is { IsCancelRequested: false, IsAbandoned: false } && (waiting.Awaited = await Lacking()) is not null);

        async Task<string?> Lacking()
        {
            try
            {
                return (await GrainFactory.GetGrain<IModelHostsGrain>(0).List()).Count > 0 ? null : RunExecution.NoModelHost;
            }
            catch (Exception e) when (e is OrleansException or TimeoutException)
            {
                return "waiting for the cluster's silos and store to answer";
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "run {Run} was interrupted, and goes on from its last durable step")]
    private partial void LogInterrupted(Exception e, string run);
}

/// <summary>How the runs of a cluster react when silos die.</summary>
public sealed record RunGrainOptions
{
    /// <summary>Whether runs continue by themselves. If the cluster ends with its silo, a user must resume them.</summary>
    public bool GoesOnByItself { get; init; }

    /// <summary>The name of the server that keeps the cluster's state outside the silos, such as Redis; null if there is none.</summary>
    public string? Store { get; init; }

    /// <summary>Whether the store takes no writes at the moment.</summary>
    public Func<bool> IsStoreAway { get; init; } = () => false;

    /// <summary>The wait for the store in words that name its cause; null if that is not known.</summary>
    internal Func<string?> StoreWait { get; init; } = () => null;

    /// <summary>Gives a full store the room that a deletion needs.</summary>
    internal Action MakeRoom { get; init; } = () => { };

    /// <summary>The status message of runs while the store is away; null while it answers.</summary>
    public string? WaitingForStore => IsStoreAway() ? StoreWait() ?? $"waiting for the cluster's {Store}" : null;
}
