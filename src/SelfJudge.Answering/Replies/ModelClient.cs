using System.Runtime.CompilerServices;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Grains.Prompts;
using SelfJudge.Grains.Replicas;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Answering.Replies;

/// <summary>The samples of one prompt, and the tournament among them.</summary>
internal sealed record Contest(IReadOnlyList<ReplyPiece> Samples, Bracket Bracket)
{
    public ReplyPiece Champion => Samples[Bracket.Champion];
}

/// <summary>
/// Asks one model of a cluster for replies, verdicts and tournaments. Requests take turns among the model hosts, and what a host that
/// dies leaves undone is asked of another.
/// </summary>
/// <param name="isOneEnough">Whether a single host loads the model and answers everything, as long as it lives.</param>
internal sealed class ModelClient(IGrainFactory grains, SubmittedModel model, bool isOneEnough = false) : IPairJudge, IDisposable
{
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(100);

    private readonly HostPool _hosts = new(grains,
        !isOneEnough && model.Prior is { IsUsed: true, Of: PriorModel.Reference } ? [.. model.Chain, .. model.Reference] : model.Chain,
        model.JudgeTemplates, isOneEnough);

    private int _asked = -1;

    public SubmittedModel Model => model;

    /// <summary>Loads the model.</summary>
    /// <exception cref="UserError">There is no model host.</exception>
    public Task Open() => _hosts.Open();

    public void Dispose() => _hosts.Dispose();

    /// <summary>A request for some samples. The first has the seed itself, so one seed gives one text however it is asked for.</summary>
    public ReplyRequest Request(ReplyPrompt prompt, int samples, ulong seed, SamplingOptions sampling) =>
        new(model.Id, prompt, [seed, .. Enumerable.Range(1, samples - 1).Select(i => Seeds.Derive(seed, i))], sampling);

    public Task<IReadOnlyList<ReplyPiece>> Reply(ReplyRequest request, CancellationToken cancellation) =>
        Ask(host => grains.GetGrain<IPolicyReplicaGrain>(host).Reply(request, cancellation), cancellation);

    /// <summary>The replies as they are drawn. A slow reader does not hold the model back.</summary>
    /// <exception cref="ReplyChangedException">A host took over from one that died, and began differently.</exception>
    public async IAsyncEnumerable<ReplyPiece> Stream(ReplyRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var (relay, stop) = (new ReplyRelay(), over.Token);
        var following = Ask(host => relay.Follow(grains.GetGrain<IPolicyReplicaGrain>(host).Stream(request, stop), stop), stop);
        following.Ignore();
        _ = following.ContinueWith(_ => relay.End(), TaskScheduler.Default);
        try
        {
            await foreach (var piece in relay.Pieces.ReadAllAsync(cancellation))
                yield return piece;
            await following;
        }
        finally
        {
            await over.CancelAsync();
        }
    }

    /// <summary>Draws the request's samples, and has the model choose among them.</summary>
    public async Task<Contest> Best(ReplyRequest request, CancellationToken cancellation) => await Choose(request,
        await Reply(request.Sampling.Temperature == 0 ? request with { Seeds = [request.Seeds[0]] } : request, cancellation), null,
        cancellation);

    /// <summary>Plays the tournament of a dialogue's whole samples, with the likelihood prior of the model's run.</summary>
    /// <param name="watch">Is shown the bracket now and then while it is played.</param>
    public async Task<Contest> Choose(ReplyRequest request, IReadOnlyList<ReplyPiece> samples, Func<Bracket, Task>? watch,
        CancellationToken cancellation) => new(samples, await Play(request.Prompt.Turns!, [.. samples.Select(s => s.Text)],
            request.Seeds[0], await Priors([.. samples.Select(s => s.End!)], cancellation), watch, cancellation));

    /// <summary>Plays a tournament among any responses.</summary>
    public async Task<Bracket> Play(IReadOnlyList<Turn> turns, IReadOnlyList<string> responses, ulong seed, IReadOnlyList<double>? priors,
        Func<Bracket, Task>? watch, CancellationToken cancellation)
    {
        if (responses.Count == 1)
            return Bracket.Of(1, seed);
        var key = $"reply/{Guid.NewGuid():N}";
        var playing = Ask(host => grains.GetGrain<ITournamentGrain>(key).Play(new TournamentRequest
        {
            JudgeHost = host,
            JudgeModel = model.Id,
            Turns = turns,
            Responses = responses,
            Templates = model.JudgeTemplates,
            Seed = Seeds.Derive(seed, "bracket"),
            Cohort = null,
            Priors = priors,
        }, cancellation), cancellation);
        while (watch is not null && await Task.WhenAny(playing, Task.Delay(WatchPeriod, CancellationToken.None)) != playing)
        {
            // The look fails if the tournament's silo dies. The tournament is then played again, so that is no reason to give up.
            var look = grains.GetGrain<IWatchedTournamentGrain>(key).GetPlaying();
            await ((Task)look).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (look.IsCompletedSuccessfully && await look is { } bracket)
                await watch(bracket);
        }
        return await playing;
    }

    public Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, CancellationToken cancellation) =>
        Ask(host => new ReplicaJudge(grains.GetGrain<IJudgeReplicaGrain>(host), model.Id, model.JudgeTemplates)
            .Judge(prompt, first, second, cancellation), cancellation);

    public Task<LogProbsResponse> LogProbs(LogProbsRequest request, CancellationToken cancellation) =>
        Ask(host => grains.GetGrain<IPolicyReplicaGrain>(host).LogProbs(request, cancellation), cancellation);

    private async Task<IReadOnlyList<double>?> Priors(IReadOnlyList<ReplyEnd> samples, CancellationToken cancellation)
    {
        if (model.Prior is not { IsUsed: true } prior || samples.Count == 1)
            return null;
        var logProbs = prior.Of == PriorModel.Policy ? samples.Select(s => s.LogProb) : (await LogProbs(new LogProbsRequest(
            model.Reference[^1].Id, [.. samples.Select(s => new GivenResponse([], "", s.Ids))], Verbatim: true), cancellation))
            .Responses.Select(r => r.LogProb);
        return [.. logProbs.Zip(samples, (logProb, s) => MatchPrior.Weigh(prior.Weight, prior.Per, logProb, s.Ids.Response.Length))];
    }

    private Task<T> Ask<T>(Func<string, Task<T>> question, CancellationToken cancellation) =>
        _hosts.Do(isOneEnough ? 0 : Interlocked.Increment(ref _asked) & 0xFFFFFF, question, cancellation).WaitAsync(cancellation);
}
