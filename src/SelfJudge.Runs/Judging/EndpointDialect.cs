using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// Evens out how servers depart from OpenAI's protocol. What one refuses is left out or renamed from then on, a
/// model that thinks gets more tokens, and a request that is refused for its text becomes an empty completion.
/// </summary>
/// <param name="failure">Makes the exception for a reply that gives no completion.</param>
internal sealed partial class EndpointDialect(HostedClient client, Func<HostedReply, Exception> failure)
    : HttpMessageHandler
{
    // The older name goes first. Servers that want the newer one say so, but some that want the older ignore the newer.
    private const string Temperature = "temperature", OlderLimit = "max_tokens", NewerLimit = "max_completion_tokens";

    private volatile bool _refusesTemperature, _refusesOlderLimit, _refusesSystem;

    // The raised limit with which the model has last finished. Later requests begin there, and are paid for once.
    private volatile int _neededTokens;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request,
        CancellationToken cancellationToken)
    {
        var body = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsObject();
        var completion = await Complete(request.RequestUri!, body, cancellationToken);
        return new HttpResponseMessage { Content = new StringContent(completion.Json, null, "application/json") };
    }

    private async Task<EndpointCompletion> Complete(Uri address, JsonObject body, CancellationToken cancellation)
    {
        var asked = (int?)body[NewerLimit];
        var room = new TokenRoom(_neededTokens > (asked ?? 0) ? _neededTokens : asked);
        EndpointCompletion? completion = null;
        while (true)
        {
            Adapt(body, room.Limit);
            var reply = await client.Post(address, body.ToJsonString(), cancellation);
            if (reply.Failure != HostedFailure.None)
            {
                var isAboutRequest = reply is { Failure: HostedFailure.OfPrompt } or { Status: 400 or 422 };
                if (LearnsFrom(reply, body) || isAboutRequest && room.TryFewer(reply.Text))
                    continue;
                // A server that allows no more tokens leaves the reply that was cut off.
                if (isAboutRequest && completion is not null && TokenRoom.IsNamedIn(reply.Text))
                    return completion;
                return reply.Failure == HostedFailure.OfPrompt ? EndpointCompletion.Refused : throw failure(reply);
            }
            if ((bool?)body["stream"] == true)
                return new EndpointCompletion(reply.Text);
            completion = EndpointCompletion.Of(reply.Text) ?? throw failure(reply);
            if (completion.CutAnswer is null && room.Limit > (asked ?? 0))
                _neededTokens = room.Limit.Value;
            if (!completion.NeedsMoreThan(room.Limit) || !room.TryMore())
                return completion;
        }
    }

    private void Adapt(JsonObject body, int? limit)
    {
        body.Remove(OlderLimit);
        body.Remove(NewerLimit);
        if (limit is not null)
            body[_refusesOlderLimit ? NewerLimit : OlderLimit] = limit;
        if (_refusesTemperature)
            body.Remove(Temperature);
        if (_refusesSystem && HasSystem(body))
        {
            var messages = body["messages"]!.AsArray();
            messages[1]!["content"] = $"{messages[0]!["content"]}\n\n{messages[1]!["content"]}";
            messages.RemoveAt(0);
        }
    }

    // Returns whether the refusal names something that the request can do without. A template's error may come as a
    // 500.
    private bool LearnsFrom(HostedReply refusal, JsonObject body)
    {
        bool Names(string key) =>
            body.ContainsKey(key) && refusal.Text.Contains(key, StringComparison.OrdinalIgnoreCase);
        if (refusal.Failure == HostedFailure.OfPrompt || refusal.Status is not (400 or 422 or 500))
            return false;
        if (Names(OlderLimit) && Unsupported().IsMatch(refusal.Text))
            _refusesOlderLimit = true;
        else if (Names(Temperature))
            _refusesTemperature = true;
        else if (HasSystem(body) && AboutRoles().IsMatch(refusal.Text))
            _refusesSystem = true;
        else
            return false;
        return true;
    }

    private static bool HasSystem(JsonObject body) =>
        body["messages"] is JsonArray and [var first, _, ..] && $"{first?["role"]}" == "system";

    [GeneratedRegex("unsupported|unknown|unrecognized|not (supported|permitted|allowed)|deprecated|instead",
        RegexOptions.IgnoreCase)]
    private static partial Regex Unsupported();

    [GeneratedRegex(@"\broles?\b|['""`]system|(system|developer).(message|prompt|instruction)",
        RegexOptions.IgnoreCase)]
    private static partial Regex AboutRoles();
}
