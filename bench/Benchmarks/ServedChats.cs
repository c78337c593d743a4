using System.Net;
using System.Text.Json;
using SelfJudge.Bench.Measures;
using SelfJudge.Hosting;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Chats with a published model over HTTP: what a second turn, JSON and idling cost, and streams beside llama-server's.</summary>
internal static class ServedChats
{
    private const int RoundCount = 3, NewTokens = 48, Sentences = 90;

    private static readonly int[] Clients = [1, 8, 32];

    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(20);

    private static readonly JsonElement People = JsonElement.Parse("""
        {"type": "json_schema", "json_schema": {"schema": {"type": "array", "minItems": 20, "items": {"type": "object",
         "properties": {"name": {"type": "string", "maxLength": 20}, "age": {"type": "integer"}}, "required": ["name", "age"]}}}}
        """);

    private static int _asked;

    /// <param name="peer">llama-server and the same model as a GGUF file; null leaves that out.</param>
    public static async Task<IReadOnlyList<Figure>> Measure(string folder, (string Program, string Gguf)? peer)
    {
        await using var silo = SelfJudgeServer.Build(
            new ServerOptions { ModelHost = new() { BatchWindow = TimeSpan.Zero }, LogToConsole = false });
        await silo.StartAsync();
        using var models = new ServedModels(new([new("m", folder)]));
        await using var server = await AnswerServer.Start(silo.Grains, models, new(IPAddress.Loopback, 0), null, TimeProvider.System);
        using var http = new HttpClient { BaseAddress = server.Address };
        List<Figure> figures = [await SecondTurn(http), await Json(http)];
        if (peer is var (program, gguf))
        {
            using var llama = await LlamaServer.Start(program, gguf, Environment.ProcessorCount, Clients[^1]);
            foreach (var clients in Clients)
                figures.AddRange(await Beside(http, llama.Http, clients));
        }
        return [.. figures, await Idling()];
    }

    // Each chat begins with a number of its own, so that no first turn is found in the cache.
    private static async Task<Figure> SecondTurn(HttpClient http)
    {
        List<double> first = [], second = [];
        for (var round = 0; round <= RoundCount; round++)
        {
            var text = $"Report {round}." + string.Concat(Enumerable.Range(10, Sentences).Select(i => $" On day {i} it rained a little."));
            var answer = await StreamedChat.Ask(http, [text], NewTokens);
            first.Add(answer.First);
            second.Add((await StreamedChat.Ask(http, [text, answer.Text, "Thank you. Was there a dry day?"], NewTokens)).First);
        }
        return Figure.OfRounds("first token of a long chat's second turn", second[1..], "s", Rounds.Ratios(second[1..], first[1..]),
            "of the first turn's", Target.AtMost(0.1));
    }

    private static async Task<Figure> Json(HttpClient http)
    {
        var speeds = await Rounds.Alternate(RoundCount, async () => (await Together(http, 8)).Speed,
            async () => (await Together(http, 8, People)).Speed);
        return Figure.OfRounds("JSON output, 8 clients", speeds[1], "tokens/s", Rounds.Ratios(speeds[0], speeds[1]),
            "of free text's time", Target.AtMost(1.1));
    }

    private static async Task<Figure[]> Beside(HttpClient ours, HttpClient theirs, int clients)
    {
        List<double>[] first = [[], []];
        Func<Task<double>> Side(HttpClient http, int side) => async () =>
        {
            var round = await Together(http, clients);
            first[side].Add(round.First);
            return round.Speed;
        };
        var speeds = await Rounds.Alternate(RoundCount, Side(ours, 0), Side(theirs, 1));
        return
        [
            Figure.OfRounds($"first token, {clients} at once", first[0][1..], "s", Rounds.Ratios(first[0][1..], first[1][1..]),
                "of llama-server's", Target.AtMost(1)),
            Figure.OfRounds($"streams, {clients} at once", speeds[0], "tokens/s", Rounds.Ratios(speeds[0], speeds[1]),
                "of llama-server's", Target.AtLeast(1)),
        ];
    }

    // The median time to the first token, and the tokens a second of all together.
    private static async Task<(double First, double Speed)> Together(HttpClient http, int clients, object? format = null)
    {
        StreamedChat[] chats = [];
        var seconds = await Rounds.Seconds(async () => chats = await Task.WhenAll(RealModel.Questions.Take(clients).Select(question =>
            StreamedChat.Ask(http, [$"{Interlocked.Increment(ref _asked)}. {question[0].Content} Write a page."], NewTokens, format))));
        return (Rounds.Median(chats.Select(chat => chat.First)), chats.Sum(chat => chat.Tokens) / seconds);
    }

    // The first wait lets the compiler and the collector finish.
    private static async Task<Figure> Idling()
    {
        await Task.Delay(Idle);
        var before = Environment.CpuUsage.TotalTime;
        await Task.Delay(Idle);
        var percent = 100 * ((Environment.CpuUsage.TotalTime - before) / Idle);
        return new Figure("an idle server", percent, "% of a core", percent, "of 1 %", Target.AtMost(1));
    }
}
