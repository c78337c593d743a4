using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Preferences.Feedback;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Grains.Prompts;

/// <summary>
/// Plays a bracket, with one request per round, or one in all if the judge grades. It keeps nothing between calls. In training, one
/// activation plays the brackets of the same place in the batch step after step, because activating a grain costs more than the playing.
/// </summary>
[Reentrant, GrainType("tournament")]
public sealed class TournamentGrain : Grain, ITournamentGrain, IWatchedTournamentGrain, ITimedTournamentGrain
{
    private Bracket? _playing;

    public Task<Bracket?> GetPlaying() => Task.FromResult(_playing);

    public async Task<Bracket> Play(TournamentRequest request, CancellationToken cancellation) =>
        (await ((ITimedTournamentGrain)this).PlayTimed(request, cancellation)).Bracket;

    async Task<(Bracket Bracket, List<PromptSpan> Rounds)> ITimedTournamentGrain.PlayTimed(TournamentRequest request,
        CancellationToken cancellation)
    {
        var time = ServiceProvider.GetRequiredService<TimeProvider>();
        var starts = new List<DateTimeOffset>();
        var matches = new Matches(new RemoteJudge(GrainFactory, request.JudgeHost, request.JudgeModel, request.Templates, request.Weights),
            CompareRequest.CandidatesOf(request.Turns, request.Responses, request.Sampled), request.Priors, request.Cohort)
        {
            Unanswered = request.Unanswered ?? [],
        };
        var key = this.GetPrimaryKeyString();
        var activity = ServiceProvider.GetService<GrainActivity>();
        try
        {
            var bracket = await JudgeFeedback.Tournament(matches, request.Seed, request.Pattern, request.Revision, Show, cancellation);
            return (bracket, [.. starts.Select((began, i) => new PromptSpan(i < bracket.Round ? $"Round {i + 1} judged" : "Further pairs",
                request.JudgeHost, began, i + 1 < starts.Count ? starts[i + 1] : time.GetUtcNow()))]);
        }
        finally
        {
            _playing = null;
            activity?.EndTournament(key);
            if (!request.IsOneOfMany)
                DeactivateOnIdle();
        }

        void Show(Bracket playing)
        {
            starts.Add(time.GetUtcNow());
            _playing = playing;
            activity?.Play(key, playing.Round + 1);
        }
    }
}
