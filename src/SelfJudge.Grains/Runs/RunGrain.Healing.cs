using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Grains.Runs;

/// <summary>How a run outlives silos. Where its own has died, whoever asks for it next has it live on another; where another silo died that
/// had a part in it, it makes a new start from its last durable step.</summary>
public sealed partial class RunGrain
{
    // A dead silo is asked until it is missed, which takes some seconds.
    private const int Starts = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromSeconds(1);

    // Silos that are replaced one after another interrupt an evaluation again and again; a run that ends each of its silos is to end too.
    private static readonly TimeSpan PatienceWithSilos = TimeSpan.FromMinutes(15);

    private IRunningRunsGrain RunningRuns => GrainFactory.GetGrain<IRunningRunsGrain>(0);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (options.GoesOnByItself && !IsWaiting)
            await RunningRuns.Remove(this.GetPrimaryKeyString());
    }

    // Under way by its state, and nobody executes it since its silo ended: until it is asked for, which is soon, or a silo sees its folder.
    private bool IsWaiting => options.GoesOnByItself && _execution is null && state.State.State is RunState.Running or RunState.Cancelling;

    private string Waiting => $"waiting for a silo that sees {state.State.Request!.Folder}";

    // Where it is waiting: here, if this silo sees as much of it as any, or on another that takes it over.
    private async Task GoOn()
    {
        if (!IsWaiting)
            return;
        var (request, silo) = (state.State.Request!, state.State.Silo);
        try
        {
            var home = await RunHome.FindElsewhere(request, GrainFactory);
            if (!IsWaiting)
                return; // another call has had it go on meanwhile
            if (home is not null)
                MoveTo(home);
            if (home is not null || !RunMarker.IsRun(new RunFolder(request.Folder)))
                return;
            request = RequestedRecipes.AsBegun(request);
            var execution = Execution(request, RequestedRecipes.Check(request), (time.GetUtcNow(),
                $"{silos.Named(silo, null, true) ?? "the run's silo"} ended"));
            if (state.State.State == RunState.Cancelling)
                execution.Cancel();
            await Begin(execution);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or RecipeException)
        {
            await Record(RunState.Failed, e);
        }
    }

    /// <exception cref="SiloUnavailableException">Another silo sees more of it, and has the run when it is asked for again.</exception>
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

    // Another activation has written. It has the run, or it went with its silo: then whoever asks next makes one that knows what it wrote.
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
            catch (Exception e) when (options.GoesOnByItself && !_execution.IsAbandoned && (e is OrleansException || _execution.IsUnderWay
                && e is TimeoutException or StageLeftException or UnknownModelException or FencedException))
            {
                var ended = _execution!;
                if (ended.HasAdvanced)
                    failures = 0;
                if (failures++ == 0)
                    since = time.GetTimestamp();
                if (failures > Starts && time.GetElapsedTime(since) > (silos.LeftLately() is null ? Patience : PatienceWithSilos))
                    throw;
                LogInterrupted(e, this.GetPrimaryKeyString());
                await AModelHost(ended);
                // Where this silo was frozen, another has the run by now, and has written its state: then this one gives way.
                if (!ended.IsAbandoned)
                    await Record(ended.IsCancelRequested ? RunState.Cancelling : RunState.Running, null);
                if (ended.IsAbandoned)
                    return;
                _execution = Execution(ended.Request, ended.Recipe, ended.Interruption ?? (time.GetUtcNow(), CauseOf(e)));
                if (ended.IsCancelRequested)
                    _execution.Cancel();
            }
    }

    // Orleans repeats in its own exceptions what the store's client said, and names the silo that it called; some list those that are left.
    // What a silo took with it is missed without its name.
    private string CauseOf(Exception e)
    {
        var said = string.Join('\n', $"{e}".Split('\n').Where(l => !l.StartsWith("   at ", StringComparison.Ordinal)));
        return options.Store is { } store && said.Contains(store, StringComparison.Ordinal) ? $"the cluster's {store} did not answer"
            : silos.Named(said, GrainContext.Address.SiloAddress, e is SiloUnavailableException or TimeoutException) is not { } silo
                ? $"{silos.LeftLately() ?? "a silo that had a part in the run"} ended"
            : e is TimeoutException ? $"{silo} did not answer in time" : $"{silo} ended";
    }

    // However long it takes until there is one again.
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

/// <summary>What runs of a cluster do when silos die.</summary>
public sealed record RunGrainOptions
{
    /// <summary>Whether they go on by themselves. Where each silo's end is its cluster's, a person has them go on.</summary>
    public bool GoesOnByItself { get; init; }

    /// <summary>What keeps the cluster's state apart from its silos, such as Redis; null where nothing does.</summary>
    public string? Store { get; init; }

    /// <summary>Whether it does not answer at the moment.</summary>
    public Func<bool> IsStoreAway { get; init; } = () => false;

    /// <summary>What runs say meanwhile; null while it answers.</summary>
    public string? WaitingForStore => IsStoreAway() ? $"waiting for the cluster's {Store}" : null;
}
