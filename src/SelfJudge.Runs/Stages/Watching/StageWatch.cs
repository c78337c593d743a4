using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>Decides from a stage's logged steps when it ends, and which step's model it leaves.</summary>
internal sealed class StageWatch
{
    public const string Score = "held_out/score";

    private const int MostEqualSteps = 3;

    private readonly Recipe _recipe;
    private readonly StageRecipe _stage;
    private readonly bool _watchesJudge;
    private readonly DriftWatch? _drift;
    private IReadOnlyList<MetricsRow> _recent = []; // the steps that the next judge alarm depends on
    private MetricsRow? _best;
    private int _equalSteps;
    private double? _leastUnjudged;
    private string? _equalScores;

    /// <param name="earlier">The steps that the stage has made already.</param>
    /// <param name="inherited">Where the run that this one continues has ended.</param>
    public StageWatch(Recipe recipe, StageRecipe stage, IEnumerable<MetricsRow> earlier, KlState? inherited = null,
        DriftState? line = null)
    {
        _recipe = recipe;
        _stage = stage;
        _watchesJudge = JudgeAlarm.IsWatched(recipe, stage);
        _drift = recipe.StopsOnDrift(stage) ? new DriftWatch(stage, line) : null;
        Distance = recipe.KlOf(stage) is { } target ? new KlControl(stage, target, recipe.Rules.DampsDistance) : null;
        if (inherited is not null)
            Distance?.Continue(inherited);
        foreach (var step in earlier)
            Add(step);
    }

    /// <summary>Null if the stage has no distance to keep.</summary>
    public KlControl? Distance { get; }

    /// <summary>The first judge alarm; null if there is none.</summary>
    public JudgeAlarm? Alarm { get; private set; }

    /// <summary>The drift that ends the stage; null if there is none.</summary>
    public Drift? Drift => _drift?.Alarm;

    /// <summary>The judge alarm that ends the stage; null if there is none.</summary>
    public JudgeAlarm? StoppingAlarm => _stage.StopOnAlarm ? Alarm : null;

    /// <summary>The steps that the stage makes. After an alarm it makes one more, whose samples are already being drawn.</summary>
    public int Steps => _recipe.Batch is null ? Math.Min(_stage.Steps, AlarmStep + 1 ?? int.MaxValue) : _stage.Steps;

    /// <summary>Whether an alarm has ended a batch's learning. Its remaining steps only answer.</summary>
    public bool OnlyAnswers => _recipe.Batch is not null && AlarmStep is not null;

    /// <summary>The step whose alarm ends the learning; null if there is none.</summary>
    public int? AlarmStep => new[] { StoppingAlarm?.Step, Drift?.Step }.Min();

    /// <summary>The step whose model the stage leaves; null for the last.</summary>
    public int? SelectedStep => Chosen ?? (Drift is null ? null : _drift!.SoundStep);

    /// <summary>The step whose checkpoint must be written and kept, because the stage may go back to it.</summary>
    public int? KeptStep => Chosen ?? _drift?.SoundStep;

    /// <summary>Whether a step's answers were written by a model that drift has then ruled out.</summary>
    public bool HasDrifted(int step) => step > SelectedStep + 1 && step <= Drift?.Step + 1;

    /// <summary>The rows of a batch's file that have a prompt, counted from 1.</summary>
    public IEnumerable<int> Rows { get; init; } = [];

    /// <summary>What the user is told of an alarm; null if none was raised.</summary>
    public string? Warning => Drift is not { } drift ? Alarm?.Describe(_stage) ?? _equalScores
        : OnlyAnswers ? $"{_stage.Name}, step {drift.Step}: the samples drift ({drift}). Learning ends, and the model "
            + $"of step {SelectedStep} answers the rest{DriftedRows}"
        : $"{_stage.Name}, step {drift.Step}: the samples drift ({drift}). The stage ends with the next step, and goes back to the model "
            + $"of step {SelectedStep}";

    private string DriftedRows => field ??=
        Rows.Where((_, asked) => HasDrifted(1 + asked / _stage.Prompts)).ToList() is [var first, ..] rows
            ? $". Check the answers of rows {first} to {rows[^1]}, which the drifting model wrote" : "";

    private int? Chosen => _stage.Select switch
    {
        ModelSelection.Health => Alarm?.Step,
        ModelSelection.HeldOut => _best?.StageStep,
        _ => null,
    };

    /// <exception cref="InvalidDataException">An endpoint or graders were asked, and never gave a verdict.</exception>
    public void CheckVerdicts()
    {
        if (_leastUnjudged == 1)
            throw new InvalidDataException($"stage {_stage.Name} learned nothing, because its judge gave no score or "
                + "verdict on any prompt: try the judge with 'compare' or 'data inspect --grader'");
    }

    public void Add(MetricsRow step)
    {
        // The few prompts of a batch's short last step would count as much as a whole step's.
        if (OnlyAnswers || step.StageStep > 1 && _recipe.PromptsAt(_stage, step.StageStep) < _stage.Prompts)
            return;
        if (step.Values.TryGetValue(RolloutFigures.Unjudged, out var share) || step.Values.TryGetValue(GraderScores.Unscored, out share))
            _leastUnjudged = Math.Min(share, _leastUnjudged ?? 1);
        _drift?.Add(step, _recipe.PromptsAt(_stage, step.StageStep));
        Distance?.Add(step);
        _equalSteps = step.Values.GetValueOrDefault(GraderScores.Equal) == 1 ? _equalSteps + 1 : 0;
        // Later in a stage, equal scores mean that the model has learned the task.
        if (_equalSteps == step.StageStep && _equalSteps == Math.Min(MostEqualSteps, _stage.Steps))
            _equalScores = $"{_stage.Name}, step {step.StageStep}: all samples of each prompt have had the same score or none, so nothing "
                + "is learned. The task may be too hard or too easy, answers may be cut off by sampling.max_new_tokens, or the grader may "
                + "read the wrong column. 'data inspect --grader' shows some answers with their scores";
        // A model that has drifted is not chosen, whatever else speaks for it.
        if (Drift is not null)
            return;
        // The later of two equal scores wins, because its model has learned more.
        if (step.Values.TryGetValue(Score, out var score) && score >= (_best?.Values[Score] ?? double.MinValue))
            _best = step;
        _recent = [.. _recent.TakeLast(JudgeAlarm.MostSteps - 1), step];
        if (_watchesJudge)
            Alarm ??= JudgeAlarm.First(_stage, _recent);
    }
}
