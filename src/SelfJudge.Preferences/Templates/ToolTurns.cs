using System.Text.Json;
using System.Text.Json.Nodes;

namespace SelfJudge.Preferences.Templates;

/// <summary>A model's call of a tool.</summary>
/// <param name="Arguments">A JSON object.</param>
internal sealed record ToolCall(string Name, string Arguments);

/// <summary>
/// Turns that call tools or bring their results, as transformers gives them to a chat template. Their content is for a pairwise judge,
/// which reads the dialogue as plain text.
/// </summary>
internal static class ToolTurns
{
    /// <exception cref="JsonException">The arguments of a call are no JSON.</exception>
    public static Turn Calling(string text, string? thoughts, IReadOnlyList<(string Id, ToolCall Call)> calls)
    {
        var message = new JsonObject
        {
            ["role"] = "assistant",
            ["content"] = text,
            ["tool_calls"] = new JsonArray([.. calls.Select(made => new JsonObject
            {
                ["id"] = made.Id,
                ["type"] = "function",
                ["function"] = new JsonObject
                {
                    ["name"] = made.Call.Name,
                    ["arguments"] = JsonNode.Parse(made.Call.Arguments is "" ? "{}" : made.Call.Arguments),
                },
            })]),
        };
        if (thoughts is not null)
            message["reasoning_content"] = thoughts;
        var said = string.Join('\n', calls.Select(made => $"{made.Call.Name}({made.Call.Arguments})").Prepend(text)).TrimStart();
        return new Turn(Role.Assistant, said) { ToolJson = message.ToJsonString() };
    }

    /// <param name="tool">Its name, which some templates write.</param>
    public static Turn Result(string callId, string text, string? tool = null)
    {
        var message = new JsonObject { ["role"] = "tool", ["tool_call_id"] = callId, ["content"] = text };
        if (tool is not null)
            message["name"] = tool;
        return new Turn(Role.User, text) { ToolJson = message.ToJsonString() };
    }

    /// <summary>What <see cref="Calling"/> was given; null for any other turn.</summary>
    public static (string Text, List<(string Id, ToolCall Call)> Calls)? CallsOf(Turn turn) =>
        JsonNode.Parse(turn.ToolJson ?? "0") is JsonObject message && message["tool_calls"] is JsonArray calls
            ? ($"{message["content"]}", [.. calls.Select(call => ($"{call!["id"]}",
                new ToolCall($"{call["function"]!["name"]}", Grammars.TextGrammar.Json(call["function"]!["arguments"]))))]) : null;

    /// <summary>The id of the call whose result a turn is; null for any other turn.</summary>
    public static string? CallIdOf(Turn turn) => (JsonNode.Parse(turn.ToolJson ?? "0") as JsonObject)?["tool_call_id"]?.ToString();

    /// <summary>An assistant's turn whose calls are written out, as texts and marks in turns.</summary>
    public static Turn Spelled(Turn turn, IEnumerable<string> parts) => turn with { ToolJson = JsonSerializer.Serialize(parts) };

    /// <summary>Whether a turn of training data calls, answers or offers tools.</summary>
    public static bool Concerns(Turn turn) => (turn.ToolJson ?? turn.VariablesJson) is not null;

    public static bool IsOfTool(Turn turn) => turn.ToolJson is not null;

    /// <summary>A dialogue whose template is given further variables.</summary>
    public static List<Turn> With(IReadOnlyList<Turn> turns, JsonObject variables)
    {
        var all = JsonNode.Parse(turns[0].VariablesJson ?? "{}")!.AsObject();
        foreach (var (name, value) in variables)
            all[name] = value?.DeepClone();
        return all.Count == 0 ? [.. turns] : [turns[0] with { VariablesJson = all.ToJsonString() }, .. turns.Skip(1)];
    }
}
