using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Placement;
using Orleans.Streams;
using Orleans.Streams.Core;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Prompts;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Training;

/// <summary>
/// The learner of a run. It gathers a step's triplets from the stream, makes the step on its silo's model host, and acknowledges the
/// prompts once the step is on disk. It writes under an epoch, so only the later of two activations can write.
/// </summary>
[Reentrant, OnModelHost, Immovable, GrainType("trainer"), ImplicitStreamSubscription(TripletStream.Namespace)]
public sealed partial class TrainerGrain(
    [PersistentState(TrainerState.Name)] IPersistentState<TrainerState> state, IModelHost host, ChatJudges chats,
    DataCatalog catalog, RunInstruments instruments, TrainerGrainOptions options, StateWriter writer,
    ILogger<TrainerGrain> logger)
    : Grain, ITrainerGrain, ITripletReceiver, IStageJudgeGrain, IStreamSubscriptionObserver
{
    private readonly ModelOffers _offers = new();
    private LearnerState _at = LearnerState.Closed;
    private (StageTraining Stage, TripletInbox Inbox)? _open;
    private TaskCompletionSource _changed = new(); // wakes the call that waits for triplets
    private Task _opening = Task.CompletedTask, _stepping = Task.CompletedTask, _acknowledging = Task.CompletedTask;
    private Task _leaving = Task.CompletedTask;
    private Task<StepOutcome>? _outcome; // of the step begun last
    private (long Version, Task<TrainedWeights> Weights)? _published; // the weights that other hosts asked for last

    private string Run => this.GetPrimaryKeyString();
    private (StageTraining Stage, TripletInbox Inbox) Open => _open ?? throw new StageLeftException($"run {Run} has no open stage");
    private StageTraining Stage => Open.Stage;

    private (StageTraining Stage, TripletInbox Inbox) OpenedIn(long? epoch) => epoch is null || epoch == Stage.Epoch ? Open
        : throw new StageLeftException($"run {Run} is carried on by another execution");

    public async Task OnSubscribed(IStreamSubscriptionHandleFactory handleFactory) =>
        await handleFactory.Create<TripletBatch>().ResumeAsync((batch, _) => Receive(batch));

    public async Task<bool> IsOn(SiloAddress silo)
    {
        if (silo.Equals(GrainContext.Address.SiloAddress))
            return true;
        // The grain moves only when no call is under way. A call may still wait for triplets whose prompts died with its caller's silo.
        await LeaveStage();
        MigrateOnIdle();
        return false;
    }

    // One call at a time: a run that is activated on another silo may call again while its earlier call is still loading.
    public Task<StageOpening> OpenStage(StageAssignment assignment)
    {
        var opening = OpenAfter(_opening, assignment);
        _opening = opening;
        return opening;
    }

    private async Task<StageOpening> OpenAfter(Task earlier, StageAssignment assignment)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await LeaveStage();
        // The prompts of a deleted run in the same folder may still send triplets, so its epochs must not come again.
        if (state.State.Epoch == 0 && writer.OutlivesSilos)
            state.State.Epoch = host.Time.GetUtcNow().ToUnixTimeMilliseconds();
        state.State.Epoch++;
        await writer.Write(state, GrainContext);
        var warnings = new List<string>();
        var stage = await StageTraining.Open(Run, assignment.Run, assignment.Stage, host, chats, catalog, state.State.Epoch, warnings.Add);
        try
        {
            _at = _at.Open(stage.Epoch);
        }
        catch
        {
            await stage.DisposeAsync();
            throw;
        }
        _open = (stage, new TripletInbox(assignment.Stage, stage.Epoch, stage.Progress.Step));
        foreach (var warning in warnings)
            LogWarning(Run, warning);
        var opening = OpeningOf(stage, warnings);
        // Files that came from elsewhere may have a higher epoch than this cluster. The next epoch must exceed it even if they are deleted.
        if (opening.Epoch > state.State.Epoch + 1)
        {
            state.State.Epoch = opening.Epoch - 1;
            await writer.Write(state, GrainContext);
        }
        return opening;
    }

    public Task<StageModels> ModelsOf(StageAssignment stage, string id) => _offers.Offer(stage, id);

    public Task<IReadOnlyList<OfferedModel>> ModelsOf(RunRequest run, string? stage, string id) => _offers.Offer(run, stage, id);

    public Task<IReadOnlyList<string>> TemplatesOf(RunRequest run) => Task.FromResult<IReadOnlyList<string>>(
        [.. RecipePaths.Templates(RequestedRecipes.Of(run)).Select(t => ModelFiles.HashOf(t.Path))]);

    public async Task<byte[]> ModelPart(string folder, string file, long from) => await _offers.Part(folder, file, from)
        ?? throw new StageLeftException($"run {Run} does not offer {file} of {folder}, or no longer");

    public Task<RunPhase?> GetPhase() => Task.FromResult(_open?.Stage.Activity);

    Task<Scoring> IStageJudgeGrain.GetScoring(long epoch) => Task.FromResult(OpenedIn(epoch).Stage.Judge.ScoringAt(Stage.Progress));

    Task<bool> IStageJudgeGrain.AwaitsLabels(int step, long epoch) => Task.FromResult(OpenedIn(epoch).Stage.AwaitsLabels(step));

    public async Task<string?> CheckJudge()
    {
        var warning = await Stage.CheckJudge();
        if (warning is not null)
            LogWarning(Run, warning);
        return warning;
    }

    public async Task<StepOutcome> TrainOnData(long? epoch)
    {
        var started = host.Time.GetTimestamp();
        var (stage, _) = OpenedIn(epoch);
        IReadOnlyDictionary<string, double> metrics;
        do
            metrics = await Step(stage, stage.StepOnData());
        while (_at.Epoch == stage.Epoch && !stage.IsDone && host.Time.GetElapsedTime(started) < options.CallLength);
        return Outcome(stage, metrics);
    }

    public async Task<StepBegun> BeginStep(int step, int prompts, long? epoch, IReadOnlyList<StageHost> others,
        CancellationToken cancellation)
    {
        var (stage, inbox) = OpenedIn(epoch);
        _at = _at.Await(step, prompts, stage.Progress.Step);
        try
        {
            await AllHandedOver(step, prompts, stage.Epoch, inbox, cancellation);
        }
        catch
        {
            _at = _at.GiveUp(stage.Epoch);
            throw;
        }
        var batches = inbox.Take(step);
        _at = _at.Begin();
        var shards = new GradientGathering(Run, stage, GrainFactory, host.Time, options.GradientTimeout, () => CheckOpen(stage),
            cancellation);
        var learned = await WithinStep(stage, stage.Prepare(batches, RemoteGrader.OfRun(GrainFactory, Run),
            objective => shards.Gather(objective, others, v => Published(stage, v)), cancellation));
        var (version, training) = stage.BeginOnTriplets(learned, NewDuplicates(inbox));
        _outcome = End();
        // Request the weights before the next samples, so that they are ready when the other hosts ask.
        if (_published is not null)
            _published = (version, host.WeightsAsync(stage.Policy));
        return new StepBegun(step, version, shards.Helpers);

        async Task<StepOutcome> End()
        {
            var metrics = await Step(stage, training);
            _acknowledging = Acknowledgements.Send(GrainFactory, batches, stage.Durable, logger);
            return Outcome(stage, metrics);
        }
    }

    public Task<StepOutcome> FinishStep(int step) => _at.Begun == step && _outcome is { } outcome ? outcome
        : throw new StageLeftException($"step {step} was never begun");

    public async Task<WeightsPart> Weights(long version, int part, long epoch)
    {
        var (stage, _) = OpenedIn(epoch);
        var weights = await Published(stage, version);
        return weights.Version == version ? new WeightsPart(weights.Parts[part], weights.Parts.Count)
            : throw new StageLeftException($"the policy of run {Run} is at version {weights.Version}, and {version} was asked for");
    }

    private Task<TrainedWeights> Published(StageTraining stage, long version)
    {
        if (_published?.Version != version)
            _published = (version, host.WeightsAsync(stage.Policy));
        return _published.Value.Weights;
    }

    public async Task<StageSummary> FinishStage(long? epoch)
    {
        _ = OpenedIn(epoch);
        await _acknowledging;
        // Triplets of the last step may have arrived again since.
        var (stage, inbox) = Open;
        stage.Count(TripletCounts.None with { DuplicatesDropped = NewDuplicates(inbox) });
        var summary = await stage.Finish();
        await LeaveStage();
        return summary;
    }

    public async Task Release(long? epoch)
    {
        if (_open is { } open && open.Stage.Epoch > epoch)
            return;
        try
        {
            await LeaveStage();
        }
        finally
        {
            catalog.Release(Run);
            chats.CloseAll(Run);
            await RunModels.UnloadAll(host, Run);
        }
    }

    public async Task<LoadedModel> EnsureLoaded(RunRequest run, string? stage) =>
        new(host.Name, await RunModels.EnsureLoaded(host, this.GetPrimaryKeyString(), RequestedRecipes.Of(run), new RunFolder(run.Folder),
            stage));

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => LeaveStage();

    private async Task LeaveStage()
    {
        _offers.Withdraw();
        if (_open is { } open)
        {
            _at = _at.Leave();
            _open = null;
            _published = null;
            Changed();
            instruments.Forget(Run);
            _leaving = Close(open.Stage);
        }
        var leaving = _leaving;
        try
        {
            await leaving;
        }
        finally
        {
            if (_leaving == leaving)
                _leaving = Task.CompletedTask;
        }
    }

    public async Task Receive(TripletBatch batch)
    {
        // Without an open stage the trainer neither keeps nor acknowledges a batch, so the prompt sends it again.
        if (_open is not (var stage, var inbox))
            return;
        var arrival = inbox.Add(batch);
        if (arrival == Arrival.Kept && _at.IsComplete(batch.Step, inbox.Arrived(batch.Step)))
            Changed();
        if (LearnerState.IsAnsweredAtOnce(arrival, batch.Step, stage.Progress.Step, stage.Durable.IsCompletedSuccessfully))
            await Acknowledgements.Send(GrainFactory, batch, logger);
    }

    private async Task AllHandedOver(int step, int prompts, long epoch, TripletInbox inbox, CancellationToken cancellation)
    {
        // Count checks instead of time, so that the time in which a machine slept does not count.
        const int Looks = 10;
        for (var looks = 0; _at.HasToWait(epoch, inbox.Arrived(step));)
            try
            {
                await _changed.Task.WaitAsync(options.TripletTimeout / Looks, host.Time, cancellation);
            }
            catch (TimeoutException)
            {
                if (++looks == Looks)
                    throw new TripletsOverdueException(
                        $"step {step}: only {inbox.Arrived(step)} of {prompts} prompts handed over their triplets within "
                            + $"{options.TripletTimeout.TotalSeconds:0} s");
            }
        if (_at.Epoch != epoch)
            throw new StageLeftException($"step {step}: the stage was left while it waited for triplets");
    }

    private void Changed()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource();
        changed.TrySetResult();
    }

    // Closing waits for the step that is under way, so that everything trained is logged.
    private async Task Close(StageTraining stage)
    {
        await _stepping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await stage.DisposeAsync();
    }

    private async Task<IReadOnlyDictionary<string, double>> Step(StageTraining stage, Task<IReadOnlyDictionary<string, double>> step)
    {
        _stepping = step;
        var metrics = await step;
        if (_at.Epoch == stage.Epoch)
            instruments.Record(Run, stage.Stage.Name, metrics);
        ServiceProvider.GetService<GrainActivity>()?.Count(Run, GrainActivity.Made.Steps);
        return metrics;
    }

    private long NewDuplicates(TripletInbox inbox)
    {
        (_at, var duplicates) = _at.Count(inbox.DuplicatesDropped);
        return duplicates;
    }

    private async Task<T> WithinStep<T>(StageTraining stage, Task<T> work)
    {
        _stepping = work; // closing the stage waits for this
        var result = await work;
        CheckOpen(stage);
        return result;
    }

    // Calls interleave at every await, so the stage may have been closed.
    private void CheckOpen(StageTraining stage)
    {
        if (_at.Epoch != stage.Epoch)
            throw new StageLeftException($"run {Run}: the stage was left in the middle of a step");
    }

    private StageOpening OpeningOf(StageTraining stage, List<string> warnings) => new()
    {
        Host = new StageHost(host.Name, stage.Policy, stage.InitialModel, stage.Judge.Model),
        StepsDone = stage.Progress.Step,
        Steps = stage.Steps,
        PolicyVersion = stage.PolicyVersion,
        Triplets = stage.Progress.Triplets,
        Warnings = warnings,
        Seconds = stage.Progress.Seconds,
        Feedback = stage.Judge.Kind,
        Epoch = stage.Epoch,
    };

    private static StepOutcome Outcome(StageTraining stage, IReadOnlyDictionary<string, double> metrics) =>
        new(stage.Progress.Step, stage.PolicyVersion, metrics, stage.Progress.Seconds, stage.Progress.Tokens, stage.Progress.Triplets,
            stage.Steps, stage.Warning);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Run}: {Warning}")]
    private partial void LogWarning(string run, string warning);
}
