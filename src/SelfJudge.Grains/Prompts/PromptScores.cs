using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Prompts;

/// <summary>Asks once for the scores of a prompt's samples, whether graders, a reward model, a pointwise model or a probe give them.
/// </summary>
internal sealed class PromptScores(IGrainFactory grains, PromptRequest request, SampleResponse sampled, Candidates candidates,
    CancellationToken cancellation)
{
    private readonly Scoring _scoring = request.Scoring ?? new Scoring(Scorer.None);

    /// <summary>What each grader said; null if the judge is of another kind.</summary>
    public GraderScores? OfGraders { get; private set; }

    /// <summary>What a step logs of them.</summary>
    public Dictionary<string, double> Figures { get; private set; } = [];

    // The sampled ids are then not what the judge reads.
    public bool HasThoughts => sampled.Completions.Any(c => c.Answer is not null);

    private bool IsLearnedWhole => !sampled.Completions.Any(c => c.Ids.Length > _scoring.LearnedTokens);

    private IEnumerable<Completion> Learned => sampled.Completions.Select(_scoring.Learned);

    private Candidates WithIds => candidates with { Ids = new SampledIds(sampled.PromptIds, [.. sampled.Completions.Select(c => c.Ids)]) };

    /// <summary>A grade for each sample; null if the judge only compares.</summary>
    public async Task<IReadOnlyList<Grade>?> Get()
    {
        var grades = await Ask();
        var watched = _scoring.Guard is not { } guard ? grades
            : await Ask(new RemoteJudge(grains, request.PolicyHost, _scoring.Reference, [], guard), "guard", _scoring.MeasuresKl);
        if (_scoring.WatchesRelevance && watched?.Average(grade => grade.Relevance) is { } relevance)
            Figures[DriftWatch.Relevance] = relevance;
        if (grades is null || !_scoring.MeasuresKl)
            return grades;
        var reference = await ReferenceLogProbs([.. grades.Zip(watched!, (own, other) => own.LogProb ?? other.LogProb).OfType<double>()]);
        Figures[KlControl.Kl] = Learned.Zip(reference, (c, logProb) => c.LogProbs.Sum(p => (double)p) - logProb).Average();
        if (OfGraders is null)
            Figures[KlControl.Score] = grades.Average(grade => grade.Values.Average());
        return [.. grades.Zip(reference, (grade, logProb) => grade with { LogProb = logProb })];
    }

    private async Task<IReadOnlyList<Grade>?> Ask()
    {
        if (GraderSum.Parse(request.JudgeModel) is { } sum)
        {
            OfGraders = await sum.Score(request.Training is { RunId: var run } ? RemoteGrader.OfRun(grains, run)
                : RemoteGrader.OnHost(grains, request.JudgeHost),
                WithIds with { Texts = [.. sampled.Completions.Select(c => c.GradedText())] }, cancellation);
            Figures = OfGraders.Figures().ToDictionary();
            Figures[GraderScores.Equal] = OfGraders.Differ ? 0 : 1;
            return await OfGraders.Grade(candidates, null, cancellation);
        }
        if (_scoring.Scorer == Scorer.RewardModel || request.Feedback == FeedbackKind.RewardModel)
        {
            var asked = new RewardRequest(request.JudgeModel, request.Turns,
                [.. sampled.Completions.Select(c => new RewardCandidate(c.JudgedText(), c.Finish == FinishReason.Stop, c.Ids))],
                request.Cohort?.For("reward"), sampled.PromptIds, HasThoughts ? null : sampled.Tokenizer);
            var rewards = await grains.GetGrain<IJudgeReplicaGrain>(request.JudgeHost).Reward(asked, cancellation);
            return [.. rewards.Select(reward => new Grade([reward]))];
        }
        return _scoring.Scorer == Scorer.None ? null
            : await Ask(new RemoteJudge(grains, request.JudgeHost, request.JudgeModel, request.JudgeTemplates, _scoring.Weights), "judge",
                request is { JudgeIsReference: true, Feedback: FeedbackKind.Tournament });
    }

    private async Task<IReadOnlyList<Grade>> Ask(RemoteJudge judge, string purpose, bool readsLogProbs) =>
        (await judge.Compare(readsLogProbs && !HasThoughts && IsLearnedWhole ? WithIds : candidates, [],
            request.Cohort?.For(purpose), cancellation)).Grades
        ?? throw new InvalidOperationException($"the judge {request.JudgeModel} is said to give scores, and gave none");

    private async Task<List<double>> ReferenceLogProbs(List<double> known)
    {
        if (IsLearnedWhole && known.Count == sampled.Completions.Count)
            return known;
        var asked = new LogProbsRequest(_scoring.Reference,
            [.. Learned.Select(c => new GivenResponse([], "", new ResponseIds(sampled.PromptIds, c.Ids)))], Verbatim: true);
        var read = await grains.GetGrain<IPolicyReplicaGrain>(request.PolicyHost).LogProbs(asked, cancellation);
        return [.. read.Responses.Select(response => response.LogProb)];
    }
}
