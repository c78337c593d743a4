using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Tools;
using SelfJudge.Grains.Judging;
using SelfJudge.Grains.Prompts;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Feedback;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Answering.Replies;

/// <summary>The samples of one prompt, and the tournament among them.</summary>
internal sealed record BestOfN(IReadOnlyList<ReplyPiece> Samples, Bracket Bracket)
{
    public ReplyPiece Champion => Samples[Bracket.Champion];

    /// <summary>Whether its only sample is a person's text.</summary>
    public bool IsByPerson { get; init; }
}

/// <summary>
/// Asks one model of a cluster for replies, verdicts and tournaments. Requests take turns among the model hosts, and what a host that
/// dies leaves undone is asked of another.
/// </summary>
/// <param name="isOneEnough">Whether a single host loads the model and answers everything, as long as it lives.</param>
internal sealed class ModelClient(IGrainFactory grains, SubmittedModel model, bool isOneEnough = false) : IPairJudge, IDisposable
{
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(100);

    private readonly HostPool _hosts = new(grains, ModelsOf(model, isOneEnough), model.JudgeTemplates, isOneEnough);

    private readonly Lock _fitting = new();
    private Task<Probe?>? _probe;
    private int _asked = -1;

    public SubmittedModel Model => model;

    /// <summary>Why its calls keep failing; null if they do not.</summary>
    public string? Retrying => _hosts.Retries.Reason;

    /// <summary>What hosts load for it.</summary>
    public IReadOnlyList<ModelReference> Parts => ModelsOf(model, isOneEnough);

    public ChatFormat Format => field ??= new ChatFormat(model.Encoder()?.Dialogue);

    private PeoplesTexts Recalled => field ??= model.Recalled();

    private PriorRequest? Prior => PriorRequest.Of(model.Prior, model.Reference is [.., var reference] ? reference.Id : null);

    /// <summary>Loads the model, and fits its probe if that is still to be done.</summary>
    /// <exception cref="UserError">There is no model host.</exception>
    public async Task Open()
    {
        await _hosts.Open();
        await Probe();
    }

    public void Dispose() => _hosts.Dispose();

    /// <summary>A request for some samples. The first has the seed itself, so one seed gives one text however it is asked for.</summary>
    public ReplyRequest Request(ReplyPrompt prompt, int samples, ulong seed, SamplingOptions sampling) =>
        new(model.Id, prompt.Turns is { } turns ? prompt with { Turns = Asked(turns) } : prompt,
            [seed, .. DerivedSeeds(seed, samples).Skip(1)], sampling);

    /// <summary>Samples for one prompt of a batch. Every seed is derived, as in training, and a prompt that is too long is cut.</summary>
    public Task<SampleResponse> Sample(IReadOnlyList<Turn> prompt, int samples, ulong seed, SamplingOptions sampling,
        CancellationToken cancellation)
    {
        var request = new SampleRequest(model.Id, Asked(prompt), [.. DerivedSeeds(seed, samples)], sampling, null)
        {
            Steering = ReplySteering.For(model.Card),
            Branch = BranchOf(sampling),
        };
        return Ask(host => grains.GetGrain<IPolicyReplicaGrain>(host).Sample(request, cancellation), cancellation);
    }

    public Task<IReadOnlyList<ReplyPiece>> Reply(ReplyRequest request, CancellationToken cancellation) =>
        Ask(host => grains.GetGrain<IPolicyReplicaGrain>(host).Reply(InFormat(request), cancellation), cancellation);

