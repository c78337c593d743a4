using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Continuing;

/// <summary>Where a run's last stage has ended, according to its logs.</summary>
internal sealed class RunFigures
{
    private const int StepsOfScore = 8;

    private readonly LineageRun _entry;

    public RunFigures(RunFolder run, Recipe recipe)
    {
        var stage = recipe.Stages[^1];
        var line = Lineage.Find(run);
        var watch = new StageWatch(recipe, stage, [], line?.Kl);
        // The model may be that of an earlier step, or the control's.
        var hasFallenBack = File.Exists(run.Result) && HandedOverModel.StageOf(run, recipe) != stage;
        var kept = hasFallenBack ? -1
            : File.Exists(run.Result) ? RunResult.Load(run.Result).Stages[^1].ModelStep
            : FinishedStages.Read(run, recipe)[^1].ModelStep;
        List<double> scores = [];
        var prompts = 0L;
        foreach (var row in MetricsLog.Read(run.Metrics).Where(row => row.Stage == stage.Name && stage.Spec.IsRollout))
        {
            prompts += recipe.PromptsAt(stage, row.StageStep);
            if (row.StageStep > kept + 1)
                continue;
            watch.Add(row);
            KeptSteps.Add(row);
            if (row.Values.TryGetValue(KlControl.Score, out var score))
                scores.Add(score);
        }
        // What a batch has measured at a temperature of its own does not hold at the line's.
        var reached = watch.Distance?.State;
        Kl = hasFallenBack || recipe.Continues?.Sampling is not null ? line?.Kl : reached;
        var labels = ProbeFile.Find(run.Path)?.Preference?.Pairs
            ?? (line?.Earlier[^1].Labels ?? 0) + new LabelBook(run).Pairs().Count();
        double? mean = scores.Count == 0 ? null : scores.TakeLast(StepsOfScore).Average();
        _entry = new LineageRun(run.Name, run.Path, prompts, labels, mean, reached?.Distance, []);
    }

    public KlState? Kl { get; }

    /// <summary>The steps up to the one that sampled from the model which the run has left.</summary>
    public List<MetricsRow> KeptSteps { get; } = [];

    public LineageRun Entry(IReadOnlyList<string> answers) => _entry with { Answers = answers };
}
