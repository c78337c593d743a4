using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// One stage in training: its model on the host, its schedule, its checkpoints and its logs. A step is finished when
/// its checkpoint is on disk, which happens while the next step's samples are drawn.
/// </summary>
internal sealed class StageTraining : IAsyncDisposable
{
    private readonly StageContext _context;
    private readonly IModelHost _host;
    private readonly IPolicyTraining _training;
    private readonly StageBatches _batches;
    private readonly CheckpointStore _checkpoints;
    private readonly StageJournal _journal;
    private readonly HeldOutMeasures _measures;
    private readonly StageWatch _watch;
    private readonly StepMeter _meter;
    private readonly IStageTeacher? _teacher;
    private TrainingSnapshot? _snapshot; // kept to reuse its arrays
    private (int Step, Task<StepMaterial>? Material) _ahead; // the next step's data
    private RestImprovement? _improvement;
    private long _checkpointed;

    private StageTraining(StageContext context, StageJudge judge, PhaseMeter phase, IPolicyTraining training,
        CheckpointStore checkpoints, StageProgress progress)
    {
        _context = context;
        _host = context.Host;
        _training = training;
        _checkpoints = checkpoints;
        _meter = new StepMeter(_host);
        _checkpointed = _host.Time.GetTimestamp();
        Progress = progress;
        Phase = phase;
        Judge = judge;
        _batches = new StageBatches(Recipe, Stage, context.Data, _host.EncoderOf(Policy));
        _journal = new StageJournal(context, RunStep);
        _measures = new HeldOutMeasures(context, Phase);
        _watch = StoredWatch.Of(context.Folder, Recipe, Stage, _journal.Earlier);
        _teacher = Stage.Teacher is null ? null : IStageTeacher.Of(context, judge);
    }

    public Recipe Recipe => _context.Recipe;
    public StageRecipe Stage => _context.Stage;
    public PhaseMeter Phase { get; }
    public StageProgress Progress { get; private set; }

    /// <summary>The model that the stage started from: the reference, and the judge where no other is named.</summary>
    public string InitialModel => _context.InitialModel;

    public StageJudge Judge { get; }

    /// <summary>What it does besides steps, or where a step stands that takes long.</summary>
    public RunPhase? Activity => Phase.Current ?? StepFigures.LongStep(_context, _meter.Before, _meter.Elapsed);

    /// <summary>The epoch under which the stage writes its checkpoints.</summary>
    public required long Epoch { get; init; }
    public string Policy => _training.Policy;
    public long PolicyVersion => _host.VersionOf(_training.Policy);
    public bool IsDone => Progress.Step >= Steps;

    /// <summary>The first judge alarm; null if there is none.</summary>
    public JudgeAlarm? Alarm => _watch.Alarm;

    /// <summary>What the user is told of an alarm; null if none was raised.</summary>
    public string? Warning => _watch.Warning ?? _teacher?.Warning;

    /// <summary>The number of steps that the stage makes.</summary>
    public int Steps => _watch.Steps;

    /// <summary>Ends when every step made so far is finished; fails if a checkpoint cannot be written.</summary>
    public Task Durable { get; private set; } = Task.CompletedTask;

    private long RunStep => _context.StepsBefore + Progress.Step;

    // The seal of the model that the stage started from, if an earlier stage made it.
    private string? StartedFrom { get; init; }

