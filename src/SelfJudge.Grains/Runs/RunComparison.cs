using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Judging;
using SelfJudge.World;

namespace SelfJudge.Grains.Runs;

/// <summary>Win rates of a run's policies against its baseline, by the judge that its recipe names.</summary>
internal sealed class RunComparison(string runId, Recipe recipe, EvaluationJudge judge, EvaluationScores scores,
    PolicyScores baseline, ModelAnswers answers, EvaluationPhases phases) : IDisposable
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
        _opened ??= await answers.OpenJudge(judge.Judge, baseline.Name, TaughtForms.OfEvaluation(recipe, judge.Judge));
        var prompts = scores.Prompts;
        var batch = $"{runId}//evaluation/judge/{policy.Name}";
        var judged = await phases.Run($"judging {policy.Name}", prompts.Count, (i, cancellation) => _opened.Compare(
            new Candidates(prompts[i], [policy.Answers[i], baseline.Answers[i]])
            {
                Ids = IsGraded ? new SampledIds([], [scores.IdsOf(policy, i), scores.IdsOf(baseline, i)]) : null,
            }, [(0, 1)], recipe.Deterministic ? new Cohort(batch, prompts.Count, i) : null, cancellation));
        if (IsGraded && ScoreGain.Of(policy.Name, [.. judged.Select(j => j.Grades!)]) is { } gain)
            _gains.Add(gain);
        return [.. judged.Select(j => j.OfTwo)];
    }
}
