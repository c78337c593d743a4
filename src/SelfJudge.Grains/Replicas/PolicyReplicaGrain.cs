using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Orleans.Concurrency;
using Orleans.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Prompts;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Replicas;

/// <summary>Samples with its silo's model host. Calls interleave, so that the requests of many prompts reach the host together.</summary>
[Reentrant, OnModelHost(byKey: true), Immovable, GrainType("policy-replica")]
public sealed class PolicyReplicaGrain(IModelHost host) : Grain, IPolicyReplicaGrain, IEncodingGrain
{
    // Passing a token on costs about as much as drawing it from a small model. Beyond so many streams, each gathers its tokens a while.
    private const int FewStreams = 16;

    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(150);

    private int _streams;

    // Use the thread pool: the grain's own thread would decode a batch's samples one by one while the device waits.
    public Task<SampleResponse> Sample(SampleRequest request, CancellationToken cancellation) => Task.Run(async () =>
    {
        var encoder = host.EncoderOf(request.Model);
        var answers = request.Steering?.IsBound != true ? SampledAnswers.Of(encoder, request.Turns) : null;
        if (request.Steering is not null || request.Stop is [_, ..])
            return await SampleAsReplies(request, answers, encoder.Tokenizer.Fingerprint, cancellation);
        var prompt = encoder.EncodePrompt(request.Turns, request.Sampling.MaxNewTokens);
        var trunk = request.Trunk is not { } first ? null
            : new SampledSequence(first.Ids, first.LogProbs, first.Finish, first.Seed, first.PolicyVersion);
        var sampled = await BranchedSampling.Sample(Asked(prompt, request.Seeds, request.Sampling), request.Branch, request.Cohort,
            (asked, cohort) =>
                HostCalls.WithBackOff(host.Time, () =>
                    host.SampleAsync(request.Model, asked, cohort, cancellation), cancellation),
            trunk);
        var completions = sampled.Select(s => Split(request, answers, new Completion(s.Ids, s.LogProbs, s.Finish, s.Seed, s.PolicyVersion,
            answers?.TextOf(s.Ids) ?? encoder.Tokenizer.Decode(s.Ids))));
        return new SampleResponse(prompt, [.. completions], encoder.Tokenizer.Fingerprint);
    }, cancellation);

    public async Task<IReadOnlyList<ReplyPiece>> Reply(ReplyRequest request, CancellationToken cancellation)
    {
        var pieces = new List<ReplyPiece>();
        await Write(request, pieces.Add, cancellation);
        return [.. pieces.Where(p => p.IsEcho), .. ReplyPiece.Join(pieces.Where(p => !p.IsEcho))];
    }

    public async IAsyncEnumerable<ReplyPiece> Stream(ReplyRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var pieces = Channel.CreateUnbounded<ReplyPiece>(); // bounded by the length that is asked for
        var writing = Write(request, piece => pieces.Writer.TryWrite(piece), abandoned.Token);
        _ = writing.ContinueWith(_ => pieces.Writer.Complete(), TaskScheduler.Default);
        try
        {
            Interlocked.Increment(ref _streams);
            while (await pieces.Reader.WaitToReadAsync(cancellation))
            {
                while (pieces.Reader.TryRead(out var piece))
                    yield return piece;
                if (_streams > FewStreams)
                    await Task.WhenAny(writing, Task.Delay(Gathering, host.Time, cancellation));
            }
            await writing;
        }
        finally
        {
            Interlocked.Decrement(ref _streams);
            await abandoned.CancelAsync();
        }
    }

    public async Task<LogProbsResponse> LogProbs(LogProbsRequest request, CancellationToken cancellation)
    {
        var encoder = host.EncoderOf(request.Model);
        var sequences = request.Responses.Select(r =>
        {
            var (prompt, response) = r.Ids is { } ids ? (ids.Prompt, ids.Response)
                : request.Verbatim ? encoder.EncodeVerbatim(string.Concat(r.Turns.Select(t => t.Content)), r.Response)
                : encoder.EncodeAnswered(r.Turns, r.Response);
            return new ResponseSequence(prompt, response);
        }).ToList();
        var logProbs = await HostCalls.WithBackOff(host.Time, () =>
            host.LogProbsAsync(request.Model, sequences, cancellation), cancellation);
        return new LogProbsResponse([.. sequences.Zip(logProbs, (s, p) => new ResponseLogProb(p, s.Response.Length, s.Prompt.Length))],
            host.DescriptionOf(request.Model).Config.MaxPositionEmbeddings);
    }

    Task<int[]> IEncodingGrain.Encode(string model, IReadOnlyList<Turn> prompt, string answer) =>
        Task.FromResult(host.EncoderOf(model).EncodeAnswered(prompt, answer).Response);

    private async Task<SampleResponse> SampleAsReplies(SampleRequest request, SampledAnswers? answers, string tokenizer,
        CancellationToken cancellation)
    {
        var pieces = new List<ReplyPiece>();
        var sampled = await Write(new ReplyRequest(request.Model, new ReplyPrompt(request.Turns), request.Seeds, request.Sampling)
        {
            CutsPrompt = true,
            Steering = request.Steering,
            Stop = request.Stop ?? [],
        }, pieces.Add, cancellation);
        var replies = ReplyPiece.Join(pieces);
        return new SampleResponse(replies[0].End!.Ids.Prompt, [.. sampled.Zip(replies, (s, reply) =>
            Split(request, answers, new(s.Ids, s.LogProbs, reply.End!.Finish, s.Seed, s.PolicyVersion, reply.Text)))], tokenizer);
    }

    private static Completion Split(SampleRequest request, SampledAnswers? answers, Completion whole) =>
        answers?.Split(whole.Text) is not { } parts ? whole
            : whole with { Parts = parts, Answer = request.SeparatesThoughts ? parts.Answer : null };

    private static SamplePrompt Asked(int[] prompt, IReadOnlyList<ulong> seeds, SamplingOptions sampling) =>
        new(prompt, seeds, sampling) { Caller = RequestContext.Get(SelfJudgeCluster.CallerKey) as string ?? "" };

    private Task<SampledSequence[]> Write(ReplyRequest request, Action<ReplyPiece> write, CancellationToken cancellation) => Task.Run(() =>
    {
        if (request.Prompt.Turns is { } turns && ThoughtMarks.Of(host.EncoderOf(request.Model).Dialogue) is { } marks)
            request = request.Steering is null or { JsonSchema: null, Choices: null }
                ? request with { Spelled = [.. request.Spelled, marks.Opening, marks.Closing] }
                : request with { Prompt = request.Prompt with { Turns = ToolTurns.With(turns, new() { [JinjaTemplate.Switch] = false }) } };
        var writer = new ReplyWriter(request, host.EncoderOf(request.Model), write);
        var steered = request.Steering is null ? null
            : new SteeredDraws(request, writer, host.EncoderOf(request.Model).Tokenizer, host.DescriptionOf(request.Model).Config);
        var prompt = Asked(writer.Prompt, request.Seeds, request.Sampling) with
        {
            Watcher = writer,
            Salt = PrefixCache.SaltOf(request.CacheSalt),
            ChooserOf = steered is null ? null : steered.NewChooser,
        };
        return HostCalls.WithBackOff(host.Time, () => host.SampleAsync(request.Model, prompt, null, cancellation), cancellation);
    }, cancellation);
}
