using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Serialization;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Prompts;

/// <summary>
/// Handles one prompt in one round. It asks a policy replica for completions, has a tournament play their bracket, and in training streams
/// the triplets to the trainer. The stream may lose them, so the grain keeps them and resends them until the trainer acknowledges them. A
/// run that is resumed, or restarted under the same path, calls with a later epoch: the grain then plays the prompt again with the same
/// seeds and drops the triplets of earlier epochs. In training, one activation serves the same place in the batch step after step, because
/// activating a grain for each prompt costs more than its work. It keeps the triplets of a step that is being written to disk while it
/// plays the next step.
/// </summary>
[Reentrant, GrainType("prompt")]
public sealed partial class PromptGrain(PromptGrainOptions options, Serializer serializer, ILogger<PromptGrain> logger)
    : Grain, IPromptGrain, IWatchedPromptGrain
{
    // A memory stream drops a message above 1 MiB together with all messages read beside it, and delivers up to 128 in one call.
    private const int MostStreamedBytes = 256 << 10;

    private readonly Dictionary<(long Epoch, int Step), Delivery> _unacknowledged = [];
    private ((long Epoch, int Step)? At, Task<PromptOutcome>? Outcome) _play; // At is set in training
    private PromptWait _wait;
    private PromptView? _latest;

    private GrainActivity? Activity => field ??= ServiceProvider.GetService<GrainActivity>();

    private string Key => field ??= this.GetPrimaryKeyString();

    public Task<PromptWait> GetWait() => Task.FromResult(_wait);

    public async Task<PromptView?> GetLatest()
    {
        if (_wait != PromptWait.Judge || _latest is not { } judged)
            return _latest;
        var playing = await GrainFactory.GetGrain<IWatchedTournamentGrain>(this.GetPrimaryKeyString()).GetPlaying();
        // The grain may have moved on to other samples during the call.
        return ReferenceEquals(judged, _latest) ? judged with { Bracket = playing } : _latest;
    }

    public async Task<PromptOutcome> Play(PromptRequest request, CancellationToken cancellation)
    {
        while (true)
        {
            var at = request.Training is { } training ? (training.Epoch, training.Step) : ((long Epoch, int Step)?)null;
            var play = _play.At == at ? _play.Outcome : null;
            var isOwn = play is null or { IsFaulted: true } or { IsCanceled: true }
                || play.IsCompleted && IsStale((await play).Completions, request);
            if (isOwn)
            {
                foreach (var handedOver in _unacknowledged.Keys.Where(k => k == at || k.Epoch < at?.Epoch).ToList())
                    Forget(handedOver);
                _play = (at, play = PlayOnce(request, cancellation));
            }
            else if (at is { } played && _unacknowledged.TryGetValue(played, out var delivery))
                await Publish(delivery.Batch);
            try
            {
                var outcome = await play!;
                if (request.Training is null)
                    DeactivateOnIdle();
                return outcome;
            }
            catch (OperationCanceledException) when (!isOwn && !cancellation.IsCancellationRequested)
            {
                // The first caller has cancelled, but this caller still wants the result.
            }
        }
    }

    public Task Acknowledge(int step, long epoch)
    {
        Forget((epoch, step));
        // If this step is requested again, the grain samples again.
        if (_play.At == (epoch, step))
        {
            _play = default;
            Activity?.End(Key);
        }
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        Activity?.End(Key);
        return Task.CompletedTask;
    }

    private async Task<PromptOutcome> PlayOnce(PromptRequest request, CancellationToken cancellation)
    {
        Activity?.Begin(Key, request);
        try
        {
            return await SampleAndCompare(PromptRewriting.Prepared(request), cancellation);
        }
        catch
        {
            Activity?.End(Key);
            if (request.Training is null)
                DeactivateOnIdle();
            throw;
        }
    }

    private async Task<PromptOutcome> SampleAndCompare(PromptRequest request, CancellationToken cancellation)
    {
        var job = GrainActivity.JobOf(Key);
        _wait = PromptWait.Samples;
        var time = ServiceProvider.GetRequiredService<TimeProvider>();
        var rewriting = new PromptRewriting(GrainFactory, Key, request, time, cancellation);
        var sampled = await rewriting.OfLongRow();
        if (sampled is null)
        {
            var began = time.GetUtcNow();
            sampled = await Sample(request, cancellation);
            rewriting.Rounds.Add(new("Sampled", request.PolicyHost, began, time.GetUtcNow()));
            sampled = await rewriting.Extend(sampled);
        }
        PromptSpan[] written = [.. rewriting.Rounds];
        var view = new PromptView(request.Training?.Step ?? 0, request.Index, request.Turns, sampled.Completions, null);
        _wait = PromptWait.Judge;
        _latest = view with { Timeline = written };
        Activity?.Count(job, GrainActivity.Made.Samples, sampled.Completions.Count);
        Activity?.Enter(Key, PromptPhase.Judging);
        // Rows need different numbers of rounds to be rewritten, so none waits for the others.
        var judged = request.Rewriter is null ? request : request with { Cohort = null };
        var feedback = new PromptFeedback(GrainFactory, Key, judged, sampled, cancellation);
        var compared = await feedback.Get();
        if (request.Training is not null)
            compared = compared with { Triplets = rewriting.WithGroups(compared.Triplets) };
        var scoring = new PromptSpan("Scored", request.JudgeHost, written[^1].Ended, time.GetUtcNow());
        PromptSpan[] timeline = [.. written, .. feedback.Rounds ?? [scoring]];
        _wait = PromptWait.Trainer;
        Activity?.Count(job, GrainActivity.Made.Prompts);
        Activity?.Count(job, GrainActivity.Made.Matches, compared.Verdicts.Count);
        Activity?.Count(job, GrainActivity.Made.Triplets, request.Training is null ? 0 : compared.Triplets.Count);
        Activity?.Enter(Key, PromptPhase.Delivered);
        var played = request.Feedback == FeedbackKind.Tournament ? compared.Bracket : null;
        _latest = view with { Bracket = played, Timeline = timeline };
        if (request.Training is { } training)
        {
            var batch = new TripletBatch
            {
                RunId = training.RunId,
                Stage = training.Stage,
                Epoch = training.Epoch,
                Step = training.Step,
                PromptIndex = request.Index,
                PromptGrain = this.GetPrimaryKeyString(),
                Triplets = compared.Triplets,
                Identical = compared.Identical,
                Verdicts = compared.Verdicts,
                Completions = Summary(sampled.Completions),
                Rewarded = compared.Rewarded,
                Inconsistent = compared.Inconsistent,
                Figures = PromptFigures.Of(request.Turns[^1].Content, sampled.Completions, compared.Bracket,
                    request.Scoring?.Rules).Concat(compared.Figures).ToDictionary(),
                Scored = compared.Scored,
                Openings = request.Scoring?.WatchesRelevance != true ? null
                    : [.. sampled.Completions.Select(c => Degeneration.Opening(c.JudgedText()))],
                Shown = request.Index >= training.ShownPrompts ? null : new ShownPrompt(sampled.Completions, played)
                {
                    PromptIds = sampled.PromptIds,
                    Timeline = timeline,
                    Scores = compared.Scores?.Totals.ToList(),
                },
            };
            var delivery = _unacknowledged[(training.Epoch, training.Step)] = new Delivery(batch);
            var again = new GrainTimerCreationOptions(options.ResendAfter, options.ResendAfter) { Interleave = true, KeepAlive = true };
            delivery.Timer = this.RegisterGrainTimer(Resend, delivery, again);
            await Publish(batch);
        }
        return new PromptOutcome(request.Index, sampled.Completions, compared.Bracket, compared.Priors)
        {
            Scores = compared.Scores?.Totals.ToList(),
            Timeline = timeline,
        };
    }

    // Checks that samples are on-policy: it samples again if the policy version is too old. The trainer checks the versions once more.
    private async Task<SampleResponse> Sample(PromptRequest request, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            // A second attempt joins no cohort, because the other prompts of the batch may already have their samples.
            var asked = attempt > 1 ? request with { Cohort = null } : request;
            var sampled = await SamplingByDoubt.Sample(GrainFactory, asked, cancellation);
            if (attempt == options.SampleAttempts || !IsStale(sampled.Completions, request))
                return sampled;
            LogStale(this.GetPrimaryKeyString(), sampled.Completions.Min(c => c.PolicyVersion), request.Training!.PolicyVersion);
        }
    }

    private static bool IsStale(IReadOnlyList<Completion> completions, PromptRequest request) =>
        request.Training is { MaxStaleness: { } allowed } training
            && training.PolicyVersion - completions.Min(c => c.PolicyVersion) > allowed;

    private static CompletionSummary Summary(IReadOnlyList<Completion> completions) =>
        new(completions.Count, completions.Sum(c => c.Ids.Length), completions.Min(c => c.Ids.Length), completions.Max(c => c.Ids.Length),
        completions.Count(c => c.Finish == FinishReason.Stop), -completions.Sum(c => c.LogProbs.Sum(p => (double)p)));

    private async Task Resend(Delivery delivery, CancellationToken cancellation)
    {
        if (_unacknowledged.GetValueOrDefault((delivery.Batch.Epoch, delivery.Batch.Step)) != delivery)
            return;
        if (++delivery.Resent <= options.ResendLimit)
        {
            await Publish(delivery.Batch);
            return;
        }
        // The run has ended silently, or failed and was abandoned. If the prompt is played again, the same seeds give the same samples.
        LogGivenUp(this.GetPrimaryKeyString(), options.ResendLimit);
        await Acknowledge(delivery.Batch.Step, delivery.Batch.Epoch);
        if (_unacknowledged.Count == 0 && _play.Outcome is not { IsCompleted: false })
            DeactivateOnIdle();
    }

    private Task Publish(TripletBatch batch) => serializer.SerializeToArray(batch).Length > MostStreamedBytes
        ? GrainFactory.GetGrain<ITripletReceiver>(batch.RunId).Receive(batch)
        : this.GetStreamProvider(TripletStream.Provider).GetStream<TripletBatch>(TripletStream.Of(batch.RunId)).OnNextAsync(batch);

    private void Forget((long Epoch, int Step) handedOver)
    {
        if (_unacknowledged.Remove(handedOver, out var delivery))
            delivery.Timer?.Dispose();
    }

    private sealed class Delivery(TripletBatch batch)
    {
        public TripletBatch Batch { get; } = batch;
        public IGrainTimer? Timer { get; set; }
        public int Resent { get; set; }
    }

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "{Prompt}: sampled from policy version {Version}, but the step is to learn from version {Wanted}; sampling again")]
    private partial void LogStale(string prompt, long version, long wanted);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "{Prompt}: no trainer has acknowledged its triplets after {Count} repetitions; dropping them")]
    private partial void LogGivenUp(string prompt, int count);
}

/// <summary>How prompt grains wait and retry.</summary>
public sealed record PromptGrainOptions
{
    /// <summary>The grain resends triplets that are not acknowledged within this time.</summary>
    public TimeSpan ResendAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many times the grain resends triplets before it gives up on its trainer. The default amounts to an hour.</summary>
    public int ResendLimit { get; init; } = 360;

    /// <summary>The most sampling attempts while completions are stale. The grain then sends them, and the trainer refuses them.</summary>
    public int SampleAttempts { get; init; } = 3;
}

/// <summary>The stream of preference triplets, one per run.</summary>
public static class TripletStream
{
    public const string Provider = "triplets";
    public const string Namespace = "triplets";

    public static StreamId Of(string runId) => StreamId.Create(Namespace, runId);
}
