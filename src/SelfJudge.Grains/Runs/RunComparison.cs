using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Grains.Replicas;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.World;

namespace SelfJudge.Grains.Runs;

/// <summary>Win rates of a run's policies against its baseline, by the judge that its recipe names.</summary>
internal sealed class RunComparison(string runId, RunRequest request, Recipe recipe, EvaluationJudge judge,
    IReadOnlyList<JudgeKind> kinds, IReadOnlyList<IReadOnlyList<Turn>> prompts, PolicyScores baseline, IGrainFactory grains,
    PhaseMeter phase, Func<PolicyScores, int, int[]> idsOf) : IDisposable
{
    private readonly Dictionary<PolicyScores, Estimate> _known = new() { [baseline] = new Estimate(0.5, 0.5, 0.5) };
    private readonly List<PairJudgment> _judgments = [];
    private readonly List<ScoreGain> _gains = [];
    private readonly InconsistentPairs _inconsistent = recipe.Evaluation!.Inconsistent;
    private IJudge? _opened;

    private bool IsGraded => judge.Judge.Kind == GraderSum.Kind;

    /// <summary>The win rate of a policy. The same answers are judged only once.</summary>
    public async Task<Estimate> WinRateOf(PolicyScores policy)
    {
        if (judge.IsOracle)
            return WinRate.Of(policy.Gold, baseline.Gold);
        if (_known.TryGetValue(policy, out var known))
            return known;
        List<PairJudgment> judgments = [.. (await Judge(policy)).Select(j => j.Under(_inconsistent))];
        _judgments.AddRange(judgments);
        return _known[policy] = ComparisonSummary.Of(judgments, 0) is { WinRate: { } rate, WinRateCi95: { } interval }
            ? new Estimate(rate, interval[0], interval[1])
            : throw new InvalidDataException(IsGraded
                ? $"{judge.Name} gave no score to both answers of any prompt, so there is no win rate: try it with 'data inspect --grader'"
                : $"{judge.Description} names neither response in any of its answers, such as "
                + $"'{judgments.SelectMany(j => j.Unreadable).FirstOrDefault()}'");
    }

    /// <summary>Describes the judge, with figures from its verdicts so far.</summary>
    public EvaluationJudgeResult Judge()
    {
        var summary = ComparisonSummary.Of(IsGraded ? [] : _judgments, 0); // a grader sees no order
        return new EvaluationJudgeResult
        {
            Name = judge.Name,
            Description = judge.Description,
            IsIndependent = judge.IsIndependent,
            Judged = _judgments.Count(j => j.Verdict is { Judgments.Count: > 0 }),
            SwapConsistency = summary.SwapConsistency,
            PositionBias = summary.PositionBias,
            JudgeMass = summary.JudgeMass,
            InconsistentRate = summary.InconsistentRate,
            InconsistentPairs = summary.InconsistentRate is null ? null : _inconsistent,
            Scores = _gains.Count > 0 ? _gains : null,
        };
    }

    public void Dispose() => (_opened as IDisposable)?.Dispose();

    private async Task<IReadOnlyList<PairJudgment>> Judge(PolicyScores policy)
    {
        var opened = _opened ??= await Open();
        var batch = $"{runId}//evaluation/judge/{policy.Name}";
        phase.Begin($"judging {policy.Name}", prompts.Count);
        var judged = await FirstFailure.Cancels(cancellation => prompts.Select((prompt, i) => phase.Count(opened.Compare(
            new Candidates(prompt, [policy.Answers[i], baseline.Answers[i]])
            {
                Ids = IsGraded ? new SampledIds([], [idsOf(policy, i), idsOf(baseline, i)]) : null,
            }, [(0, 1)], recipe.Deterministic ? new Cohort(batch, prompts.Count, i) : null, cancellation))));
        if (IsGraded && ScoreGain.Of(policy.Name, [.. judged.Select(j => j.Grades!)]) is { } gain)
            _gains.Add(gain);
        return [.. judged.Select(j => j.OfTwo)];
    }

    private async Task<IJudge> Open()
    {
        if (judge.Judge.Kind is not null)
            return JudgeKind.Of(judge.Judge, kinds).Open(judge.Judge);
        var loaded = await Load(judge.Judge, RunEvaluation.StageOf(baseline.Name), runId, request, grains);
        return new RemoteJudge(grains, loaded.Host, loaded.Id, TaughtForms.OfEvaluation(recipe, judge.Judge),
            judge.Judge == recipe.ProbeReader ? ProbeFile.Find(request.Folder) : null);
    }

    /// <summary>Loads a judge on the trainer's host, which checks a stage's model before it loads it.</summary>
    /// <param name="loadedStage">A stage whose model is there already.</param>
    public static async Task<LoadedModel> Load(JudgeRef judge, string? loadedStage, string runId, RunRequest request, IGrainFactory grains)
    {
        var source = JudgeCatalog.Of(judge, runId, RequestedRecipes.Of(request), new RunFolder(request.Folder));
        var stage = judge switch { JudgeRef.Stage own => own.Of, JudgeRef.Start => null, _ => loadedStage };
        var loaded = await grains.GetGrain<ITrainerGrain>(runId).EnsureLoaded(request, stage);
        foreach (var model in source.Models)
            await grains.GetGrain<IModelLoaderGrain>(loaded.Host).Load(model, owner: null);
        return loaded with { Id = source.Id };
    }
}
