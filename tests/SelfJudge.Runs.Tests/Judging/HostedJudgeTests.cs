using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Time.Testing;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Graders;
using SelfJudge.Runs.Judging;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Judging;

/// <summary>A server in memory and a fake clock, so that minutes of waiting take no time.</summary>
public sealed class HostedJudgeTests : HttpMessageHandler
{
    private const string Verdict = "{'choices': [{'finish_reason': 'stop', 'message': {'content': 'A'}}]}";
    private const string CutOff = "{'choices': [{'finish_reason': 'length', 'message': {'content': '<think>Hm'}}]}";

    private static readonly JudgeEndpoint Endpoint = new() { Address = "http://127.0.0.1/v1", Model = "m" };

    private readonly FakeTimeProvider _time = new();
    private readonly List<JsonNode> _asked = [];
    private Func<JsonNode, (int Status, string Body)> _answer = _ => (200, Verdict);
    private double? _retryAfter;
    private double _latency;

    private double Now => (_time.GetUtcNow() - _time.Start).TotalSeconds;

    [Theory]
    [InlineData(529, "overloaded")]
    [InlineData(429, "[{'error': {'message': 'Over your quota: see your plan and billing. Please retry in 3.5s'}}]")]
    [InlineData(200, "{'error': {'code': 503, 'message': 'upstream'}}")]
    [InlineData(200, "{'error': {'type': 'rate_limit_error'}}")]
    [InlineData(200, "{'choices': []}")]
    [InlineData(200, "{'choices': [{'finish_reason': 'error', 'message': {'content': 'B'}}]}")]
    [InlineData(200, "{'choices': [{'error': {'code': 502}, 'message': {'content': 'B'}}]}")]
    public async Task A_passing_failure_is_tried_again(int status, string body)
    {
        _answer = _ => _asked.Count < 3 ? (status, body) : (200, Verdict);
        Assert.Equal("A", (await Ask(Open())).Text);
    }

    [Theory]
    [InlineData(400, "{'error': {'code': 'content_filter'}}")]
    [InlineData(400, "{'error': {'message': 'the context length is 512 tokens'}}")]
    [InlineData(403, "{'error': {'message': 'flagged by moderation'}}")]
    [InlineData(429, "{'error': {'message': 'Request too large for a minute'}}")]
    [InlineData(200, "{'error': {'code': 400, 'message': 'against the content policy'}}")]
    [InlineData(200, "{'choices': [{'finish_reason': 'SAFETY'}]}")]
    [InlineData(200, "{'choices': [{'finish_reason': 'stop', 'message': {'refusal': 'No.'}}]}")]
    public async Task A_failure_of_the_prompt_costs_its_verdict(int status, string body)
    {
        _answer = _ => (status, body);
        Assert.Equal(ChatFinishReason.ContentFilter, (await Ask(Open())).FinishReason);
    }

    [Theory]
    [InlineData(400, "[{'error': {'message': 'why'}}]")]
    [InlineData(401, "why")]
    [InlineData(429, "{'error': {'code': 'insufficient_quota', 'message': 'why'}}")]
    [InlineData(429, "{'error': {'quota': 'RequestsPerDay', 'message': 'why'}}")]
    [InlineData(200, "{'error': {'code': 402, 'message': 'why'}}")]
    [InlineData(200, "{'choices': [{'error': {'type': 'authentication_error', 'message': 'why'}}]}")]
    public async Task A_lasting_failure_stops_at_once_with_its_reason(int status, string body)
    {
        _answer = _ => (status, body);
        Assert.EndsWith("It says: why", await Failure(Open()));
        Assert.Single(_asked);
    }

    [Theory]
    [InlineData(429, 180)]
    [InlineData(503, 15)]
    public async Task A_failure_that_does_not_pass_is_given_up(int status, double seconds)
    {
        _answer = _ => (status, "why");
        Assert.EndsWith("It says: why", await Failure(Open()));
        Assert.InRange(Now, seconds, seconds + 10);
    }

    [Fact]
    public void A_reason_never_shows_the_key() =>
        Assert.Equal("*** is wrong", HostedReply.Of(401, """{"error": "a\/b is\nwrong"}""", null, "a/b").Text);

    // The server is a token bucket.
    [SlowTheory]
    [InlineData(1.5, 5, true, 40)]
    [InlineData(1.5, 5, false, 40)]
    [InlineData(1.2, 1, true, 400)]
    [InlineData(0.05, 2, true, 400)]
    [InlineData(20, 3, false, 80)]
    [InlineData(0.005, 2, true, 12_000)]
    [InlineData(0.021, 1, true, 3000)]
    [InlineData(0.021, 1, true, 3000, 2)]
    [InlineData(0.05, 3, true, 1200, 1)]
    [InlineData(0.3, 1, true, 200, 2)]
    public async Task A_job_keeps_the_allowed_rate(double period, int burst, bool namesWait, int requests,
        int places = 8)
    {
        double left = burst, at = 0;
        _answer = _ =>
        {
            (left, at) = (Math.Min(burst, left + (Now - at) / period), Now);
            _retryAfter = namesWait ? Math.Ceiling((1 - left) * period) : null;
            if (left < 1)
                return (429, "slower");
            left--;
            return (200, Verdict);
        };
        await PostAll(requests, places);
        TestContext.Current.TestOutputHelper!.WriteLine($"share {(requests - burst) * period / Now:0.00}");
        Assert.InRange((requests - burst) * period / Now, 0.8, 1);
        Assert.InRange(_asked.Count, requests, 1.3 * requests + 200);
    }

