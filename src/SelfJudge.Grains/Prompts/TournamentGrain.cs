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
public sealed class TournamentGrain : Grain, ITournamentGrain, IWatchedTournamentGrain
{
    private Bracket? _playing;

    public Task<Bracket?> GetPlaying() => Task.FromResult(_playing);

    public async Task<Bracket> Play(TournamentRequest request, CancellationToken cancellation)
    {
        var matches = new Matches(new RemoteJudge(GrainFactory, request.JudgeHost, request.JudgeModel, request.Templates, request.Probe),
            CompareRequest.CandidatesOf(request.Turns, request.Responses, request.Sampled), request.Priors, request.Cohort)
        {
            Unanswered = request.Unanswered ?? [],
        };
        var key = this.GetPrimaryKeyString();
        var activity = ServiceProvider.GetService<GrainActivity>();
        try
        {
            return await JudgeFeedback.Tournament(matches, request.Seed, request.Pattern, request.Revision, Show, cancellation);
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
            _playing = playing;
            activity?.Play(key, playing.Round + 1);
        }
    }
}
