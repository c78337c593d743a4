using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Runtime.Placement;
using Orleans.Storage;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// Carries out a run's recipe stage by stage, and knows its status. The run's folder is the source of truth: any process that starts the
/// run again on the same folder continues from its last durable step.
/// </summary>
[Reentrant, OnModelHost(isNeeded: false), GrainType("run")]
public sealed partial class RunGrain([PersistentState("run")] IPersistentState<RunGrainState> state, DataCatalog catalog, TimeProvider time,
    RunGrainOptions options, SiloWatch silos, StateWriter writer, IServiceProvider services, ILogger<RunGrain> logger)
    : Grain, IRunGrain, IRunGradingGrain
{
    private static readonly TimeSpan KeepAlivePeriod = TimeSpan.FromMinutes(1), AnswerLimit = TimeSpan.FromSeconds(5);

    private readonly LoggedStep _logged = new();
    private RunExecution? _execution;
    private IGrainTimer? _keepAlive;
    private Task _recording = Task.CompletedTask;

    public async Task Start(RunRequest request)
    {
        if (_execution is not { IsOver: false })
            await BeWhereItIsSeen(request);
        await GoOn();
        if (IsWaiting && !RunMarker.IsRun(new RunFolder(request.Folder)))
            throw new RunFolderException($"run {this.GetPrimaryKeyString()} is {Waiting}: start one there");
        request = RequestedRecipes.AsBegun(request);
        var (recipe, folder) = (RequestedRecipes.Check(request), new RunFolder(request.Folder));
        if (_execution is { IsOver: false } running)
        {
            if (RunId.RealPath(running.Request.Folder) != RunId.RealPath(request.Folder))
                throw new RunFolderException(
                    $"run {this.GetPrimaryKeyString()} is being executed in {running.Request.Folder}, not in {request.Folder}: start the "
                    + $"other one under another id");
            if (RecipeFile.Render(running.Recipe) != RecipeFile.Render(recipe))
                throw new RunFolderException(
                    $"run {this.GetPrimaryKeyString()} is being executed in {request.Folder} by another recipe: wait for its end, or "
                    + $"start the other recipe in another folder");
            return;
        }
        services.GetRequiredService<ChatJudges>().Graders.CheckRegistered(recipe);
        RunMarker.Claim(folder, RunMarker.Run);
        if (File.Exists(folder.Recipe) && RecipeFile.Render(folder.LoadRecipe()) != RecipeFile.Render(recipe))
            throw new RunFolderException(
                $"{request.Folder} holds a run of another recipe: start this one in another folder, or go on with that one by 'resume "
                + $"{request.Folder}'");
        await Begin(Execution(request, recipe, null));
    }

    private RunExecution Execution(RunRequest request, Recipe recipe, (DateTimeOffset At, string Cause)? interruption) =>
        new(this.GetPrimaryKeyString(), request, recipe, GrainFactory, catalog, time, warning =>
            LogWarning(this.GetPrimaryKeyString(), warning), options.GoesOnByItself ? silos : null, interruption,
            services.GetService<IModelHost>() is null ? null : GrainContext.Address.SiloAddress)
        { Judges = services.GetRequiredService<ChatJudges>() };

    // A store may drop a single write. The list's grain then reads its state again, so asking twice is safe.
    private async Task Enlist()
    {
        try
        {
            await RunningRuns.Add(this.GetPrimaryKeyString());
        }
        catch (OrleansException)
        {
            await RunningRuns.Add(this.GetPrimaryKeyString());
        }
    }

    private async Task Begin(RunExecution execution)
    {
        var before = state.State.State;
        // Set before the first await, so that a second call that arrives meanwhile finds it.
        _execution = execution;
        (state.State.Request, state.State.Silo) = (execution.Request, $"{GrainContext.Address.SiloAddress}");
        try
        {
            if (options.GoesOnByItself)
                await Enlist();
            await Record(execution.IsCancelRequested ? RunState.Cancelling : RunState.Running, null);
        }
        catch
        {
            execution.IsOver = true;
            // Nobody executes the run now. If it was under way, the next call continues it.
            if (!execution.IsAbandoned)
                (_execution, state.State.State) = (null, before);
            throw;
        }
        // A run lasts longer than any call. It continues in this activation's turns, and the timer keeps the activation alive.
        _keepAlive = this.RegisterGrainTimer(() =>
            Task.CompletedTask, new GrainTimerCreationOptions(KeepAlivePeriod, KeepAlivePeriod) { KeepAlive = true });
        RequestContext.Remove(IPlacementDirector.PlacementHintKey); // the hint may have placed the run, but must not place its prompts
        Tell(execution.Interruption is null ? EventLevel.Note : EventLevel.Good, execution.Interruption is null ? "began" : "went on",
            execution.Interruption?.Cause ?? string.Join(", ", execution.Recipe.Stages.Select(s => s.Name)));
        Execute().Ignore();
    }

    private void Tell(EventLevel level, string what, string detail) =>
        services.GetService<GrainActivity>()?.Tell(level, $"Run {RunId.NameOf(state.State.Request!.Folder)} {what}", detail);

    Task<double?[]> IRunGradingGrain.Score(ScoreRequest request, CancellationToken cancellation) => _execution is { IsOver: false } running
        ? request.Ask(running.Graders.Find, cancellation)
        : throw new SiloUnavailableException($"run {this.GetPrimaryKeyString()} is not being executed");

    public async Task Cancel()
    {
        await GoOn(); // so that the run releases what it holds on other silos
        if (IsWaiting)
        {
            await Record(RunState.Cancelled, null);
            await RunningRuns.Remove(this.GetPrimaryKeyString());
        }
        if (_execution is not { IsOver: false })
            return;
        _execution.Cancel();
        await Record(RunState.Cancelling, null);
    }

    public async Task<RunStatus> GetStatus()
    {
        await GoOn();
        // The run has ended only once that is written. Until then another activation may turn out to own it.
        var isWritten = _execution is not { IsOver: true }
            || await Task.WhenAny(_recording, Task.Delay(AnswerLimit, time)) == _recording;
        if (_execution is { IsAbandoned: true })
            throw new SiloUnavailableException($"run {this.GetPrimaryKeyString()} is carried on elsewhere: ask again");
        var reached = isWritten ? state.State.State : RunState.Running;
        var status = _execution?.Status(reached, state.State.Message, !state.State.IsRecipesFault) ?? new RunStatus
        {
            RunId = this.GetPrimaryKeyString(),
            State = state.State.State,
            Folder = state.State.Request?.Folder ?? "",
            Message = IsWaiting ? Waiting : state.State.Message,
            CanResume = !state.State.IsRecipesFault,
        };
        if (status.State == RunState.Running && options.WaitingForStore is { } store)
            return status with { Message = store };
        if (status is { State: RunState.Running, Message: null } && _execution is { HasAdvanced: false })
            status = status with { Message = _retries.Reason };
        // Its user has renamed or removed the folder. Without a folder, a run is listed no more.
        var hasEnded = _execution is not null && status.State is RunState.Completed or RunState.Cancelled;
        if (hasEnded && !Directory.Exists(status.Folder))
            return status with { Folder = "" };
        var stands = status.Waiting is not null || status.State == RunState.Cancelled || _execution is null;
        return stands && status.Folder.Length > 0 ? _logged.Complete(status) : status;
    }

    public async Task<string?> GetResult()
    {
        if (state.State.Request is not { } request)
            return null;
        var folder = new RunFolder(request.Folder);
        if (!RunMarker.IsRun(folder))
            await BeWhereItIsSeen(request);
        return File.Exists(folder.Result) ? await File.ReadAllTextAsync(folder.Result) : null;
    }

    private async Task Execute()
    {
        RunState reached;
        Exception? failure = null;
        try
        {
            await RunToItsEnd();
            reached = _execution!.IsCancelled ? RunState.Cancelled : RunState.Completed;
        }
#pragma warning disable CA1031 // Any failure becomes the run's state, and is logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            (reached, failure) = (RunState.Failed, e);
        }
        // From here on a cancellation must not overwrite the final state.
        _execution!.IsOver = true;
        _keepAlive?.Dispose();
        if (_execution.IsAbandoned)
            return;
        if (failure is not null)
            LogFailed(failure, this.GetPrimaryKeyString());
        Tell(failure is null ? EventLevel.Note : EventLevel.Failure, failure is null ? $"is {reached}".ToLowerInvariant() : "failed",
            failure?.Message ?? "");
        await Record(reached, failure);
        if (options.GoesOnByItself && _execution.IsOver)
            await RunningRuns.Remove(this.GetPrimaryKeyString());
    }

    private Task Record(RunState reached, Exception? failure)
    {
        // The same recipe would again produce a value that is not finite, or a judge that fails its gate.
        (state.State.State, state.State.Message, state.State.IsRecipesFault) =
            (reached, failure?.Message, failure is JudgeGateException or ArithmeticException);
        if (reached is not (RunState.Running or RunState.Cancelling))
            RunHolder.RemoveTemporary(new RunFolder(state.State.Request!.Folder));
        return _recording = WriteAfter(_recording);
    }

    // Calls interleave, and storage would refuse the second of two concurrent writes.
    private async Task WriteAfter(Task earlier)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        try
        {
            await writer.Write(state, GrainContext);
        }
        catch (InconsistentStateException) when (options.GoesOnByItself)
        {
            GiveWay();
            throw;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Run}: {Warning}")]
    private partial void LogWarning(string run, string warning);

    [LoggerMessage(Level = LogLevel.Error, Message = "run {Run} failed")]
    private partial void LogFailed(Exception e, string run);
}

/// <summary>The state that outlives a run's activation.</summary>
[GenerateSerializer, Alias("sj.RunGrainState")]
public sealed class RunGrainState : IOwnedState
{
    [Id(0)]
    public RunRequest? Request { get; set; }
    [Id(1)]
    public RunState State { get; set; }
    [Id(2)]
    public string? Message { get; set; }
    [Id(3)]
    public bool IsRecipesFault { get; set; }

    /// <summary>The address of the silo that executes it, or did so last.</summary>
    [Id(4)]
    public string Silo { get; set; } = "";
    [Id(5)]
    public string Owner { get; set; } = "";
}
