using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Preferences.Feedback;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Grains.Prompts;

/// <summary>Gets the feedback that a request asks for on one prompt's samples, from the grains that give it.</summary>
/// <param name="key">The key of the prompt's grain, which its tournament has too.</param>
internal sealed class PromptFeedback(IGrainFactory grains, string key, PromptRequest request, SampleResponse sampled,
    CancellationToken cancellation)
{
    private readonly Candidates _candidates = new(request.Turns, [.. sampled.Completions.Select(c => c.JudgedText())]);
    private readonly int[] _unanswered = Matches.UnansweredOf(sampled.Completions.Select(c => c.Answer));
    private readonly Cohort? _cohort = request.Cohort?.For("judge");
    private IJudge _judge = new RemoteJudge(grains, request.JudgeHost, request.JudgeModel, request.JudgeTemplates);

    /// <summary>The rounds of its tournament; null if the samples were scored instead.</summary>
    public List<PromptSpan>? Rounds { get; private set; }

    private string Prompt => request.Turns[^1].Content;

    private PromptScores Scores => field ??= new(grains, request, sampled, _candidates, cancellation);

    private ulong BracketSeed => Seeds.Derive(request.Seed, "bracket");

    private bool RequiresAgreement => request.Training?.RequireAgreement ?? false;

    public async Task<ComparedCompletions> Get()
    {
        var priors = await Priors();
        if (await Scores.Get() is not { } grades)
            return await Compare(priors) with { Figures = Scores.Figures };
        _judge = new GivenGrades(grades);
        var scores = UnansweredLast([.. grades.Select((grade, i) => grade.Values.Average() + (priors?[i] ?? 0))]);
        // In GRPO a grader's score is the reward, as in TRL, and a model's decides matches.
        var plays = request.Feedback is FeedbackKind.Tournament or FeedbackKind.RejectionSampling
            || request.Feedback == FeedbackKind.WinShare && Scores.OfGraders is null;
        var compared = (plays ? await Compare(priors) : ComparedCompletions.Of(scores, [], sampled, Prompt)) with
        {
            Figures = Scores.Figures,
            Scored = request.Scoring?.SendsScores != true ? null
                : [.. sampled.Completions.Select((c, i) =>
                    new ScoredCompletion(sampled.PromptIds, c, grades[i].Values.Average(), scores[i]))],
        };
        compared = Scores.OfGraders is { } graders ? compared.With(graders, sampled) : compared;
        return request.Scoring is not { LearnedTokens: not null } scoring ? compared : compared with
        {
            Triplets = [.. compared.Triplets.Select(t =>
                t with { Chosen = scoring.Learned(t.Chosen), Rejected = scoring.Learned(t.Rejected) })],
        };
    }

    private Task<ComparedCompletions> Compare(IReadOnlyList<double>? priors) => request.Feedback switch
    {
        FeedbackKind.Tournament => PlayBracket(priors),
        FeedbackKind.RejectionSampling => Accept(priors),
        FeedbackKind.WinShare => ShareWins(priors),
        _ => RewardAgainstBlank(priors),
    };

    private async Task<ComparedCompletions> PlayBracket(IReadOnlyList<double>? priors)
    {
        var pattern = request.Training?.Pattern ?? TripletPattern.Final;
        var bracket = await Tournament(pattern, priors);
        return ComparedCompletions.Of(bracket, pattern, RequiresAgreement, sampled, Prompt) with { Priors = priors };
    }

    private async Task<ComparedCompletions> Accept(IReadOnlyList<double>? priors)
    {
        var selection = await JudgeFeedback.RejectionSampling(MatchesOf(priors), request.AcceptanceBeta, request.Seed, request.Revision,
            cancellation);
        return ComparedCompletions.Of(selection, RequiresAgreement, sampled, Prompt);
    }

    private async Task<ComparedCompletions> ShareWins(IReadOnlyList<double>? priors)
    {
        var matches = request.Comparisons == ComparisonStrategy.Bracket
            ? [.. (await Tournament(TripletPattern.Final, priors)).Matches.Select(m => (new Pairing(m.First, m.Second), m.Verdict))]
            : await JudgeFeedback.Group(MatchesOf(priors), request.Comparisons, cancellation);
        return ComparedCompletions.Of(matches, RequiresAgreement, sampled, Prompt);
    }

    private List<double> UnansweredLast(IReadOnlyList<double> rewards) =>
        [.. rewards.Select((reward, i) => _unanswered.Contains(i) ? rewards.Min() - 1 : reward)];

    private Matches MatchesOf(IReadOnlyList<double>? priors) => new(_judge, _candidates, priors, _cohort) { Unanswered = _unanswered };

    private async Task<ComparedCompletions> RewardAgainstBlank(IReadOnlyList<double>? priors)
    {
        var (rewards, verdicts) = await JudgeFeedback.AgainstBlank(_judge, _candidates, priors, _cohort, cancellation);
        return ComparedCompletions.Of(UnansweredLast(rewards), verdicts, sampled, Prompt);
    }

    private Task<Bracket> Tournament(TripletPattern pattern, IReadOnlyList<double>? priors) => _judge is GivenGrades
        ? JudgeFeedback.Tournament(MatchesOf(priors), BracketSeed, pattern, request.Revision, null, cancellation)
        : PlayInGrain(new TournamentRequest
        {
            JudgeHost = request.JudgeHost,
            JudgeModel = request.JudgeModel,
            Turns = request.Turns,
            Responses = _candidates.Texts,
            Templates = request.JudgeTemplates,
            Seed = BracketSeed,
            Cohort = _cohort,
            IsOneOfMany = request.Training is not null,
            Pattern = pattern,
            Priors = priors,
            Revision = request.Revision,
            Sampled = request.JudgeIsReference && !Scores.HasThoughts ? [.. sampled.Completions.Select(IdsOf)] : null,
            Unanswered = _unanswered,
            Weights = request.Scoring?.Weights,
        });

    private async Task<Bracket> PlayInGrain(TournamentRequest tournament)
    {
        (var bracket, Rounds) = await grains.GetGrain<ITimedTournamentGrain>(key).PlayTimed(tournament, cancellation);
        return bracket;
    }

    private async Task<IReadOnlyList<double>?> Priors() => request.Prior is not { } prior ? null
        : await prior.Weigh([.. sampled.Completions.Select(c => (IdsOf(c), c.LogProbs.Sum(p => (double)p)))],
            asked => grains.GetGrain<IPolicyReplicaGrain>(request.PolicyHost).LogProbs(asked, cancellation));

    private ResponseIds IdsOf(Completion completion) => new(sampled.PromptIds, completion.Ids);
}