    /// <summary>The replies as they are drawn. A slow reader does not hold the model back.</summary>
    /// <exception cref="ReplyChangedException">A host took over from one that died, and began differently.</exception>
    public async IAsyncEnumerable<ReplyPiece> Stream(ReplyRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var relay = new ReplyRelay();
        request = InFormat(request);
        var stop = over.Token;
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
    public async Task<BestOfN> Best(ReplyRequest request, CancellationToken cancellation)
    {
        if (request is { CacheSalt: not null, Seeds.Count: > 1 })
            throw new ArgumentException("cache_salt: a judge shares its cache among all requests: ask for one sample, or leave this out");
        var distinct = request.Sampling.Temperature == 0 ? request with { Seeds = [request.Seeds[0]] } : request;
        return await Choose(request, await Reply(distinct, cancellation), null, cancellation);
    }

    /// <summary>Has a prompt grain draw what <see cref="Sample"/> would, and choose among it, as in training and evaluation.</summary>
    /// <param name="key">Names the grain. Callers that use one key at the same time share the work.</param>
    /// <param name="index">The prompt's place in its batch.</param>
    public Task<PromptOutcome> Best(string key, int index, IReadOnlyList<Turn> prompt, int samples, ulong seed, SamplingOptions sampling,
        CancellationToken cancellation) =>
        AskPromptGrain(key, PromptOf(index, prompt, samples, seed, sampling), cancellation);

    /// <summary>Whether a request that names no number of samples gets a <see cref="Rewritten"/> answer.</summary>
    /// <remarks>Some options only mean something for a text that is drawn in one piece.</remarks>
    public bool Rewrites(ReplyRequest request) => request.Steering?.IsBound != true
        && request is { Prompt: { Turns: { } turns, Text: "" }, Alternatives: null, Stop: [] }
        && (model.Rewrites() && request.CacheSalt is null || Recalled.Find(turns) is not null);

    /// <summary>Answers as a batch does: greedily, and if that is doubtful by a tournament and by sentences.</summary>
    public async Task<BestOfN> Rewritten(ReplyRequest request, CancellationToken cancellation)
    {
        // This refuses a prompt that is too long, which a prompt's grain would cut.
        var opening = await Reply(request with { Sampling = request.Sampling with { MaxNewTokens = 1 } }, cancellation);
        if (Recalled.Find(request.Prompt.Turns!) is { } text)
        {
            var end = opening[0].End! with { Finish = FinishReason.Stop };
            return new([new ReplyPiece(0, text, [], end)], Bracket.Of(1, 0)) { IsByPerson = true };
        }
        var asked = PromptOf(0, request.Prompt.Turns!, model.Card!.Samples, request.Seeds[0], request.Sampling);
        var outcome = await AskPromptGrain($"reply/{Guid.NewGuid():N}", asked with { Steering = request.Steering },
            cancellation);
        var ends = outcome.Completions.Select(sample => opening[0].End! with
        {
            Finish = sample.Finish,
            Ids = opening[0].End!.Ids with { Response = sample.Ids },
            LogProb = sample.LogProbs.Sum(),
        });
        return new([.. ends.Select((end, i) => new ReplyPiece(i, outcome.Completions[i].Text, [], end))],
            outcome.Bracket);
    }

    /// <summary>Plays the tournament of a dialogue's whole samples, with the likelihood prior of the model's run.</summary>
    /// <param name="watch">Is shown the bracket now and then while it is played.</param>
    public async Task<BestOfN> Choose(ReplyRequest request, IReadOnlyList<ReplyPiece> samples, Func<Bracket, Task>? watch,
        CancellationToken cancellation)
    {
        var priors = await Priors([.. samples.Select(s => s.End!)], cancellation);
        // The samples continue an answer that the caller may have begun, and the judge reads all of it.
        var answers = samples.Select(sample => model.Graders is null ? sample.End!.Answer ?? request.Prompt.Text + sample.Text
            : ThoughtMarks.Marked(request.Prompt.Text + sample.Text, sample.End!.Answer)).ToList();
        var bracket = await Play(request.Prompt.Turns!, answers, Matches.UnansweredOf(samples.Select(sample => sample.End!.Answer)),
            request.Seeds[0], priors, watch, cancellation);
        return new BestOfN(samples, bracket);
    }

    /// <summary>Plays a tournament among any responses.</summary>
    public Task<Bracket> Play(IReadOnlyList<Turn> turns, IReadOnlyList<string> responses, ulong seed, IReadOnlyList<double>? priors,
        Func<Bracket, Task>? watch, CancellationToken cancellation) => Play(turns, responses, [], seed, priors, watch, cancellation);

    private async Task<Bracket> Play(IReadOnlyList<Turn> turns, IReadOnlyList<string> responses, int[] unanswered, ulong seed,
        IReadOnlyList<double>? priors, Func<Bracket, Task>? watch, CancellationToken cancellation)
    {
        if (responses.Count == 1)
            return Bracket.Of(1, seed);
        var key = $"reply/{Guid.NewGuid():N}";
        var playing = AskJudge((host, probe) => grains.GetGrain<ITournamentGrain>(key).Play(new TournamentRequest
        {
            JudgeHost = host,
            JudgeModel = model.JudgeId,
            Turns = turns,
            Responses = responses,
            Unanswered = unanswered,
            Templates = model.JudgeTemplates,
            Seed = Seeds.Derive(seed, "bracket"),
            Cohort = null,
            Priors = priors,
            Weights = probe,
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
        AskJudge(async (host, probe) => (await new RemoteJudge(grains, host, model.JudgeId, model.JudgeTemplates, probe)
            .Compare(new Candidates(prompt, [first, second]), [(0, 1)], null, cancellation)).OfTwo, cancellation);

    public Task<LogProbsResponse> LogProbs(LogProbsRequest request, CancellationToken cancellation) =>
        Ask(host => grains.GetGrain<IPolicyReplicaGrain>(host).LogProbs(request, cancellation), cancellation);

    private static IReadOnlyList<ModelReference> ModelsOf(SubmittedModel model, bool isOneEnough) =>
    [
        .. model.Chain,
        .. !isOneEnough && model.Prior is { IsUsed: true, Of: PriorModel.Reference } ? model.Reference : [],
        .. new[] { model.Reader }.OfType<ModelReference>(),
    ];

    private IReadOnlyList<Turn> Asked(IReadOnlyList<Turn> prompt) => model.Card?.Task.Asked(prompt) ?? prompt;

    // Its host and its judge's weights are set for each attempt.
    private PromptRequest PromptOf(int index, IReadOnlyList<Turn> prompt, int samples, ulong seed,
        SamplingOptions sampling) => new()
        {
            Index = index,
            Turns = Asked(prompt),
            PolicyHost = "",
            PolicyModel = model.Id,
            JudgeHost = "",
            JudgeModel = model.JudgeId,
            JudgeTemplates = model.JudgeTemplates,
            Samples = samples,
            Sampling = sampling,
            Seed = seed,
            Prior = Prior,
            Steering = ReplySteering.For(model.Card, model.Steering),
            Stop = [.. model.Stop],
            TournamentDoubt = model.TournamentDoubt,
            FrozenAs = $"{model.Id}\n{model.JudgeId}",
            MostCellsOfWhole = model.Card?.MostCellsOfWhole,
            RewriteWithin = model.Rewrites() && model.Stop is [] ? model.Card!.RewriteWithin(sampling) : null,
            Branch = BranchOf(sampling),
        };

    // After self-play, free samples mostly repeat the greedy answer with its fault. Detours always differ from it.
    private double BranchOf(SamplingOptions sampling) =>
        sampling.GreedyFirst && model.Weights() is FaithfulnessScore ? 1 : 0;

    private ReplyRequest InFormat(ReplyRequest request) => request.Prompt is not { Turns: not null, Text: "" } ? request
        : request with { Steering = ReplySteering.For(model.Card, request.Steering) };

    private static IEnumerable<ulong> DerivedSeeds(ulong seed, int samples) =>
        Enumerable.Range(0, samples).Select(i => Seeds.Derive(seed, i));

    private async Task<IReadOnlyList<double>?> Priors(IReadOnlyList<ReplyEnd> samples, CancellationToken cancellation) =>
        samples.Count == 1 || Prior is not { } prior ? null
        : await prior.Weigh([.. samples.Select(s => (s.Ids, s.LogProb))], asked => LogProbs(asked, cancellation));

    // The timeline gets the attempts that came to nothing. One that a later call has joined is not among them.
    private async Task<PromptOutcome> AskPromptGrain(string key, PromptRequest request, CancellationToken cancellation)
    {
        var attempts = new ConcurrentQueue<(string Host, DateTimeOffset At)>();
        var outcome = await AskJudge((host, probe) =>
        {
            attempts.Enqueue((host, TimeProvider.System.GetUtcNow()));
            var scoring = new Scoring(Scorer.None) { Weights = probe };
            var placed = request with { PolicyHost = host, JudgeHost = host, Scoring = scoring };
            return grains.GetGrain<IPromptGrain>(key).Play(placed, cancellation);
        }, cancellation);
        if (outcome.Timeline is not [var first, ..] spans)
            return outcome;
        var lost = attempts.Zip(attempts.Skip(1), (one, next) => new PromptSpan(PromptSpan.Interrupted, one.Host, one.At, next.At));
        return outcome with { Timeline = [.. lost.Where(attempt => attempt.Ended <= first.Began), .. spans] };
    }

    private async Task<T> AskJudge<T>(Func<string, IJudgeWeights?, Task<T>> question, CancellationToken cancellation)
    {
        var probe = await Probe().WaitAsync(cancellation);
        return await Ask(host => question(host, probe ?? model.Weights()), cancellation);
    }

    // One host fits it for all. After a failure, the next request tries again.
    private Task<Probe?> Probe()
    {
        lock (_fitting)
            return _probe is { IsFaulted: false } ? _probe
                : _probe = model.Probe is { LacksRelevance: true } ? Ask(Fit, CancellationToken.None) : Task.FromResult(model.Probe);
    }

    private async Task<Probe?> Fit(string host)
    {
        var probe = model.Probe!;
        await foreach (var (done, fitted) in grains.GetGrain<IComparingGrain>(host).FitRelevance(model.JudgeId, default))
            if (fitted is null)
                Notes.Say($"{RelevanceFit.Activity}, once for this model: {done}/{RelevanceFit.Prompts}");
            else
                probe = probe with { Relevance = fitted.Relevance };
        return probe;
    }

    private Task<T> Ask<T>(Func<string, Task<T>> question, CancellationToken cancellation) =>
        _hosts.Run(isOneEnough ? 0 : Interlocked.Increment(ref _asked) & 0xFFFFFF, question, cancellation).WaitAsync(cancellation);
}