    [Fact]
    public async Task A_short_retry_after_does_not_shorten_the_patience()
    {
        _retryAfter = 1;
        _answer = _ => _asked.Count > 1 && Now < 100 ? (503, "restarting") : (200, Verdict);
        await PostAll(2, 1);
        Assert.InRange(Now, 100, 200);
    }

    [Theory]
    [InlineData(1, 50, 60)]
    [InlineData(60, 300, 5)]
    public async Task A_job_uses_a_quota_that_is_renewed_all_at_once(int seconds, int quota, int renewals)
    {
        var used = new int[10 * renewals];
        _answer = _ =>
        {
            _retryAfter = Math.Ceiling(seconds - Now % seconds);
            return ++used[(int)(Now / seconds)] > quota ? (429, "slower") : (200, Verdict);
        };
        await PostAll(quota * (renewals + 1), Endpoint.Requests);
        Assert.InRange(renewals * seconds / Now, 0.8, 1);
    }

    [Theory]
    [InlineData(9000, 100_000, "", true)]
    [InlineData(2040, 2048, "max_tokens must be at most 2048", true)]
    [InlineData(2800, 3500, "beyond the context length", true)]
    [InlineData(10, 512, "max_tokens is too large", true)]
    [InlineData(5000, 2048, "max_tokens is too large", false)]
    [InlineData(50_000, 100_000, "", false)]
    public async Task A_model_that_thinks_gets_what_room_its_server_allows(int needed, int allowed, string refusal, bool ends)
    {
        _answer = body => (int)body["max_tokens"]! > allowed ? (400, refusal)
            : (200, (int)body["max_tokens"]! < needed ? CutOff : Verdict);
        var chat = Open();
        Assert.Equal(ends ? ChatFinishReason.Stop : ChatFinishReason.Length, (await Ask(chat)).FinishReason);
        _asked.Clear();
        await Ask(chat);
        Assert.Equal(ends, _asked.TrueForAll(body => (int)body["max_tokens"]! >= needed));
    }

    [Fact]
    public async Task A_refused_system_message_joins_the_users_and_thoughts_in_parts_are_passed_over()
    {
        _answer = body => body["messages"]!.AsArray().Count > 1 ? (400, "System role not supported")
            : (200, Verdict.Replace("'A'", "[{'type': 'thinking', 'text': 'B'}, {'type': 'text', 'text': 'A'}]"));
        Assert.Equal("A", (await Ask(Open())).Text);
        Assert.Equal("Judge.\n\nWhich?", (string?)_asked[^1]["messages"]![0]!["content"]);
    }

    [Fact]
    public async Task A_resumed_run_finds_its_verdicts()
    {
        using var folder = new TemporaryFolder();
        async Task<string> Letter(string judge) => (await Ask(new GraderScoreLog(folder.In("grades")).Around(judge, Open()))).Text;
        await Letter("one");
        _answer = _ => (200, Verdict.Replace("'A'", "'B'"));
        Assert.Equal(("A", "B", "B", 2), (await Letter("one"), await Letter("other"), await Letter("other"), _asked.Count));
    }

    [Fact]
    public async Task A_graders_timeout_holds()
    {
        _latency = 200;
        var grader = new GraderRecipe { Address = Endpoint.Address, Model = "m" };
        Assert.Equal("A", (await Ask(Open((grader with { Timeout = 1e6 }).Endpoint))).Text);
        _latency = 1e6;
        Assert.Contains("no answer within 5 s", await Failure(Open((grader with { Timeout = 5 }).Endpoint)));
    }

    [Fact]
    public void The_address_of_an_Azure_deployment_leads_to_one_that_works() => Assert.Contains("/openai/v1",
        (Endpoint with { Address = "http://127.0.0.1/openai/deployments/d?api-version=1" }).FindProblem());

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        _asked.Add(JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!);
        await Task.Delay(TimeSpan.FromSeconds(_latency), _time, cancellationToken);
        var (status, body) = _answer(_asked[^1]);
        return new HttpResponseMessage((HttpStatusCode)status)
        {
            Content = new StringContent(body.Replace('\'', '"')),
            Headers = { RetryAfter = _retryAfter > 0 ? new(TimeSpan.FromSeconds(_retryAfter.Value)) : null },
        };
    }

    private async Task PostAll(int requests, int places)
    {
        using var client = new HostedClient(Endpoint with { Requests = places }, null, _time, this);
        var begun = 0;
        await Clocked(() => Task.WhenAll(Enumerable.Range(0, places).Select(async worker =>
        {
            while (begun++ < requests)
                Assert.Equal(HostedFailure.None, (await client.Post(new Uri(Endpoint.Address), "{}", default)).Failure);
            return worker;
        })));
    }

    private ChatEndpoint Open(JudgeEndpoint? endpoint = null) => ChatEndpoint.Open(endpoint ?? Endpoint, _time, this);

    private Task<ChatResponse> Ask(IChatClient chat) => Clocked(() =>
        chat.GetResponseAsync([new(ChatRole.System, "Judge."), new(ChatRole.User, "Which?")], new() { MaxOutputTokens = 1024 }));

    private async Task<string> Failure(ChatEndpoint chat) => (await Assert.ThrowsAsync<ChatEndpointException>(() => Ask(chat))).Message;

    // Without a synchronization context, all that waits for a timer runs inside Advance.
    private Task<T> Clocked<T>(Func<Task<T>> start) => Task.Run(() =>
    {
        var work = start();
        while (!work.IsCompleted)
            _time.Advance(TimeSpan.FromMilliseconds(2));
        return work;
    });
}