    /// <summary>
    /// Opens a stage from its newest checkpoint, or from the start. <paramref name="warn"/> receives problems from which the opening
    /// recovered.
    /// </summary>
    public static async Task<StageTraining> Open(string runId, RunRequest run, string stageName, IModelHost host, ChatJudges chats,
        DataCatalog catalog, long epochFloor, Action<string> warn)
    {
        var recipe = RequestedRecipes.Of(run);
        var stage = recipe.Stages.Single(s => s.Name == stageName);
        var folder = new RunFolder(run.Folder);
        var data = await catalog.Get(runId, DataRecord.AsBegun(folder, recipe), folder);
        var checkpoints = new CheckpointStore(folder.Checkpoints, recipe.KeepCheckpoints);
        var epoch = checkpoints.TakeOver(epochFloor);
        var initial = await RunModels.EnsureLoaded(host, runId, recipe, folder, stage.From);
        var judge = JudgeCatalog.Of(recipe.JudgeOf(stage), runId, recipe, folder, policy: RunModels.IdOf(runId, stage.Name));
        await JudgeCatalog.Open(judge, host, chats, recipe);
        var training = await StageSpec.Open(host, runId, recipe, stage, folder, judge.Id);
        try
        {
            var progress = StageProgress.None;
            var startedFrom = stage.From is null ? null
                : FolderSeal.HashOf(folder.OutputOf(recipe, recipe.StageNamed(stage.From)));
            if (StageCheckpoint.NewestOf(stageName, startedFrom, recipe, folder, checkpoints, warn) is { } newest)
            {
                progress = StageProgress.FromCounters(newest.State.StageStep, newest.State.Counters);
                if (recipe.Deterministic && !recipe.SharesPasses(stage) && newest.State.Workers != host.Workers)
                    warn($"the checkpoint was made by {newest.State.Workers} workers and the run goes on with {host.Workers}: it will not "
                        + $"repeat bit for bit");
                await training.RestoreAsync(newest.Load());
            }
            await TripletLog.ReopenAsync(folder);
            var context = new StageContext(recipe, stage, folder, data, host, training.Policy, initial);
            var phase = new PhaseMeter(host.Time);
            return new StageTraining(context, new StageJudge(context, chats, phase, judge, runId), phase, training, checkpoints, progress)
            {
                Epoch = epoch,
                StartedFrom = startedFrom,
            };
        }
        catch
        {
            await training.DisposeAsync();
            throw;
        }
    }

    /// <summary>Prepares a stage's judge, and measures it before the first step. Checkpoints keep the result.</summary>
    /// <returns>A warning about the judge; null if it is sound.</returns>
    /// <exception cref="JudgeGateException">The judge is not sound, and the recipe's gate refuses it.</exception>
    public async Task<string?> CheckJudge()
    {
        await Judge.Prepare();
        if (Progress is { Step: 0, JudgeCheck: null } && Stage.Spec.IsRollout)
            Progress = await Judge.Check(Progress);
        await (_teacher?.Begin(Progress) ?? Task.CompletedTask);
        await Judge.LearnRelevance(Progress);
        if (_watch.KeptStep == 0 && _checkpoints.NewestStep is null)
            await BeginCheckpoint(); // Drift may send a continued run back to the weights that it got.
        _meter.Restart();
        return JudgeGate.Warning(Progress.JudgeCheck, Recipe, Stage);
    }

    /// <summary>The next step of a supervised or offline stage.</summary>
    public async Task<IReadOnlyDictionary<string, double>> StepOnData()
    {
        var step = Progress.Step;
        var rate = StageSpec.RateAt(Recipe, Stage, step + 1);
        var material = Stage.Spec.IsRollout ? new StepMaterial { Examples = (await Improvement()).Examples(step) } : await Material(step);
        var objective = StepObjectives.Of(Stage, material)
            ?? throw new InvalidOperationException($"stage {Stage.Name}, step {step + 1} has nothing to learn from");
        var report = await Named(_training.StepAsync(objective, rate));
        return await Commit(StepFigures.Of(report, rate), TripletCounts.None, [], []);
    }

    // A step's material depends only on its number, so the next step's is prepared while the device works on this one.
    private async Task<StepMaterial> Material(int step)
    {
        var material = await (_ahead is { Material: { } prepared } && _ahead.Step == step ? prepared
            : Task.Run(() => _batches.Material(step)));
        _ahead = (step + 1, step + 1 < Stage.Steps ? Task.Run(() => _batches.Material(step + 1)) : null);
        return material;
    }

