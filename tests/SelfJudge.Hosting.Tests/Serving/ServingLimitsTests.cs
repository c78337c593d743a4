using System.Net;
using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Hosting.Access;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Serving;

public sealed class ServingLimitsTests
{
    private const string Route = "completions", Short = """{"model": "llama", "prompt": "a", "max_tokens": 1}""";

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_full_server_refuses_and_a_client_that_leaves_frees_its_place_and_the_model(bool stream)
    {
        await using var silo = await Slow(new ServeOptions([ServingSilo.Llama]) { MaxRequests = 1 });
        var host = silo.Server.Services.GetRequiredService<IModelHost>();
        using var leaving = new CancellationTokenSource();
        var first = silo.Send(Route, Long(stream), leaving.Token);
        await Until(() => Task.FromResult(host.Status.Totals.SampledTokens > 0));
        using (var refused = await silo.Send(Route, Short))
            Assert.Equal((HttpStatusCode.TooManyRequests, TimeSpan.FromSeconds(1)), (refused.StatusCode,
                refused.Headers.RetryAfter?.Delta));
        if (stream)
            (await first).Dispose();
        await leaving.CancelAsync();
        await Until(async () =>
        {
            using var response = await silo.Send(Route, Short);
            return response.IsSuccessStatusCode;
        });
        await Until(() => Task.FromResult(host.Time.GetUtcNow() - host.Status.LastBatchFinished > TimeSpan.FromSeconds(0.5)
            && host.Status.BusySince is null));
        Assert.InRange(host.Status.Totals.SampledTokens, 2, 399);
        Assert.Matches("gen_ai_server_request_duration_seconds_count{.*error_type=\"aborted\"", await silo.Http.GetStringAsync("/metrics"));
    }

