using System.Runtime.InteropServices;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Evaluation;

/// <summary>Assembles a run's result and report from its stages, its logs and what its evaluation measured.</summary>
internal sealed class RunOutcome(Recipe recipe, RunFolder folder, IReadOnlyList<StageSummary> stages)
{
    private const int TripletsOfStage = 3;

    private readonly List<MetricsRow> _metrics = [.. MetricsLog.Read(folder.Metrics)];

    /// <summary>Adds what the yardstick shows, and the model that the run hands over.</summary>
    public RunResult Choose(RunResult result, PairedScores? scores, ExampleData? task)
    {
        var line = Lineage.Find(folder);
        if (task is not null)
            result = result with { Task = new TaskSummary(recipe, task, scores!).Result() };
        if (recipe.CanBeRejected && result.Task is not { HeldOut: 0 })
            result = result with { Yardstick = scores?.InLine(line!) };
        var samples = RunHistory.Find(folder)?.DriftOf(recipe);
        var handover = new Handover(recipe, result, _metrics, scores, line, samples);
        var chosen = handover.Decide();
        if (handover.IsBehindBest)
            result = result with { Yardstick = result.Yardstick! with { IsBehindBest = true } };
        if (result.Task is not null && recipe.Control is not null)
            result = result with { Task = result.Task with { Conclusion = chosen!.Conclusion } };
        return result with { Handover = chosen, IsRejected = recipe.CanBeRejected && chosen is not null };
    }

    /// <summary>Writes the answers, the report, and last the result, which marks the run as completed.</summary>
    public async Task Write(RunResult result, IReadOnlyList<AnswerRow> answers)
    {
        var chosen = result.Handover;
        if (chosen is not null || recipe.CanBeRejected)
            HandedOverModel.Write(folder, recipe, chosen?.Model ?? recipe.Stages[^1].Name);
        if (result.IsRejected)
            result = result with { Stages = [result.Stages[0] with { Output = folder.InStages(recipe.Stages[0]) }] };
        if (answers.Count > 0)
            AtomicFolder.WriteFile(folder.Answers, string.Concat(answers.Select(a => a.ToJson() + "\n")));
        await Conclude(folder, result);
    }

    /// <summary>Makes the model that a rejected run has trained its result after all.</summary>
    /// <exception cref="RunFolderException">The run was not rejected, or that model is gone.</exception>
    public static async Task Accept(RunFolder run)
    {
        if (!File.Exists(run.Result) || RunResult.Load(run.Result) is not { IsRejected: true } result)
            throw new RunFolderException($"run {run.Name} was not rejected, so there is nothing to accept");
        var recipe = run.LoadRecipe();
        if (!Directory.Exists(run.InStages(recipe.Stages[^1])))
            throw new RunFolderException($"the rejected weights of {run.Name} were pruned: make the run again");
        HandedOverModel.Write(run, recipe, recipe.Stages[^1].Name);
        // Otherwise every later run would be rejected for the loss that the user has accepted.
        var measured = result.Yardstick is null ? null : result.Yardstick with { IsBehindBest = false };
        await Conclude(run, result with { IsRejected = false, Handover = null, Yardstick = measured });
    }

    // Writes a result to every file that tells of it.
    private static async Task Conclude(RunFolder run, RunResult result)
    {
        if (Lineage.Find(run) is { Own: { } own } line)
            (line with { Own = own with { Yardstick = result.Yardstick, IsRejected = result.IsRejected } }).Write(run);
        var report = await HtmlReport.Render(result, [.. MetricsLog.Read(run.Metrics)], [.. BracketLog.Read(run)]);
        AtomicFolder.WriteFile(run.Report, report);
        AtomicFolder.WriteFile(run.Result, result.ToJson());
    }

    // A stage that an earlier version finished has no count of pairs and no baseline.
    private static JudgeResult JudgeOf(string stage, IReadOnlyDictionary<string, double> figures)
    {
        var judge = new JudgeResult(stage, figures["judge/accuracy"], figures["judge/swap_consistency"], figures["judge/position_bias"],
            figures["judge/tie_rate"], figures["judge/ab_mass"],
            figures.Where(f => f.Key.StartsWith(JudgeMetrics.AccuracyOf, StringComparison.Ordinal))
                .ToDictionary(f => f.Key[JudgeMetrics.AccuracyOf.Length..], f => f.Value));
        if (!figures.TryGetValue(JudgeMetrics.Pairs, out var pairs))
            return judge;
        var interval = Estimate.OfShare(judge.Accuracy, (int)pairs);
        return judge with
        {
            Pairs = (int)pairs,
            AccuracyCi95 = [interval.Low, interval.High],
            LengthBaseline = figures[JudgeMetrics.LengthBaseline],
        };
    }

