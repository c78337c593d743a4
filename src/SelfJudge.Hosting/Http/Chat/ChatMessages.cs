using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Replies;
using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting;

/// <summary>A request for the next message of a chat. A last message of the assistant's is continued.</summary>
internal sealed record ChatCompletionRequest : DialogueRequest
{
    public required IReadOnlyList<RequestMessage?> Messages { get; init; }

    /// <summary>Another name for max_tokens. The default is the run's, or 768.</summary>
    public int? MaxCompletionTokens { get; init; }

    public bool? Logprobs { get; init; }

    /// <summary>How many of the most likely tokens to name at each position, up to 20.</summary>
    public int? TopLogprobs { get; init; }

    public TournamentOptions? SelfJudge { get; init; }

    public int? Alternatives() => Logprobs == true ? Within("top_logprobs", TopLogprobs ?? 0, 0, MostAlternatives)
        : TopLogprobs is null or 0 ? null : throw ApiException.Invalid("top_logprobs", "set logprobs to true as well");
}

/// <summary>The tournament behind an answer.</summary>
/// <param name="Samples">How many samples play.</param>
/// <param name="Bracket">Whether each choice also has all samples, the bracket and its verdicts.</param>
internal sealed record TournamentOptions(int? Samples = null, bool? Bracket = null);

/// <summary>A turn of a dialogue.</summary>
/// <param name="Role">system, developer, user, assistant or tool.</param>
/// <param name="Content">A text, or a list of parts of the type text.</param>
/// <param name="ToolCallId">The call whose result a tool's message is.</param>
/// <param name="ReasoningContent">The thoughts before calls of tools. Other thoughts are not read again.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record RequestMessage(string Role = "", JsonElement? Content = null, IReadOnlyList<MessageCall?>? ToolCalls = null,
    string? ToolCallId = null, string? ReasoningContent = null)
{
    public static List<Turn> TurnsOf(IEnumerable<RequestMessage?> messages) =>
        [.. messages.Select((message, i) => (message ?? new()).ToTurn($"messages[{i}]"))];

    private Turn ToTurn(string key) => this switch
    {
        { Role: "tool" } => ToolTurns.Result(ToolCallId ?? "", Text($"{key}.content")),
        { Role: "assistant", ToolCalls: [_, ..] } => Calling(key),
        _ => new Turn(Roles.Find(Role is "developer" ? "system" : Role ?? "")
            ?? throw ApiException.Invalid($"{key}.role", $"must be tool, {Roles.Known}"), Text($"{key}.content")),
    };

    private Turn Calling(string key)
    {
        var wrong = ApiException.Invalid($"{key}.tool_calls", "each call has a function with a name, and its arguments as a text of JSON");
        try
        {
            return ToolTurns.Calling(Text($"{key}.content"), ReasoningContent, [.. ToolCalls!.Select(call =>
                call?.Function is { Name: { } name, Arguments: { } json } ? (call.Id ?? "", new ToolCall(name, json)) : throw wrong)]);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw wrong;
        }
    }

    public string Text(string key)
    {
        // OpenAI's own answers have no content when they are empty, and clients send them back so.
        if (Content is null && Role == "assistant")
            return "";
        var texts = Content is { ValueKind: JsonValueKind.Array } parts ? parts.EnumerateArray().Select(TextOfPart).ToList()
            : [Content ?? default];
        if (texts.Exists(text => text.ValueKind != JsonValueKind.String))
            throw ApiException.Invalid(key, "must be text; images are not supported");
        return string.Join('\n', texts.Select(text => SamplingRequest.TextOf(text)
            ?? throw ApiException.Invalid(key, "is not valid Unicode; perhaps it was cut in the middle of a character")));
    }

    private static JsonElement TextOfPart(JsonElement part) =>
        part.ValueKind == JsonValueKind.Object && part.TryGetProperty("text", out var text) ? text : default;
}

/// <summary>A call of a tool.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record MessageCall(string? Id = null, string? Type = null, CalledFunction? Function = null)
{
    /// <summary>In a stream, its place among the answer's calls.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Index { get; init; }
}

/// <summary>The function of a call.</summary>
/// <param name="Arguments">A JSON object, as text.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record CalledFunction(string? Name = null, string? Arguments = null);

/// <summary>The answer to a chat, or one event of its stream.</summary>
internal sealed record ChatCompletion(string Id, string Object, long Created, string Model, IReadOnlyList<ChatChoice> Choices,
    Usage? Usage, string? SystemFingerprint);

/// <summary>One of the n answers.</summary>
internal sealed record ChatChoice(int Index, ChatLogprobs? Logprobs, string? FinishReason)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AnswerMessage? Message { get; init; }

    /// <summary>In a stream, the text that is new.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AnswerMessage? Delta { get; init; }

    /// <summary>True if a person has written or confirmed this answer for this record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ByPerson { get; init; }

    /// <summary>The tournament, if the request asked for its bracket.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TournamentResult? SelfJudge { get; init; }
}

/// <summary>What the model says. In a stream, each choice opens with an event that has the role and no text.</summary>
internal sealed record AnswerMessage([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Role, string? Content)
{
    /// <summary>The thoughts of a model that thinks aloud.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ReasoningContent { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<MessageCall>? ToolCalls { get; init; }

    /// <param name="role">Null in a stream.</param>
    public static AnswerMessage Of(string? role, ReplyParts parts) => new(role, parts is { Text: "", Calls.Count: > 0 } ? null : parts.Text)
    {
        ReasoningContent = parts.Thoughts is "" ? null : parts.Thoughts,
        ToolCalls = parts.Calls.Count == 0 ? null : [.. parts.Calls.Select((call, i) =>
            new MessageCall(ChatSetup.NewCallId(), "function", new(call.Name, call.Arguments)) { Index = role is null ? i : null })],
    };
}

/// <summary>The sampled tokens, with an end token if there was one.</summary>
internal sealed record ChatLogprobs(IReadOnlyList<TokenLogprob> Content);

/// <summary>A token's log-probability at temperature 1.</summary>
internal sealed record TokenLogprob(string Token, float Logprob, IReadOnlyList<int> Bytes,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<TokenLogprob>? TopLogprobs)
{
    public static TokenLogprob Of(ReplyToken token) => Alone(token) with { TopLogprobs = [.. token.Alternatives.Select(Alone)] };

    /// <summary>Its text. Bytes that are only part of a character are written out, as OpenAI does.</summary>
    public static string TextOf(ReplyToken token) => System.Text.Unicode.Utf8.IsValid(token.Bytes) ? Encoding.UTF8.GetString(token.Bytes)
        : "bytes:" + string.Concat(token.Bytes.Select(b => $"\\x{b:x2}"));

    private static TokenLogprob Alone(ReplyToken token) => new(TextOf(token), token.LogProb!.Value, [.. token.Bytes.Select(b => (int)b)],
        null);
}
