using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// Evens out how servers depart from OpenAI's protocol. A parameter that one refuses is left out or renamed from then on, and a
/// request that it refuses for its text becomes a completion without an answer.
/// </summary>
internal sealed partial class EndpointDialect(HttpMessageHandler connections) : DelegatingHandler(connections)
{
    private const string Temperature = "temperature", Limit = "max_completion_tokens";
    private const string Refusal =
        """{"id":"","created":0,"choices":[{"index":0,"finish_reason":"content_filter","message":{"role":"assistant","content":""}}]}""";

    private volatile bool _refusesTemperature, _refusesLimit;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsObject();
        while (true)
        {
            if (_refusesTemperature)
                body.Remove(Temperature);
            if (_refusesLimit && body.Remove(Limit, out var tokens))
                body["max_tokens"] = tokens;
            request.Content = Json(body.ToJsonString());
            var response = await base.SendAsync(request, cancellationToken);
            var said = await response.Content.ReadAsStringAsync(cancellationToken);
            bool Names(string parameter) => body.ContainsKey(parameter) && said.Contains(parameter, StringComparison.OrdinalIgnoreCase);
            if ((int)response.StatusCode is not (400 or 413 or 422))
                return With(response, response.StatusCode, response.IsSuccessStatusCode ? WithKnownFinish(said) : said);
            if (response.StatusCode == HttpStatusCode.RequestEntityTooLarge || AboutTheText().IsMatch(said))
                return With(response, HttpStatusCode.OK, Refusal);
            if (Names(Limit))
                _refusesLimit = true;
            else if (Names(Temperature))
                _refusesTemperature = true;
            else
                return response;
            response.Dispose();
        }
    }

    // The library cannot read a completion with an unknown finish reason.
    private static string WithKnownFinish(string completion)
    {
        try
        {
            if (JsonNode.Parse(completion) is not JsonObject json || json["choices"] is not JsonArray choices)
                return completion;
            foreach (var choice in choices.OfType<JsonObject>().Where(c => $"{c["finish_reason"]}" is not ("length" or "content_filter")))
                choice["finish_reason"] = "stop";
            return json.ToJsonString();
        }
        catch (JsonException)
        {
            return completion;
        }
    }

    private static HttpResponseMessage With(HttpResponseMessage response, HttpStatusCode status, string body)
    {
        (response.StatusCode, response.Content) = (status, Json(body));
        return response;
    }

    private static StringContent Json(string text) => new(text, Encoding.UTF8, "application/json");

    [GeneratedRegex("content.(filter|policy|management)|invalid_prompt|context.(length|window|size)|too long", RegexOptions.IgnoreCase)]
    private static partial Regex AboutTheText();
}