    /// <summary>What the stages and the logs tell.</summary>
    public async Task<RunResult> OfTraining(double seconds)
    {
        var judges = stages.Where(s => s.Judge.Count > 0).Select(s => JudgeOf(s.Name, s.Judge)).ToList();
        var mainJudge = judges.Find(j => recipe.Stages.Any(s => s.Name == j.Stage && s.Spec.TeachesJudging));
        var triplets = stages.Aggregate(TripletCounts.None, (sum, s) => sum + s.Triplets);
        var checks = stages.Where(s => s.JudgeCheck is not null).Select(s => CheckOf(s.Name, JudgeCheck.Of(s.JudgeCheck!))).ToList();
        return new RunResult
        {
            RunId = folder.Name,
            Name = recipe.Name,
            Seed = recipe.Seed,
            TotalSeconds = seconds,
            JudgeAccuracy = mainJudge?.Accuracy,
            JudgeSwapConsistency = mainJudge?.SwapConsistency,
            Stages = [.. stages.Select(s =>
                new StageResult(s.Name, recipe.Stages.Single(r => r.Name == s.Name).Spec.Name, s.Seconds, s.Tokens,
                    s.Tokens / Math.Max(1e-9, s.Seconds), s.TrainedParameters, s.Output, s.ModelStep))],
            Judges = judges,
            JudgeChecks = checks,
            Distance = DistanceOf(_metrics),
            Drift = recipe.Continues is null ? null
                : StoredWatch.OfLastStage(folder, recipe) is { Drift: not null } watch ? $"{watch.Warning}." : null,
            Teaching = TeachingOf(_metrics),
            Health = RunHealth.Of(recipe, checks, _metrics),
            Interruptions = [.. InterruptionLog.Read(folder)],
            Hosts = [.. HostLog.Read(folder)],
            Triplets = triplets,
            SampledTriplets = await SampledTriplets(),
            Recipe = RecipeFile.Render(recipe),
            Environment = new EnvironmentResult(string.Join(", ", stages.Select(s => s.Device).Distinct()), stages.Max(s => s.Workers),
                RuntimeInformation.FrameworkDescription, SelfJudgeCluster.Version),
        };
    }

    private static TeachingResult? TeachingOf(List<MetricsRow> metrics)
    {
        if (metrics.FindLast(row => row.Values.ContainsKey(Lesson.Labels)) is not { Values: var last } end)
            return null;
        var isMeasured = last.TryGetValue(Lesson.Accuracy, out var accuracy);
        return new TeachingResult(end.Stage, (int)last[Lesson.Labels], end.StageStep,
            metrics.Count(row => row.Stage == end.Stage && row.Values.GetValueOrDefault(Lesson.Trusted) == 1), isMeasured ? accuracy : null,
            isMeasured ? [last[Lesson.AccuracyLow], last[Lesson.AccuracyHigh]] : [])
        {
            PreferenceAccuracy = last.TryGetValue(Lesson.PreferenceAccuracy, out var alone) ? alone : null,
        };
    }

    private string JudgeOf(StageRecipe stage) => !recipe.IsProbed(stage) ? recipe.JudgeOf(stage).Called
        : ProbeFile.Find(folder.OutputOf(recipe, stage)) is null ? $"{stage.From}, which did better than the probe" : "the probe";

    private string? DistanceOf(List<MetricsRow> metrics) => string.Join(' ',
        from stage in recipe.Stages
        let kept = stages.FirstOrDefault(summary => summary.Name == stage.Name)?.ModelStep // a stage may have gone back
        let steps = metrics.FindAll(row => row.Stage == stage.Name && !(row.StageStep > kept + 1))
        where recipe.KlOf(stage) is { } target && (steps.Count > 0 || target == 0)
        select recipe.Sampling.Temperature != recipe.UsualSampling.Temperature
            ? "At this batch's temperature, its distance cannot be compared with the target."
            : $"{KlControl.After(stage, recipe.KlOf(stage)!.Value, steps).Outcome}.") is [_, ..] said ? said : null;

    private JudgeCheckResult CheckOf(string stage, JudgeCheck check) =>
        new JudgeCheckResult
        {
            Stage = stage,
            Judge = JudgeOf(recipe.Stages.Single(s => s.Name == stage)),
            Pairs = check.Pairs,
            TrainingPairs = check.TrainingPairs,
            Seconds = check.Seconds,
            Accuracy = check.Accuracy,
            AccuracyCi95 = [check.Interval.Low, check.Interval.High],
            SwapConsistency = check.SwapConsistency,
            PositionBias = check.PositionBias,
            PreferenceAccuracy = check.PreferenceAccuracy,
            TieRate = check.TieRate,
            LengthBaseline = check.LengthBaseline,
            Warning = recipe.Stages.Any(s => s.Name == stage && s.Teacher is not null) ? null
                : check.FindProblem(recipe.Judge.GateSwapConsistency),
        };

    // Takes the first, a middle and the last triplet of every stage that made any.
    private async Task<IReadOnlyList<TripletExample>> SampledTriplets() =>
        [.. (await TripletLog.Stream(folder).DistinctBy(t => (t.Stage, t.Step)).ToListAsync())
            .GroupBy(t => t.Stage).SelectMany(g => g.ToList() is var steps
            ? Enumerable.Range(0, TripletsOfStage).Select(i => i * (steps.Count - 1) / (TripletsOfStage - 1)).Distinct()
                .Select(i => steps[i]) : [])
            .Select(t => new TripletExample
            {
                Stage = t.Stage,
                Step = t.Step,
                Prompt = t.Prompt[^1].Content,
                Chosen = t.Chosen[0].Content,
                Rejected = t.Rejected[0].Content,
                ChosenScore = t.ChosenScore,
                RejectedScore = t.RejectedScore,
                OrdersAgree = t.OrdersAgree,
                Prior = t.Prior,
            })];
}
