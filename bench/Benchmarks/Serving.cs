using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Hosting;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Requests over HTTP against the same work asked of the model host directly, and a server under unruly clients.</summary>
internal static class Serving
{
    public const string Name = "serve";

    private const int RoundCount = 5, Singles = 200, Clients = 64, NewTokens = 32, Unruly = 10_000;

    private static readonly TimeSpan Hang = TimeSpan.FromMinutes(1);

    public static async Task<IReadOnlyList<Figure>> Measure(Workbench bench)
    {
        var (small, large) = (Path.Combine(bench.Folder, "small"), Path.Combine(bench.Folder, "large"));
        await bench.Host.SaveAsync(Workbench.Demo, small, "");
        await bench.Host.LoadAsync(Name, Workbench.Llama15M(), default);
        await bench.Host.SaveAsync(Name, large, "");
        await bench.Host.UnloadAsync(Name);
        await using var silo = SelfJudgeServer.Build(
            new ServerOptions { ModelHost = new() { BatchWindow = TimeSpan.Zero }, LogToConsole = false });
        await silo.StartAsync();
        using var models = new ServedModels(new([new("small", small), new("large", large)]));
        await using var server = await AnswerServer.Start(silo.Grains, models, new(IPAddress.Loopback, 0), null, TimeProvider.System);
        using var http = new HttpClient { BaseAddress = server.Address, Timeout = Hang };
        var host = silo.Services.GetRequiredService<IModelHost>();

        Task Direct(string model, int seed, int tokens) => host.SampleAsync(models.Find(model).Version.Client.Model.Id,
            new SamplePrompt([1, 2, 3, 4], [(ulong)seed], new SamplingOptions { MaxNewTokens = tokens }), null, default);
        async Task Served(string model, int seed, int tokens, bool stream = false)
        {
            using var response = await Send(http, Body(model, seed, tokens, stream), default);
            await response.EnsureSuccessStatusCode().Content.LoadIntoBufferAsync();
        }
        Func<Task<double>> Together(Func<int, Task> ask) => () => Rounds.Seconds(() => Task.WhenAll(Enumerable.Range(0, Clients)
            .Select(ask)));

        // This comes first, so that the timed rounds meet code that the runtime has optimised.
        var memory = await Abuse(http, seed => Served("small", seed, 4));
        var single = await Rounds.Alternate(RoundCount, () => Milliseconds(i => Direct("small", i, 1)), () => Milliseconds(i =>
            Served("small", i, 1)));
        var many = await Rounds.Alternate(RoundCount, Together(i => Direct("large", i, NewTokens)), Together(i => Served("large", i,
            NewTokens)),
            Together(i => Served("large", i, NewTokens, stream: true)));
        double[] added = [.. single[1].Zip(single[0], (served, direct) => served - direct)];
        Figure Throughput(string name, double[] seconds) => Figure.OfRounds(name, [.. seconds.Select(s => Clients * NewTokens / s)],
            "tokens/s",
            Rounds.Ratios(many[0], seconds), "of the host's throughput", Target.AtLeast(0.9));
        return
        [
            Figure.OfRounds("what HTTP and grains add to one token", added, "ms", [.. added.Select(ms => ms / 2)], "of 2 ms",
                Target.AtMost(1)),
            Throughput($"{Clients} clients", many[1]),
            Throughput($"{Clients} clients that stream", many[2]),
            new Figure($"managed memory after {Unruly:N0} unruly requests", memory[^1] / 1e6, "MB", memory[^1] / memory[0],
                "of that after a fifth of them", Target.AtMost(1.1)),
        ];
    }

    private static async Task<double> Milliseconds(Func<int, Task> ask)
    {
        var seconds = new List<double>();
        for (var i = 0; i < Singles; i++)
            seconds.Add(await Rounds.Seconds(() => ask(i)));
        return 1000 * Rounds.Median(seconds);
    }

    // Returns the live bytes after each fifth. A request that hangs, or a sound one that fails, ends the benchmark.
    private static async Task<List<double>> Abuse(HttpClient http, Func<int, Task> askSoundly)
    {
        var memory = new List<double>();
        foreach (var fifth in Enumerable.Range(0, Unruly).Chunk(Unruly / 5))
        {
            await Parallel.ForEachAsync(fifth, new ParallelOptions { MaxDegreeOfParallelism = Clients }, async (i, stop) =>
                await (i % 5 == 0 ? askSoundly(i) : Misbehave(http, i)).WaitAsync(Hang, stop));
            // The server may still be noticing that the last clients have left.
            await Task.Delay(TimeSpan.FromSeconds(1));
            memory.Add(GC.GetTotalMemory(forceFullCollection: true));
        }
        return memory;
    }

    private static async Task Misbehave(HttpClient http, int i)
    {
        var (kind, body) = (i % 5, Body("small", i, 16, stream: i % 5 > 2));
        using var leaving = new CancellationTokenSource(kind == 2 ? TimeSpan.FromMilliseconds(i % 23) : Timeout.InfiniteTimeSpan);
        try
        {
            // 1 sends a body that is cut short, 2 leaves at any moment, 3 leaves after the first event, and 4 reads slowly.
            using var response = await Send(http, kind == 1 ? body[..(i % body.Length)] : body, leaving.Token);
            if (response.StatusCode != (kind == 1 ? HttpStatusCode.BadRequest : HttpStatusCode.OK))
                throw new InvalidOperationException($"request {i}: {await response.Content.ReadAsStringAsync()}");
            await using var events = await response.Content.ReadAsStreamAsync();
            while (await events.ReadAsync(new byte[256]) > 0 && kind == 4)
                await Task.Delay(5);
        }
        catch (OperationCanceledException) when (leaving.IsCancellationRequested)
        {
            // It has left, as it meant to.
        }
    }

    // The large model has no texts for its tokens, so a stream asks for log-probabilities to get an event for each.
    private static string Body(string model, int seed, int tokens, bool stream) => JsonSerializer.Serialize(
        new { model, prompt = Enumerable.Range(1, 4), seed, max_tokens = tokens, stream, logprobs = stream ? 0 : (int?)null });

    private static Task<HttpResponseMessage> Send(HttpClient http, string body, CancellationToken cancellation) => http.SendAsync(
        new(HttpMethod.Post, "v1/completions") { Content = new StringContent(body, null, "application/json") },
        HttpCompletionOption.ResponseHeadersRead, cancellation);
}
