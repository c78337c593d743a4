using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Tools;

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

    public static Turn Result(string callId, string text) => new(Role.User, text)
    {
        ToolJson = new JsonObject { ["role"] = "tool", ["tool_call_id"] = callId, ["content"] = text }.ToJsonString(),
    };

    public static bool IsOfTool(Turn turn) => turn.ToolJson is not null;

    /// <summary>A dialogue whose template is given further variables.</summary>
    public static List<Turn> With(IReadOnlyList<Turn> turns, JsonObject variables) =>
        variables.Count == 0 ? [.. turns] : [turns[0] with { VariablesJson = variables.ToJsonString() }, .. turns.Skip(1)];
}
