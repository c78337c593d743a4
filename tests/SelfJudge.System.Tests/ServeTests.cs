using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class ServeTests : IDisposable
{
    private const string Question = "where does the dog live ?";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(3) };
    private readonly string[] _model = ["--model", TestData.Path("llama"), "--template", "plain"];

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [SlowFact]
    public async Task A_served_model_answers_as_generate_does_and_its_trace_reaches_the_device()
    {
        const string Trace = "0123456789abcdef0123456789abcdef";
        var exports = new ConcurrentQueue<string>();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var collector = builder.Build();
        collector.MapPost("/v1/traces", async (HttpRequest request) =>
            exports.Enqueue(await new StreamReader(request.Body, Encoding.Latin1, false).ReadToEndAsync()));
        await collector.StartAsync();
        await using var server = Serve([$"OTEL_EXPORTER_OTLP_ENDPOINT={collector.Urls.Single()}",
            "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf"],
            "--adapter", $"tuned={TestData.Path("adapter")}");
        var address = await AddressOf(server);
        Assert.Contains("models: llama, tuned", server.Output);
        _http.DefaultRequestHeaders.Add("traceparent", $"00-{Trace}-0123456789abcdef-01");
        var generated = await _folder.Client(["generate", Question, .. _model, "--adapter", TestData.Path("adapter"), "--seed", "1",
            "--max-new-tokens", "60"]);
        Assert.Equal(generated.Output.TrimEnd('\n'), (await Ask(address, "tuned", stream: false)).TrimEnd('\n'));
        Assert.NotEqual(await Ask(address, "tuned", stream: false), await Ask(address, "llama", stream: true));
        await Ask(address, "llama@2", stream: false);
        Assert.Matches("gen_ai_server_time_to_first_token_seconds_count{.*gen_ai_request_model=\"llama\"",
            await _http.GetStringAsync($"{address}/../metrics"));
        Assert.Contains("name another address or port", (await _folder.Client(["serve", .. _model, "--listen", new Uri(address).Authority]))
            .Errors);
        server.Terminate();
        Assert.Equal(0, (await server.End()).ExitCode);

        // In OTLP's protobuf, a span begins with its trace id, and its name follows within a hundred bytes.
        var spans = string.Concat(exports).Split(Encoding.Latin1.GetString(Convert.FromHexString(Trace)))[1..].Select(span =>
            span[..Math.Min(100, span.Length)]);
        Assert.All(["chat tuned", "IPolicyReplicaGrain", "sampling batch", "ITournamentGrain", "judging batch"],
            name => Assert.Contains(spans, span => span.Contains(name, StringComparison.Ordinal)));
        Assert.DoesNotContain(Question, string.Concat(exports));
    }

    [Theory]
    [InlineData("--listen", "8000", "write an IP address and a port")]
    [InlineData("--api-key-env", "NO_SUCH_VARIABLE", "there is no such environment variable")]
    [InlineData("--adapter", "tuned", "an equals sign")]
    [InlineData("--name", "a@b", "without @")]
    public async Task A_wrong_option_is_refused_before_a_silo_starts(string option, string value, string message) =>
        Assert.Contains(message, (await _folder.Client(["serve", .. _model, option, value])).Errors);

    [SlowFact]
    public async Task Curl_and_the_clients_from_npm_are_answered()
    {
        await using var server = Serve(["KEY=sesame"], "--api-key-env", "KEY");
        foreach (var script in Directory.GetFiles(Path.Combine(TestData.RepositoryRoot(), "tests", "SelfJudge.System.Tests", "Clients")))
            File.Copy(script, _folder[Path.GetFileName(script)]);
        await Run("npm", "install", "--prefix", _folder.Path, "--no-save", "--silent", "openai@7.79.0", "ai@7.1.5",
            "@ai-sdk/openai@4.0.133", "@langchain/openai@1.8.5", "@langchain/core@1.5.1", "zod@4.6.7");
        var address = await AddressOf(server);
        await Run("node", "openai.mjs", address);
        await Run("node", "frameworks.mjs", address);
        Assert.Matches("^(data: {.*}\n\n)+data: \\[DONE]\n\n$", await Run("curl", "-sSN", "--noproxy", "*", "-H",
            "Authorization: Bearer sesame", "--json",
            """{"model": "llama", "prompt": "the dog", "stream": true}""", $"{address}/completions"));
        await using var calling = ConsoleProcess.Start(Programs.DotNet, _folder.Path, ["exec", Programs.Client, "serve", "--model",
            TestData.Path("llama"), "--template", TestData.Path("tool-list.jinja"), "--listen", "127.0.0.1:0"]);
        await Run("node", "tools.mjs", await AddressOf(calling));
    }

    [SlowFact]
    public async Task The_python_client_finds_its_types_in_every_answer()
    {
        Assert.SkipUnless((await ConsoleProcess.Run("sh", _folder.Path, ["-c", "command -v micromamba"])).ExitCode == 0,
            "micromamba is not installed");
        await using var server = ConsoleProcess.Start(Programs.DotNet, _folder.Path, ["exec", Programs.Client, "serve", "--model",
            TestData.Path("llama"), "--template", TestData.Path("tool-list.jinja"), "--host", "localhost", "--port", "0"]);
        await Run("micromamba", "create", "-qy", "--no-pyc", "-p", _folder["python"], "-c", "conda-forge", "openai=2.29");
        await Run(_folder["python/bin/python"], Path.Combine(TestData.RepositoryRoot(), "tests/SelfJudge.System.Tests/Clients/typed.py"),
            await AddressOf(server));
    }

    [SlowFact]
    public async Task A_silo_serves_with_the_hosts_that_join_and_no_request_is_lost_when_one_dies()
    {
        await using var redis = await Redis.Start(_folder);
        Task<Silo> Host(int i) => Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", $"host-{i}", "--simulated-speed", "40"]);
        await using var serving = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host", "--serve",
            $"llama={TestData.Path("llama")}"]);
        var address = serving.Pages + "/v1";
        Assert.Contains("no model host", (await Assert.ThrowsAsync<HttpRequestException>(() => Ask(address, "llama", stream: false)))
            .Message);
        await using var first = await Host(1);
        await using var second = await Host(2);
        while (await first.SampledTokens() == 0 || await second.SampledTokens() == 0)
            await Ask(address, "llama", stream: false);
        Task<string[]> Several() => Task.WhenAll(Ask(address, "llama", stream: true), Ask(address, "llama", stream: true),
            Ask(address, "llama@2", stream: false), Ask(address, "llama@2", stream: false));
        var undisturbed = await Several();
        var killing = KillWhenBusy(await second.SampledTokens());
        // One round of requests follows another, so that some are under way however late the kill comes.
        do
            Assert.Equal(undisturbed, await Several());
        while (!killing.IsCompleted);
        await killing;
        Assert.Equal(undisturbed, await Several());

        async Task KillWhenBusy(double before)
        {
            while (await second.SampledTokens() < before + 10)
                await Task.Delay(50);
            await second.Kill();
        }
    }

    private ConsoleProcess Serve(string[] environment, params string[] options) => ConsoleProcess.Start("env", _folder.Path,
        [.. environment, Programs.DotNet, "exec", Programs.Client, "serve", .. _model, "--listen", "127.0.0.1:0", .. options]);

    private static async Task<string> AddressOf(ConsoleProcess server) => (await server.Line("serving at ")).Split(' ')[2];

    private async Task<string> Run(string program, params string[] arguments)
    {
        var ended = await ConsoleProcess.Run(program, _folder.Path, arguments);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended.Output;
    }

    private async Task<string> Ask(string address, string model, bool stream)
    {
        using var response = await _http.PostAsJsonAsync($"{address}/chat/completions",
            new { model, messages = new[] { new { role = "user", content = Question } }, seed = 1, max_tokens = 60, stream });
        var body = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode || stream && !body.EndsWith("[DONE]\n\n", StringComparison.Ordinal))
            throw new HttpRequestException(body);
        return string.Concat((stream ? body.Split("data: ")[1..^1] : [body]).Select(json =>
            JsonElement.Parse(json).GetProperty("choices")[0].GetProperty(stream ? "delta" : "message").GetProperty("content")
                .GetString()));
    }
}
