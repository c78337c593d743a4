using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;

namespace SelfJudge.Bench.Measures;

/// <summary>What a client sees of one streamed answer of any server with OpenAI's protocol.</summary>
/// <param name="First">Seconds until its first text.</param>
internal sealed record StreamedChat(double First, int Tokens, string Text)
{
    /// <param name="turns">The user's and the assistant's, in turn.</param>
    public static async Task<StreamedChat> Ask(HttpClient http, IEnumerable<string> turns, int tokens, object? format = null)
    {
        var started = Stopwatch.GetTimestamp();
        using var request = new HttpRequestMessage(HttpMethod.Post, "v1/chat/completions");
        request.Content = JsonContent.Create(new
        {
            model = "m",
            messages = turns.Select((content, i) => new { role = i % 2 == 0 ? "user" : "assistant", content }),
            max_tokens = tokens,
            temperature = 0,
            stream = true,
            stream_options = new { include_usage = true },
            response_format = format ?? new { type = "text" },
        });
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var chat = new StreamedChat(0, 0, "");
        await foreach (var item in SseParser.Create(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync()).EnumerateAsync())
            if (item.Data != "[DONE]" && JsonNode.Parse(item.Data) is { } chunk)
                chat = new StreamedChat(chat.Text.Length == 0 ? Stopwatch.GetElapsedTime(started).TotalSeconds : chat.First,
                    (int?)chunk["usage"]?["completion_tokens"] ?? chat.Tokens,
                    chat.Text + (string?)chunk["choices"]?.AsArray().FirstOrDefault()?["delta"]?["content"]);
        return chat.Tokens > 0 ? chat : throw new InvalidOperationException($"{http.BaseAddress} ended a stream without usage");
    }
}
