using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Judging;

/// <summary>A server's completion in the form that OpenAI's library can read.</summary>
/// <param name="CutAnswer">What follows the thoughts, if the limit of tokens ended it; else null.</param>
internal sealed record EndpointCompletion(string Json, string? CutAnswer = null)
{
    public static readonly EndpointCompletion Refused = new("""
        {"id":"","created":0,"choices":[
         {"index":0,"finish_reason":"content_filter","message":{"role":"assistant","content":""}}]}
        """);

    /// <summary>Null if the text is no completion.</summary>
    public static EndpointCompletion? Of(string text)
    {
        try
        {
            if (JsonNode.Parse(text) is not JsonObject json || json["choices"] is not JsonArray { Count: > 0 } choices)
                return null;
            foreach (var choice in choices.OfType<JsonObject>())
                Normalize(choice);
            var isCut = $"{choices[0]?["finish_reason"]}" == "length";
            return new(json.ToJsonString(),
                isCut ? ThoughtMarks.SplitAny($"{choices[0]!["message"]!["content"]}").Answer : null);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether it was cut off in its thoughts. Unmarked ones look like a loop, so they get more room only once.
    /// </summary>
    public bool NeedsMoreThan(int? limit) => CutAnswer is not null
        && (string.IsNullOrWhiteSpace(CutAnswer)
            || limit is null or TokenRoom.Usual && ChatJudge.ParseAnswer(CutAnswer) is null);

    private static void Normalize(JsonObject choice)
    {
        var finish = $"{choice["finish_reason"]}".ToLowerInvariant();
        choice["finish_reason"] = finish is "length" or "max_tokens" or "model_length" ? "length" : "stop";
        var message = choice["message"] ??= new JsonObject();
        message["role"] = "assistant";
        message["content"] = message["content"] is not JsonArray parts ? $"{message["content"]}"
            : string.Concat(parts.Where(part => $"{part?["type"]}" is "text" or "output_text")
                .Select(part => $"{part!["text"]}"));
    }
}