    [SlowFact]
    public async Task A_request_that_takes_too_long_is_given_up_also_in_the_middle_of_a_stream()
    {
        await using var silo = await Slow(new ServeOptions([ServingSilo.Llama]) { RequestTimeout = TimeSpan.FromSeconds(3) });
        using var whole = await silo.Send(Route, Long(stream: false));
        Assert.Equal(HttpStatusCode.GatewayTimeout, whole.StatusCode);
        using var streamed = await silo.Send(Route, Long(stream: true));
        Assert.Matches("^data: {\"id\"(.|\n)*data: {\"error\":.*\"code\":\"timeout\"}}\n\n$", await streamed.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_silos_tokens_and_a_servers_key_decide_who_may_ask()
    {
        using var folder = new TemporaryFolder();
        var (looker, asker) = (new string('l', 32), new string('s', 32));
        File.WriteAllText(folder.In("tokens"), $"looker look {looker}\nasker submit {asker}\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(folder.In("tokens"), UnixFileMode.UserRead);
        var tokens = AccessTokens.Open(folder.In("tokens"));
        await using var silo = new ServingSilo
        {
            Options = ServingSilo.Usual with { Tokens = tokens, Roots = new(folder.Path, TestData.Path("")) },
        };
        await silo.InitializeAsync();
        using var models = new ServedModels(new([ServingSilo.Llama]));
        await using var server = await AnswerServer.Start(silo.Server.Grains, models, new(IPAddress.Loopback, 0), "sesame",
            TimeProvider.System);
        async Task<int> Status(string route, string? key, bool post = true)
        {
            silo.Http.DefaultRequestHeaders.Authorization = key is null ? null : new("Bearer", key);
            using var response = await (post ? silo.Send(route, Short) : silo.Http.GetAsync(route));
            return (int)response.StatusCode;
        }
        Assert.Equal((401, 401, 200), (await Status(Route, null), await Status(Route, looker), await Status(Route, asker)));
        Assert.Equal((401, 200), (await Status("models", null, post: false), await Status("models", looker, post: false)));
        var (own, metrics) = ($"{server.Address}v1/{Route}", $"{server.Address}metrics");
        Assert.Equal((401, 401, 200), (await Status(own, null), await Status(own, asker), await Status(own, "sesame")));
        Assert.Equal((401, 200), (await Status(metrics, null, post: false), await Status(metrics, "sesame", post: false)));
        Assert.Equal(200, await Status($"{server.Address}health", null, post: false));
    }

    [Fact]
    public async Task What_another_site_could_make_a_browser_send_is_refused_and_so_are_huge_bodies_and_unknown_routes()
    {
        await using var silo = new ServingSilo();
        await silo.InitializeAsync();
        using var plain = await silo.Http.PostAsync(Route, new StringContent(Short));
        Assert.Contains("Content-Type: application/json", await plain.Content.ReadAsStringAsync());
        using var unknown = await silo.Http.PostAsJsonAsync("embeddings", new { });
        Assert.Contains("there is no route POST /v1/embeddings", await unknown.Content.ReadAsStringAsync());
        silo.Http.DefaultRequestHeaders.ExpectContinue = true;
        using var huge = await silo.Send(Route, new string(' ', 5 << 20));
        silo.Http.DefaultRequestHeaders.Host = "stranger.example";
        using var renamed = await silo.Send(Route, Short);
        Assert.Equal([415, 404, 413, 400], new[] { plain, unknown, huge, renamed }.Select(response => (int)response.StatusCode));
    }

    [Fact]
    public async Task A_server_lets_the_named_pages_ask_and_tells_another_host_name_the_remedy()
    {
        await using var silo = new ServingSilo();
        await silo.InitializeAsync();
        using var models = new ServedModels(new([ServingSilo.Llama]));
        const string Page = "http://localhost:5173";
        await using var keyed = await AnswerServer.Start(silo.Server.Grains, models, new(IPAddress.Loopback, 0), "sesame",
            TimeProvider.System, [Page]);
        async Task<bool> MayAsk(string origin)
        {
            using var preflight = new HttpRequestMessage(HttpMethod.Options, $"{keyed.Address}v1/{Route}");
            preflight.Headers.Add("Origin", origin);
            preflight.Headers.Add("Access-Control-Request-Method", "POST");
            using var response = await silo.Http.SendAsync(preflight);
            return response.IsSuccessStatusCode && response.Headers.Contains("Access-Control-Allow-Origin");
        }
        Assert.Equal((true, false), (await MayAsk(Page), await MayAsk("http://localhost:5174")));
        silo.Http.DefaultRequestHeaders.Authorization = new("bearer", "sesame");
        Assert.Contains("llama", await silo.Http.GetStringAsync($"{keyed.Address}v1/models"));

        using var others = new ServedModels(new([ServingSilo.Llama]));
        await using var open = await AnswerServer.Start(silo.Server.Grains, others, new(IPAddress.Loopback, 0), null, TimeProvider.System);
        silo.Http.DefaultRequestHeaders.Host = "stranger.example";
        using var renamed = await silo.Http.GetAsync($"{open.Address}v1/models");
        Assert.Equal(HttpStatusCode.BadRequest, renamed.StatusCode);
        Assert.Matches("^{\"error\":.*--api-key-env", await renamed.Content.ReadAsStringAsync());
    }

    private static string Long(bool stream) =>
        $$"""{"model": "llama", "prompt": [1], "temperature": 0, "max_tokens": 400, "stream": {{(stream ? "true" : "false")}}}""";

    private static async Task<ServingSilo> Slow(ServeOptions serve)
    {
        var silo = new ServingSilo
        {
            Options = ServingSilo.Usual with { ModelHost = new ModelHostOptions { Workers = 1, SimulatedSpeed = 20 }, Serve = serve },
        };
        await silo.InitializeAsync();
        return silo;
    }

    private static async Task Until(Func<Task<bool>> condition)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!await condition())
            await Task.Delay(20, patience.Token);
    }
}