    /// <summary>Does all that precedes an update: asks the teacher, chooses what to learn, and has shards computed.</summary>
    public async Task<TripletStep> Prepare(IReadOnlyList<TripletBatch> batches, Func<string, IGrader> graders,
        Func<PreferenceObjective, Task<PreferenceObjective>> gather, CancellationToken cancellation)
    {
        if (_watch.OnlyAnswers)
        {
            if (Progress.Step == _watch.AlarmStep)
                await RestoreSelected();
            return new TripletStep(batches, [], 0, null);
        }
        var step = Prepare(batches,
            _teacher is null ? null : await Task.Run(() => _teacher.Teach(Progress, batches, graders, cancellation), cancellation));
        return Stage.Optimizer.Shards > 1 && step.Objective is PreferenceObjective all ? step with { Objective = await gather(all) } : step;
    }

    /// <summary>Whether a step must wait for a person's labels. Such a wait counts toward no step.</summary>
    public bool AwaitsLabels(int step)
    {
        var waits = _teacher?.IsAwaited(step) == true;
        if (waits)
            _meter.Restart();
        return waits;
    }

    /// <summary>What a step has to learn from the triplets of its prompts.</summary>
    public TripletStep Prepare(IReadOnlyList<TripletBatch> batches, Lesson? lesson = null)
    {
        batches = [.. batches.Select(_batches.WithoutHeldOut)];
        var step = TripletStep.Of(Stage, batches, PolicyVersion, Progress.KlCoefficient, lesson, _watch.Distance);
        var objective = _batches.WithReplay(step.Objective, Progress.Step);
        return step with { Objective = StepObjectives.AsSampled(objective, Recipe, Stage, Progress.Step) };
    }

    /// <summary>What a shard of a step adds to its gradient.</summary>
    public Task<ShardGradient> Gradient(PreferenceObjective shard) => _training.GradientAsync(shard);

    /// <summary>
    /// Begins a step on triplets. The step is queued on the device when the call returns. A step whose triplets are all identical or stale
    /// changes nothing, but still counts.
    /// </summary>
    /// <returns>The policy's version once the step is made, and the step.</returns>
    public (long PolicyVersion, Task<IReadOnlyDictionary<string, double>> Step) BeginOnTriplets(TripletStep step, long duplicates)
    {
        var version = PolicyVersion;
        var began = _host.Time.GetUtcNow();
        var rate = StageSpec.RateAt(Recipe, Stage, Progress.Step + 1, step.Pace) * (_watch.Distance?.RateFactor ?? 1);
        var (batches, fresh, stale, objective) = step;
        var gap = SamplerGap.Measure(_host, _training.Policy, version, step);
        var training = objective is null ? null : _training.StepAsync(objective, rate);
        return (training is null ? version : version + 1, Finish());

        async Task<IReadOnlyDictionary<string, double>> Finish()
        {
            var figures = training is null ? [] : StepFigures.Of(await Named(training), rate);
            Add(figures, [.. RolloutFigures.Of(batches, fresh, version), .. RolloutFigures.AsTheOracleSees(fresh)]);
            Add(figures, [.. step.Lesson?.Figures.ToList() ?? [], .. step.Figures, .. await gap, .. Judge.FiguresOf(batches)]);
            Progress = Progress with { LabelsLearned = step.Lesson?.Learned ?? 0 };
            if (objective is PpoObjective ppo)
            {
                var next = Ppo.NextKlCoefficient(ppo.KlCoefficient, figures["objective/kl"], ppo.Responses.Count, Stage.Ppo);
                Progress = Progress with { KlCoefficient = next };
            }
            var trained = fresh.ToHashSet<object>(ReferenceEqualityComparer.Instance);
            return await Commit(figures, new TripletCounts(batches.Sum(b => b.Triplets.Count), fresh.Count, stale,
                batches.Sum(b => b.Identical), duplicates, batches.Sum(b => b.Inconsistent)),
                [.. batches.Select(b => b with { Triplets = [.. b.Triplets.Where(trained.Contains)] })], batches, began);
        }
    }

    // A value that is not finite stops the run. This adds the stage and step to the message.
    private async Task<StepReport> Named(Task<StepReport> step)
    {
        try
        {
            return await step;
        }
        catch (ArithmeticException e)
        {
            throw new ArithmeticException($"stage {Stage.Name}, step {Progress.Step + 1}: {e.Message}", e);
        }
    }

