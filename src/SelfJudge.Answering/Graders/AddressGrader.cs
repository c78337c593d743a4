using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Answering.Graders;

/// <summary>An address that gets each prompt by POST.</summary>
/// <param name="key">Sent as a bearer token.</param>
internal sealed class AddressGrader(JudgeEndpoint endpoint, string? key, TimeProvider time) : IGrader, IDisposable
{
    private readonly HostedClient _client = new(endpoint, key, time);

    public async Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation)
    {
        var body = GraderProtocol.Line(GraderProtocol.Request(candidates));
        var reply = await _client.Post(new Uri(endpoint.Address), body, cancellation);
        return reply switch
        {
            { Failure: HostedFailure.None } => GraderProtocol.Scores(reply.Text, candidates.Texts.Count),
            { Failure: HostedFailure.OfPrompt } => new double?[candidates.Texts.Count],
            { Status: 0 } => throw new GraderException($"at {endpoint.Address} {reply.Text}"),
            _ => throw new GraderException($"at {endpoint.Address} answered {reply.Status}: '{reply.Text}'"),
        };
    }

    public void Dispose() => _client.Dispose();
}
