using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Answering.Answers;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting;

/// <summary>A request of OpenAI's Responses protocol. Nothing is stored, so it brings the whole dialogue.</summary>
internal sealed record ResponseRequest : DialogueRequest
{
    /// <summary>The user's message, or a list of messages, calls of functions and their outputs.</summary>
    public required JsonElement Input { get; init; }

    /// <summary>A system message.</summary>
    public string? Instructions { get; init; }

    /// <summary>The default is the run's, or 768.</summary>
    public int? MaxOutputTokens { get; init; }

    public TextOptions? Text { get; init; }

    public ThinkingOptions? Reasoning { get; init; }

    public List<Turn> Turns()
    {
        List<Turn> system = Instructions is null ? [] : [new Turn(Role.System, Instructions)];
        if (TextOf(Input) is { } text)
            return [.. system, new Turn(Role.User, text)];
        try
        {
            var messages = Input.ValueKind == JsonValueKind.Array ? Messages() : throw new JsonException();
            if (messages.TrueForAll(message => message is { Role.Length: > 0 }))
                return [.. system, .. RequestMessage.TurnsOf(messages)];
        }
        catch (JsonException)
        {
            // It is refused below.
        }
        throw ApiException.Invalid("input", "give a text, or all messages with role and content. This server stores no responses, so "
            + "set store to false in a client that refers to earlier ones");
    }

    // Calls are items of their own here, and belong to the assistant's message before them in a chat.
    private List<RequestMessage?> Messages()
    {
        var messages = new List<RequestMessage?>();
        string? thoughts = null;
        foreach (var json in Input.EnumerateArray())
            switch (json.Deserialize<InputItem>(PromptResult.Json))
            {
                case { Type: "function_call" } item:
                    if (messages is not [.., { Role: "assistant" }])
                        messages.Add(new RequestMessage("assistant"));
                    var call = new MessageCall(item.CallId, "function", new(item.Name, item.Arguments));
                    messages[^1] = messages[^1]! with { ToolCalls = [.. messages[^1]!.ToolCalls ?? [], call], ReasoningContent = thoughts };
                    break;
                case { Type: "function_call_output" } item:
                    messages.Add(new RequestMessage("tool", item.Output, ToolCallId: item.CallId));
                    thoughts = null;
                    break;
                case { Type: "reasoning" } item:
                    thoughts = item.Content is null ? null : new RequestMessage(Content: item.Content).Text("input");
                    break;
                default:
                    messages.Add(json.Deserialize<RequestMessage>(PromptResult.Json));
                    thoughts = messages[^1] is { Role: "assistant" } ? thoughts : null;
                    break;
            }
        return messages;
    }

    private sealed record InputItem(string? Type = null, string? CallId = null, string? Name = null, string? Arguments = null,
        JsonElement? Output = null, JsonElement? Content = null);
}

/// <summary>How the model thinks.</summary>
/// <param name="Effort">As reasoning_effort.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record ThinkingOptions(string? Effort = null);

/// <summary>How the answer is written.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record TextOptions(OutputFormat? Format = null);

/// <summary>An answer of the Responses protocol.</summary>
/// <param name="Status">in_progress, completed, or incomplete if it reached its limit of tokens.</param>
internal sealed record ModelResponse(string Id, string Object, long CreatedAt, string Model, string Status,
    IReadOnlyList<OutputItem> Output, IncompleteDetails? IncompleteDetails, ResponseUsage? Usage, JsonElement Tools, JsonElement ToolChoice,
    bool ParallelToolCalls)
{
    /// <summary>True if a person has written or confirmed this answer for this record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ByPerson { get; init; }
}

/// <summary>What the model thinks, says or calls.</summary>
/// <param name="Type">reasoning, message or function_call.</param>
internal sealed record OutputItem(string Id, string Type, string Status)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Role { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<OutputText>? Content { get; init; }

    /// <summary>The summary of the thoughts. It is always empty.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Summary { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CallId { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Arguments { get; init; }
}

/// <summary>The text of a message, or of thoughts.</summary>
internal sealed record OutputText(string Type, string Text, IReadOnlyList<string> Annotations);

/// <summary>Why an answer is cut short.</summary>
internal sealed record IncompleteDetails(string Reason);

/// <summary>The tokens of a request. Every sample of a tournament counts.</summary>
internal sealed record ResponseUsage(int InputTokens, int OutputTokens, int TotalTokens, PromptDetails InputTokensDetails,
    OutputDetails OutputTokensDetails);

/// <summary>What is known of the tokens that were sampled.</summary>
/// <param name="ReasoningTokens">Those of thoughts, with their marks.</param>
internal sealed record OutputDetails(int ReasoningTokens);
