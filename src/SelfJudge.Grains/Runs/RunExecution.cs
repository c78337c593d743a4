using Orleans.Runtime.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Serving;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Graders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// One execution of a run: it starts from the state of the run's folder and ends when the run completes, is cancelled or fails.
/// </summary>
/// <param name="silos">Null if the run does not continue by itself when a silo dies.</param>
/// <param name="interruption">When and why the previous execution ended, if the run continues by itself.</param>
/// <param name="home">The silo that executes the run, if it has a model host. That host then trains.</param>
internal sealed class RunExecution(string runId, RunRequest request, Recipe recipe, IGrainFactory grains, DataCatalog catalog,
    TimeProvider time, Action<string> warn, SiloWatch? silos, (DateTimeOffset At, string Cause)? interruption, SiloAddress? home)
{
    private static readonly TimeSpan TrainerMoves = TimeSpan.FromMilliseconds(20), Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PhasePeriod = TimeSpan.FromSeconds(2);

    private readonly RunFolder _folder = new(request.Folder);
    private readonly HostLog _hosts = new(new RunFolder(request.Folder));
    private readonly RunProgress _progress = new(recipe, time);
    private readonly TaskCompletionSource _abandoned = new(), _cancelled = new();
    private (DateTimeOffset At, string Cause)? _interruption = interruption;
    private long? _epoch; // of the stage opened last

    public const string NoModelHost = "waiting for a model host that sees the run's folder";

    public RunRequest Request => request;
    public Recipe Recipe => recipe;
    public ChatJudges Judges { get; init; } = new();
    public GraderKind Graders => field ??= Judges.Graders.Storing(new GraderScoreLog(_folder.Grades), Recipe);
    public bool IsOver { get; set; }
    public bool IsCancelled { get; private set; }

    /// <summary>The interruption that is not yet logged in the run's folder.</summary>
    public (DateTimeOffset At, string Cause)? Interruption => _interruption;

    /// <summary>Whether the execution has opened a stage, or continues after an interruption.</summary>
    public bool IsUnderWay { get; private set; } = interruption is not null;

    /// <summary>What the execution is waiting for, in words for its status; null if it is not waiting.</summary>
    public string? Awaited { get; set; }

    /// <summary>Whether it has made a step.</summary>
    public bool HasAdvanced { get; private set; }

    /// <summary>Whether a user has asked to cancel it.</summary>
    public bool IsCancelRequested => _cancelled.Task.IsCompleted;

    /// <summary>Whether another execution has taken over the run.</summary>
    public bool IsAbandoned => _abandoned.Task.IsCompleted;

    private bool IsToEnd => IsCancelRequested || IsAbandoned;

    private IReadOnlyList<JudgeKind> Kinds => Judges.KindsOfRun(Graders, _folder.Grades);

    private ITrainerGrain Trainer => grains.GetGrain<ITrainerGrain>(runId);

    public void Cancel() => _cancelled.TrySetResult();

    /// <summary>Ends the execution as soon as possible, and leaves everything to the one that replaces it.</summary>
    public void Abandon() => _abandoned.TrySetCanceled();

    public async Task Run()
    {
        try
        {
            await RunStages();
        }
        catch (OperationCanceledException) when (IsToEnd)
        {
            IsCancelled = true;
        }
        catch (Exception e)
        {
            // If the folder is gone, that caused the failure, whatever the exception says.
            var isGone = !File.Exists(_folder.Marker);
            // The user must see the failure that ended the run, even if releasing fails too.
            await Release().ConfigureAwait(
                ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            if (isGone)
                throw new RunFolderException(
                    $"the run's folder {_folder.Path} is gone: it was deleted or moved while the run was executed. Where it was moved, go "
                    + $"on with it by 'resume' there ({e.Message})");
            throw;
        }
        finally
        {
            // The trainer may be on another silo, which holds its own copy of the data.
            catalog.Release(runId);
        }
        await Release();
    }

    private async Task Release()
    {
        if (IsAbandoned)
            return;
        try
        {
            await Trainer.Release(_epoch);
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            // The trainer's models ended with its silo. That is no reason to continue a run that has reached its end.
        }
    }

    private async Task RunStages()
    {
        RunPreparation.OpenFolder(_folder, recipe);
        _progress.Continue(FinishedStages.Read(_folder, recipe));
        var remaining = recipe.Stages.Skip(_progress.Finished.Count).ToList();
        _progress.Enter(remaining.FirstOrDefault());
        var data = await RunPreparation.ReadData(runId, _folder, recipe, catalog);
        await Task.Run(() => DataRecord.Keep(_folder, recipe));
        foreach (var note in DataFit.Steps(recipe, data))
            warn(note.Text);
        await RunJudges.Check(recipe, remaining, data, Kinds);
        await TakeOver(data);
        await PlaceTrainer();
        // The history that it has taken over decides the split and the order.
        if (recipe.Continues is not null)
            data = await RunPreparation.ReadData(runId, _folder, recipe, catalog);
        foreach (var stage in remaining)
        {
            _progress.Enter(stage);
            StopIfAsked();
            await RunStage(stage, data);
        }
        if (IsAbandoned)
            return;
        _progress.Enter(null);
        IsUnderWay = true;
        GoOnFrom(0);
        await TripletLog.FinishAsync(_folder);
        await Task.Run(() => Inheritance.Record(_folder, recipe, data));
        using var stop = new CancellationTokenSource();
        var evaluating = new RunEvaluation(runId, request, recipe, _folder, _progress.Finished, data, grains, Kinds,
            _progress.Evaluating, _progress.Warnings.Add, time, stop.Token).Run(() => _progress.Seconds);
        await Task.WhenAny(evaluating, _cancelled.Task, _abandoned.Task);
        await stop.CancelAsync();
        await evaluating;
        if (recipe.ServeAs is { } name && !IsToEnd)
            _progress.Warnings.AddRange(await RunServing.Serve(name, _folder, grains));
    }

    private void StopIfAsked()
    {
        if (IsToEnd)
            throw new OperationCanceledException();
    }

    private async Task TakeOver(TrainingData data)
    {
        var takeover = new Takeover(_folder, recipe);
        while (!IsToEnd && takeover.Awaited is { } run && (Awaited = await EarlierRunWait.Reason(run, grains)) is not null)
            await Task.Delay(Pause, time);
        StopIfAsked();
        await Task.Run(() => takeover.Copy(data));
    }

    // Places the trainer, which writes into the run's folder: on this silo if it has a model host, and otherwise on one that sees the
    // folder.
    private async Task PlaceTrainer()
    {
        while (true)
        {
            StopIfAsked();
            var silo = home ?? await RunHome.FindTrainer(request, grains);
            if (silo is null && !IsUnderWay)
                throw new RunFolderException($"no silo with a model host sees the run's folder {request.Folder}: start one that does");
            Awaited = silo is null ? NoModelHost : null;
            if (silo is not null)
            {
                RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
                if (await Trainer.IsOn(silo))
                    return;
            }
            // A silo that saw the folder before an interruption may come back.
            await Task.Delay(silo is null ? Pause : TrainerMoves, time);
        }
    }

    public RunStatus Status(RunState state, string? message, bool canResume) => _progress.Complete(new RunStatus
    {
        RunId = runId,
        State = state,
        Folder = request.Folder,
        Message = message ?? (state == RunState.Running ? Awaited : null),
        CanResume = canResume,
        Phase = IsOver ? null : _progress.Measuring ?? _progress.Evaluating.Current,
    });

    private void GoOnFrom(int step)
    {
        if (_interruption is not var (at, cause))
            return;
        InterruptionLog.Write(_folder, new InterruptionResult(at, cause, _progress.Activity, step));
        _progress.Warnings.Add($"{cause}; the run went on by itself from step {step} of {_progress.Activity}");
        _interruption = null;
    }

    private async Task RunStage(StageRecipe stage, TrainingData data)
    {
        var opening = await Trainer.OpenStage(new StageAssignment(request, stage.Name));
        _progress.Warnings.AddRange(opening.Warnings);
        IsUnderWay = true;
        _epoch = opening.Epoch;
        GoOnFrom(opening.StepsDone);
        _hosts.Trains(stage.Name, opening.Host.Name);
        _progress.Open(opening);
        var doubt = stage.Spec.IsRollout || recipe.ProbeReader is not null ? await Follow(Trainer.CheckJudge()) : null;
        if (doubt is not null)
            _progress.Warnings.Add(doubt);
        if (stage.Teacher is null)
            WarnOfProbe(stage);
        _progress.BeginSteps();
        var isSkipped = doubt is not null && recipe.IsOnTrial(stage) || stage is { Kl: 0, Teacher: null };
        if (!isSkipped)
            await (stage.Spec.IsRollout ? RunRollouts(stage, data, opening) : RunSteps());
        _progress.Finished.Add(await Follow(Trainer.FinishStage(_epoch)));
        FinishedStages.Write(_folder, _progress.Finished);
        WarnOfProbe(stage);
    }

    private void WarnOfProbe(StageRecipe stage)
    {
        if (recipe.IsProbed(stage) && ProbeFile.Find(_folder.Path) is { } probe)
            _progress.Warnings.AddRange([.. probe.Warnings().Except(_progress.Warnings)]);
    }

    private async Task RunSteps()
    {
        while (_progress.Last!.Step < _progress.Last.Steps)
        {
            StopIfAsked();
            Progress(await Follow(Trainer.TrainOnData(_epoch)));
        }
    }

    // Self-training (section 3.2): the prompts of a step sample, judge and hand over their triplets, and the trainer steps when all have.
    // The next step's prompts start as soon as this step is queued on the device. Their requests run after it, so they sample from the new
    // version and the device does not wait for them.
    private async Task RunRollouts(StageRecipe stage, TrainingData data, StageOpening opening)
    {
        using var abandon = new CancellationTokenSource();
        // A silo that leaves takes its prompts with it. The trainer would wait in vain for their triplets in transit, and the other prompts
        // would wait in vain for their places in cohorts.
        var lost = silos?.Lost(abandon.Token) ?? _abandoned.Task;
        var hosts = new StageHosts(runId, new StageAssignment(request, stage.Name), opening,
            Math.Max(Math.Min(recipe.Rollout.MostHosts, stage.Prompts), stage.Optimizer.Shards),
            grains, time, _progress.Warnings.Add);
        var prompts = new StepPrompts(runId, recipe, stage, data, opening, hosts, _hosts, grains, time);
        var person = stage.Teacher is not { IsPerson: true } ? null : new LabelWait(runId, _folder, stage, time, what => Awaited = what,
            recipe.IsProbed(stage) ? step => grains.GetGrain<IStageJudgeGrain>(runId).AwaitsLabels(step, opening.Epoch) : null);
        try
        {
            await hosts.LookForMore();
            var version = opening.PolicyVersion;
            Task? playing = null;
            // An alarm arrives when the next step's prompts have already started, so the stage ends after that step.
            int Last() => Math.Min(stage.Spec.SamplingSteps(stage), _progress.Last!.Steps);
            for (var step = _progress.Last!.Step + 1; step <= Last(); step++)
            {
                // Following the wait also keeps the trainer's activation, and with it the stage, alive for days.
                if (IsToEnd || person is not null && !await Follow(person.Before(step, _progress.Last.Metrics, () => IsToEnd)))
                    throw new OperationCanceledException();
                if (person is not null)
                    _progress.BeginSteps();
                playing ??= prompts.Play(step, version, abandon.Token);
                var beginning = BeginStep(step, recipe.PromptsAt(stage, step), hosts, playing, abandon.Token);
                await await Follow(Task.WhenAny(FirstFailure.OrAll([playing, beginning]), lost, _abandoned.Task));
                version = (await beginning).PolicyVersion;
                foreach (var (name, failure) in (await beginning).Others)
                    if (failure is null)
                        _hosts.Trains(stage.Name, name);
                    else
                        hosts.DoWithout(name, failure);
                hosts.LookForMoreNowAndThen();
                playing = step < Last() && person is null ? prompts.Play(step + 1, version, abandon.Token) : null;
                Progress(await Follow(Trainer.FinishStep(step)));
            }
            await RunSteps(); // the steps that learn from samples gathered before
        }
        finally
        {
            await abandon.CancelAsync();
            await hosts.Leave();
        }
    }

    // Prompts have no time limit. Triplets are overdue only after all prompts have reported that they sent theirs.
    private async Task<StepBegun> BeginStep(int step, int prompts, StageHosts hosts, Task playing, CancellationToken cancellation)
    {
        while (true)
        {
            var werePlaying = !playing.IsCompleted;
            try
            {
                return await Trainer.BeginStep(step, prompts, _epoch, hosts.Others, cancellation);
            }
            catch (TripletsOverdueException) when (werePlaying)
            {
                cancellation.ThrowIfCancellationRequested();
            }
        }
    }

    private void Progress(StepOutcome outcome)
    {
        _progress.Advance(outcome);
        HasAdvanced = true;
        if (outcome.Alarm is { } alarm && !_progress.Warnings.Contains(alarm))
        {
            _progress.Warnings.Add(alarm);
            warn(alarm);
        }
    }

    // Waits for a call to the trainer, and meanwhile polls the progress of its measuring. Only the call itself can fail the run.
    private async Task<T> Follow<T>(Task<T> call)
    {
        while (await Task.WhenAny(call, Task.Delay(PhasePeriod, time)) != call)
        {
            var asking = Trainer.GetPhase();
            asking.Ignore();
            await Task.WhenAny(call, asking);
            _progress.Measuring = asking.IsCompletedSuccessfully ? await asking : null;
        }
        _progress.Measuring = null;
        return await call;
    }
}
