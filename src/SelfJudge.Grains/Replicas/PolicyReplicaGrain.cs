using System.Runtime.CompilerServices;
using Orleans.Concurrency;
using Orleans.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Grains.Replicas;

/// <summary>Samples with its silo's model host. Calls interleave, so that the requests of many prompts reach the host together.</summary>
[Reentrant, OnModelHost(byKey: true), Immovable, GrainType("policy-replica")]
public sealed class PolicyReplicaGrain(IModelHost host) : Grain, IPolicyReplicaGrain
{
    public Task Load(ModelReference model) => host.LoadAsync(model.Id, model.ToSource(), CancellationToken.None);

    // Use the thread pool: the grain's own thread would decode a batch's samples one by one while the device waits.
    public Task<SampleResponse> Sample(SampleRequest request, CancellationToken cancellation) => Task.Run(async () =>
    {
        var encoder = host.EncoderOf(request.Model);
        var prompt = encoder.EncodePrompt(request.Turns, request.Sampling.MaxNewTokens);
        var sampled = await HostCalls.WithBackOff(host.Time, () =>
            host.SampleAsync(request.Model, Asked(request, prompt), request.Cohort, cancellation), cancellation);
        return new SampleResponse(prompt,
            [.. sampled.Select(s => new Completion(s.Ids, s.LogProbs, s.Finish, s.Seed, s.PolicyVersion, encoder.Tokenizer.Decode(s.Ids)))],
            encoder.Tokenizer.Fingerprint);
    }, cancellation);

    public async IAsyncEnumerable<string> Stream(SampleRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var encoder = host.EncoderOf(request.Model);
        var prompt = Asked(request, encoder.EncodePrompt(request.Turns, request.Sampling.MaxNewTokens));
        var (ids, shown) = (new List<int>(), "");
        await foreach (var id in host.StreamAsync(request.Model, prompt, cancellation))
        {
            ids.Add(id);
            // Decode all ids each time, because the text of a token depends on the tokens before it.
            var text = encoder.Tokenizer.Decode(ids);
            if (text.Length <= shown.Length || text[^1] == '\uFFFD' || !text.StartsWith(shown, StringComparison.Ordinal))
                continue;
            yield return text[shown.Length..];
            shown = text;
        }
        // The remaining bytes are an incomplete character, and no further token will complete it.
        if (encoder.Tokenizer.Decode(ids) is var whole && whole.Length > shown.Length && whole.StartsWith(shown, StringComparison.Ordinal))
            yield return whole[shown.Length..];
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

    private static SamplePrompt Asked(SampleRequest request, int[] prompt) =>
        new(prompt, request.Seeds, request.Sampling) { Caller = RequestContext.Get(SelfJudgeCluster.CallerKey) as string ?? "" };
}
