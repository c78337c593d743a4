using System.Net.Http.Json;
using System.Text.Json;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Serving;

/// <summary>A silo that serves the small Llama as "llama", and a client of it.</summary>
public sealed class ServingSilo : IAsyncLifetime
{
    public SelfJudgeServer Server { get; private set; } = null!;

    public HttpClient Http { get; } = new();

    public static ServedModel Llama => new("llama", TestData.Path("llama")) { Template = "plain" };

    public ServerOptions Options { get; init; } = Usual;

    public static ServerOptions Usual =>
        new() { ModelHost = new ModelHostOptions { Workers = 1 }, Serve = new([Llama]), LogToConsole = false };

    public async ValueTask InitializeAsync()
    {
        Server = SelfJudgeServer.Build(Options);
        await Server.StartAsync();
        Http.BaseAddress = new Uri(Server.Dashboard, "/v1/");
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Server.DisposeAsync();
    }

    public Task<HttpResponseMessage> Send(string route, string json, CancellationToken cancellation = default) =>
        Http.SendAsync(new HttpRequestMessage(HttpMethod.Post, route) { Content = new StringContent(json, null, "application/json") },
            HttpCompletionOption.ResponseHeadersRead, cancellation);

    public async Task<JsonElement> Post(string route, object body)
    {
        using var response = await Http.PostAsJsonAsync(route, body);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        return await response.Content.ReadFromJsonAsync<JsonElement>();
    }

    /// <summary>The events of a stream that ends properly.</summary>
    public async Task<List<JsonElement>> Events(string route, object body)
    {
        using var response = await Http.PostAsJsonAsync(route, body);
        var events = (await response.Content.ReadAsStringAsync()).Split("\n\n", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal("data: [DONE]", events[^1]);
        return [.. events[..^1].Select(e => JsonElement.Parse(e["data: ".Length..]))];
    }
}

internal static class JsonPaths
{
    /// <summary>The value at a path such as choices.0.text.</summary>
    public static JsonElement At(this JsonElement json, string path) =>
        path.Split('.').Aggregate(json, (value, step) => int.TryParse(step, out var index) ? value[index] : value.GetProperty(step));

    public static string Text(this JsonElement json, string path) => json.At(path).GetString()!;

    public static List<JsonElement> All(this JsonElement json, string path) => [.. json.At(path).EnumerateArray()];
}