    private async Task<RestImprovement> Improvement()
    {
        await Durable; // the gathered samples are in the log, or wait for the next checkpoint
        return _improvement ??= new RestImprovement(Recipe, Stage,
            [.. _journal.Rewarded.Select(r => new RewardedResponse([.. r.PromptIds], [.. r.ResponseIds], r.Reward))]);
    }

    /// <summary>Counts triplets that were noticed outside a step.</summary>
    public void Count(TripletCounts triplets) => Progress = Progress with { Triplets = Progress.Triplets + triplets };

    /// <summary>Waits for the last checkpoint, measures the model as a judge, and writes it out.</summary>
    public async Task<StageSummary> Finish()
    {
        await RestoreSelected();
        return await new StageEnding(_context, _measures, _batches, Judge).Write(Progress, _watch.SelectedStep ?? Progress.Step);
    }

    private async Task RestoreSelected()
    {
        await Durable;
        _watch.CheckVerdicts();
        if (_watch.SelectedStep is { } selected && selected < Progress.Step)
            await _training.RestoreAsync(_checkpoints.Read(_context.StepsBefore + selected));
    }

    public async ValueTask DisposeAsync()
    {
        await Durable.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_teacher?.Stop() ?? Task.CompletedTask);
        // Closing the logs fails on a full disk, and the model must still be freed.
        try
        {
            await _journal.DisposeAsync();
        }
        finally
        {
            await _training.DisposeAsync();
        }
    }

    /// <summary>Counts the step. On a checkpoint step it starts writing a snapshot, which must finish before the next checkpoint.</summary>
    private async Task<IReadOnlyDictionary<string, double>> Commit(Dictionary<string, double> figures, TripletCounts triplets,
        IReadOnlyList<TripletBatch> trained, IReadOnlyList<TripletBatch> sampled, DateTimeOffset updateBegan = default)
    {
        if (IsMeasuredAfter(Progress.Step + 1))
            Add(figures, await _measures.OfStep());
        var (seconds, tokens, ofHost) = _meter.EndStep(hasSamples: sampled.Count > 0);
        Add(figures, [.. ofHost, new("policy/version", PolicyVersion), new("step_time", seconds)]);
        Progress = Progress with
        {
            Step = Progress.Step + 1,
            Seconds = Progress.Seconds + seconds,
            Tokens = Progress.Tokens + tokens,
            Triplets = Progress.Triplets + triplets
        };
        // Log before the checkpoint, so that every step in a checkpoint is logged even if the process is killed.
        var row = new MetricsRow(RunStep, Stage.Name, Progress.Step, figures);
        _journal.Add(row, trained, sampled, updateBegan);
        _watch.Add(row);
        var isDue = Recipe.CheckpointMinutes > 0 && _host.Time.GetElapsedTime(_checkpointed).TotalMinutes >= Recipe.CheckpointMinutes;
        if (isDue || Progress.Step % Stage.CheckpointEvery == 0 || IsDone || Progress.Step == _watch.KeptStep)
            await BeginCheckpoint();
        return figures;
    }

    private bool IsMeasuredAfter(int step) =>
        step >= Steps ? Stage.Select == ModelSelection.HeldOut : Stage.MeasureEvery > 0 && step % Stage.MeasureEvery == 0;

    private async Task BeginCheckpoint()
    {
        _checkpointed = _host.Time.GetTimestamp();
        await Durable; // from here on nobody reads the previous snapshot
        var snapshot = _snapshot = await _training.SnapshotAsync(_snapshot);
        var state = new CheckpointState(RunStep, Stage.Name, Progress.Step, Epoch, _host.Workers, Progress.ToCounters())
        {
            StartedFrom = StartedFrom,
        };
        var selected = _context.StepsBefore + _watch.KeptStep;
        Durable = _journal.WriteBefore(() => _checkpoints.Write(state, snapshot, selected));
    }

    private static void Add(Dictionary<string, double> figures, IEnumerable<KeyValuePair<string, double>> more)
    {
        foreach (var (name, value) in more)
            figures[name] = value;
    }
}
