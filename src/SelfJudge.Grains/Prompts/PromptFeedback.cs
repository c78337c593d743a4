using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Preferences.Feedback;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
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

    private string Prompt => request.Turns[^1].Content;

    // The sampled ids are then not what the judge reads.
    private bool HasThoughts => sampled.Completions.Any(c => c.Answer is not null);

    private ulong BracketSeed => Seeds.Derive(request.Seed, "bracket");

    private bool RequiresAgreement => request.Training?.RequireAgreement ?? false;

    public async Task<ComparedCompletions> Get()
    {
        var priors = await Priors();
        if (GraderSum.Parse(request.JudgeModel) is not { } graders)
            return await Compare(priors);
        // Graders are asked once, and everything else follows from their scores.
        var ids = new SampledIds(sampled.PromptIds, [.. sampled.Completions.Select(c => c.Ids)]);
        var scores = await graders.Score(Graders(), _candidates with { Ids = ids }, cancellation);
        _judge = scores;
        var compared = request.Feedback is FeedbackKind.Tournament or FeedbackKind.RejectionSampling ? await Compare(priors)
            : Rewarded(scores.Rewards, priors);
        return compared.With(scores, sampled);
    }

    private Task<ComparedCompletions> Compare(IReadOnlyList<double>? priors) => request.Feedback switch
    {
        FeedbackKind.Tournament => PlayBracket(priors),
        FeedbackKind.RejectionSampling => Accept(priors),
        FeedbackKind.WinShare => ShareWins(priors),
        FeedbackKind.RewardModel => Reward(priors),
        _ => RewardAgainstBlank(priors),
    };

    private Func<string, IGrader> Graders() =>
        request.Training is { RunId: var run } ? RemoteGrader.OfRun(grains, run) : RemoteGrader.OnHost(grains, request.JudgeHost);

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

    private async Task<ComparedCompletions> Reward(IReadOnlyList<double>? priors)
    {
        var asked = new RewardRequest(request.JudgeModel, request.Turns,
            [.. sampled.Completions.Select(c => new RewardCandidate(c.JudgedText(), c.Finish == FinishReason.Stop, c.Ids))],
            request.Cohort?.For("reward"), sampled.PromptIds, HasThoughts ? null : sampled.Tokenizer);
        return Rewarded(await grains.GetGrain<IJudgeReplicaGrain>(request.JudgeHost).Reward(asked, cancellation), priors);
    }

    private ComparedCompletions Rewarded(IReadOnlyList<double> rewards, IReadOnlyList<double>? priors) =>
        ComparedCompletions.Of(UnansweredLast(priors is null ? rewards : [.. rewards.Zip(priors, (r, p) => r + p)]), [], sampled, Prompt);

    private List<double> UnansweredLast(IReadOnlyList<double> rewards) =>
        [.. rewards.Select((reward, i) => _unanswered.Contains(i) ? rewards.Min() - 1 : reward)];

    private Matches MatchesOf(IReadOnlyList<double>? priors) => new(_judge, _candidates, priors, _cohort) { Unanswered = _unanswered };

    private async Task<ComparedCompletions> RewardAgainstBlank(IReadOnlyList<double>? priors)
    {
        var (rewards, verdicts) = await JudgeFeedback.AgainstBlank(_judge, _candidates, priors, _cohort, cancellation);
        return ComparedCompletions.Of(UnansweredLast(rewards), verdicts, sampled, Prompt);
    }

    private Task<Bracket> Tournament(TripletPattern pattern, IReadOnlyList<double>? priors) => _judge is GraderScores
        ? JudgeFeedback.Tournament(new Matches(_judge, _candidates, priors, null), BracketSeed, pattern, request.Revision, null,
            cancellation)
        : grains.GetGrain<ITournamentGrain>(key).Play(new TournamentRequest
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
            Sampled = request.JudgeIsReference && !HasThoughts ? [.. sampled.Completions.Select(IdsOf)] : null,
            Unanswered = _unanswered,
        }, cancellation);

    private async Task<IReadOnlyList<double>?> Priors() => request.Prior is not { } prior ? null
        : await prior.Weigh([.. sampled.Completions.Select(c => (IdsOf(c), c.LogProbs.Sum(p => (double)p)))],
            asked => grains.GetGrain<IPolicyReplicaGrain>(request.PolicyHost).LogProbs(asked, cancellation));

    private ResponseIds IdsOf(Completion completion) => new(sampled.PromptIds, completion.Ids);
}
