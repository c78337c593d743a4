using SelfJudge.Abstractions;
using SelfJudge.Grains.Training;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>Where an execution of a run stands, and how fast it goes.</summary>
internal sealed class RunProgress(Recipe recipe, TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();
    private StageRecipe _stage = recipe.Stages[0];
    private (long At, int Step) _mark;
    private double _secondsBefore, _tokensPerSecond, _secondsPerStep;

    public List<StageSummary> Finished { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>The name of the stage, or of what follows the last one.</summary>
    public string Activity { get; private set; } = recipe.Stages[0].Name;

    /// <summary>The stage's last step; null before the stage is open.</summary>
    public StepOutcome? Last { get; private set; }

    /// <summary>What the trainer does besides steps.</summary>
    public RunPhase? Measuring { get; set; }

    public PhaseMeter Evaluating { get; } = new(time);

    /// <summary>The time of earlier executions counts only for the steps that were kept.</summary>
    public double Seconds => _secondsBefore + time.GetElapsedTime(_started).TotalSeconds;

    /// <summary>Takes over the stages that earlier executions finished.</summary>
    public void Continue(IReadOnlyList<StageSummary> finished)
    {
        Finished.AddRange(finished);
        _secondsBefore = finished.Sum(s => s.Seconds);
    }

    /// <summary>Enters a stage, or the evaluation after the last one.</summary>
    public void Enter(StageRecipe? stage)
    {
        _stage = stage ?? recipe.Stages[^1];
        Activity = stage?.Name ?? (recipe.Evaluation is null ? "report" : "evaluation");
        Last = null;
        _tokensPerSecond = _secondsPerStep = 0;
    }

    public void Open(StageOpening opening)
    {
        _secondsBefore += opening.Seconds;
        _mark = (time.GetTimestamp(), opening.StepsDone);
        Last = new StepOutcome(opening.StepsDone, opening.PolicyVersion, new Dictionary<string, double>(), 0, 0, opening.Triplets,
            opening.Steps, null);
    }

    /// <summary>Keeps the time so far out of the estimate of a step.</summary>
    public void BeginSteps() => _mark.At = time.GetTimestamp();

    public void Advance(StepOutcome outcome)
    {
        var now = time.GetTimestamp();
        var seconds = time.GetElapsedTime(_mark.At, now).TotalSeconds;
        var tokens = Last!.Tokens == 0 ? 0 : outcome.Tokens - Last.Tokens;
        if (outcome.Step > _mark.Step && seconds > 0)
        {
            // The first step of a stage is slower than the others, and is forgotten at once.
            _secondsPerStep = Smoothed(_mark.Step == 0 ? 0 : _secondsPerStep, seconds / (outcome.Step - _mark.Step));
            if (tokens > 0)
                _tokensPerSecond = Smoothed(_tokensPerSecond, tokens / seconds);
        }
        _mark = (now, outcome.Step);
        Last = outcome;
    }

    /// <summary>Adds the figures to a status, and the warnings if it has no message.</summary>
    public RunStatus Complete(RunStatus status)
    {
        var done = Last?.Step ?? 0;
        return status with
        {
            Name = recipe.Name,
            Stages = [.. recipe.Stages.Select(s => s.Name)],
            Stage = Activity,
            StageIndex = recipe.Stages.ToList().IndexOf(_stage),
            Step = done,
            StageSteps = _stage.Steps,
            Seconds = Seconds,
            TokensPerSecond = _tokensPerSecond,
            SecondsLeft = _secondsPerStep > 0 && Activity == _stage.Name ? (_stage.Steps - done) * _secondsPerStep : null,
            Metrics = Last?.Metrics ?? new Dictionary<string, double>(),
            Triplets = Finished.Aggregate(Last?.Triplets ?? TripletCounts.None, (sum, s) => sum + s.Triplets),
            Message = status.Message ?? (Warnings.Count == 0 ? null : string.Join('\n', Warnings)),
        };
    }

    private static double Smoothed(double before, double now) => before == 0 ? now : 0.7 * before + 0.3 * now;
}
