using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Prompts, answers and dialogues as rows hold them: texts, or lists of turns in the manner of OpenAI (<c>role</c> and
/// <c>content</c>) or ShareGPT (<c>from</c> and <c>value</c>).</summary>
internal static class RowTurns
{
    /// <summary>The keys of a turn.</summary>
    public static IReadOnlyList<string> Keys { get; } = ["role", "content", "type", "text", "from", "value"];

    /// <summary>A prompt: a text of the user, or turns of which the last is the user's.</summary>
    public static IReadOnlyList<Turn> Prompt(JsonElement prompt, string key)
    {
        if (prompt.ValueKind == JsonValueKind.String)
            return [new Turn(Role.User, prompt.GetString()!)];
        var turns = Dialogue(prompt, key);
        return turns.Count > 0 && turns[^1].Role == Role.User ? turns : throw new KeyNotFoundException("a prompt ends with a user's turn");
    }

    /// <summary>Turns behind a system message, where there is one and they do not begin with another.</summary>
    public static IReadOnlyList<Turn> Behind(string system, IReadOnlyList<Turn> turns) =>
        string.IsNullOrWhiteSpace(system) || turns is [{ Role: Role.System }, ..] ? turns : [new Turn(Role.System, system), .. turns];

    /// <summary>An answer: a text, a turn of the assistant, or a list of that one turn, behind the prompt or not.</summary>
    public static string Answer(JsonElement? value, string key, IReadOnlyList<Turn> prompt) =>
        AnswerTurn(value, key, prompt) is { ToolJson: null } turn ? turn.Content
            : throw new KeyNotFoundException($"\"{key}\" calls tools, which only the layouts of TRL and OpenAI can hold");

    /// <summary>The same as a turn, which may call tools.</summary>
    public static Turn AnswerTurn(JsonElement? value, string key, IReadOnlyList<Turn> prompt)
    {
        if (value is not { ValueKind: JsonValueKind.Array or JsonValueKind.Object } made)
            return value is { ValueKind: JsonValueKind.String } text ? new Turn(Role.Assistant, text.GetString()!)
                : throw RowValues.NoText(key, value);
        var turns = made.ValueKind == JsonValueKind.Object ? [Turn(made, key)] : Dialogue(made, key);
        // Some data sets repeat the prompt in front of the answer.
        if (turns.Count == prompt.Count + 1 && turns.SkipLast(1).SequenceEqual(prompt))
            turns = turns[^1..];
        return turns is [{ Role: Role.Assistant } answer] ? answer
            : throw new KeyNotFoundException($"\"{key}\" must be one turn of the assistant");
    }

    public static List<Turn> Dialogue(JsonElement turns, string key) =>
        turns.ValueKind == JsonValueKind.Array ? [.. turns.EnumerateArray().Select(t => Turn(t, key))]
        : throw new KeyNotFoundException($"\"{key}\" is not a text, nor a list of turns");

    /// <summary>A dialogue that may have a tool's turns and calls of tools, each as it is written.</summary>
    public static List<Turn> WithTools(JsonElement turns) => [.. turns.EnumerateArray().Select(turn =>
        (turn.ValueKind == JsonValueKind.Object ? $"{turn.Value("role")}" : "") switch
        {
            "tool" => new Turn(Role.User, "") { ToolJson = turn.GetRawText() },
            "assistant" when turn.Value("tool_calls") is { ValueKind: JsonValueKind.Array } calls && calls.GetArrayLength() > 0 =>
                new Turn(Role.Assistant, "") { ToolJson = turn.GetRawText() },
            _ => Turn(turn, "messages"),
        })];

    private static Turn Turn(JsonElement turn, string key)
    {
        if (turn.ValueKind != JsonValueKind.Object)
            throw new KeyNotFoundException($"\"{key}\" has a turn that is no {{\"role\": \"…\", \"content\": \"…\"}}");
        if (turn.Has(RowNormalizer.OfTools))
            return OfTools(turn, key) with { IsLearned = turn.Value(RowNormalizer.ContextOnly) is null };
        if (turn.Value("tool_calls") is not null && turn.Value("content") is null)
            throw new KeyNotFoundException($"\"{key}\" has tool calls, which only a run with revision: 4 reads");
        var isShareGpt = turn.Value("role") is null && turn.Value("from") is not null;
        var role = turn.Value(isShareGpt ? "from" : "role") is { } named ? named.ToString()
            : throw new KeyNotFoundException($"a turn of \"{key}\" has no \"role\"");
        var found = isShareGpt && role == "human" ? Role.User : isShareGpt && role == "gpt" ? Role.Assistant : Roles.Find(role);
        return new Turn(found ?? throw new KeyNotFoundException($"unknown role '{role}': a turn is of {Roles.Known}"),
            Content(turn, key, isShareGpt ? "value" : "content"))
        { IsLearned = found != Role.Assistant || turn.Value(RowNormalizer.ContextOnly) is null };
    }

    private static Turn OfTools(JsonElement turn, string key)
    {
        var text = turn.Value("content") is null ? "" : Content(turn, key, "content");
        try
        {
            return $"{turn.Value("role")}" == "tool"
                ? ToolTurns.Result($"{turn.Value("tool_call_id")}", text, turn.Value("name")?.ToString())
                : ToolTurns.Calling(text, turn.Value("reasoning_content")?.ToString(), [.. turn.Items("tool_calls").Select(CallOf)]);
        }
        catch (JsonException)
        {
            throw new KeyNotFoundException($"a tool call in \"{key}\" has arguments that are no JSON");
        }

        static (string, ToolCall) CallOf(JsonElement call) => ($"{call.Value("id")}",
            new ToolCall((call.Value("function") ?? call).Text("name"), $"{(call.Value("function") ?? call).Value("arguments")}"));
    }

    // A text, or a list of parts, which are texts.
    private static string Content(JsonElement turn, string key, string content)
    {
        if (turn.Value(content) is not { ValueKind: JsonValueKind.Array } parts)
            return turn.Value(content) is { ValueKind: JsonValueKind.String } text ? text.GetString()!
                : throw new KeyNotFoundException($"a turn of \"{key}\" has no text \"{content}\"");
        return string.Concat(parts.EnumerateArray()
            .Select(part => part.Value("type") is { } type && type.ToString() != "text"
            ? throw new KeyNotFoundException($"a turn of \"{key}\" has a part of type '{type}', and only text is read")
            : part.Text("text")));
    }
}
