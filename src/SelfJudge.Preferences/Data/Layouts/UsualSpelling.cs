using System.Text.Json;
using System.Text.Json.Nodes;

namespace SelfJudge.Preferences.Data;

/// <summary>
/// Lets every layout take other names for roles, and one turn in place of a text. Rows are respelled only if the
/// layout refuses them as they stand.
/// </summary>
internal static class UsualSpelling
{
    private static readonly string[] RoleKeys = ["role", "from"];
    private static readonly Func<JsonNode?, JsonNode?>[] Changes = [WithUsualRoles, WithPlainAnswers];

    /// <exception cref="KeyNotFoundException">The layout refuses the rows in every spelling.</exception>
    public static List<RowComparison> Read(RowLayout layout, IReadOnlyList<JsonElement> rows)
    {
        for (var tried = 0; ; tried++)
            try
            {
                return [.. layout.Read(rows)];
            }
            catch (KeyNotFoundException) when (tried < Changes.Length)
            {
                rows = [.. rows.Select(row => JsonSerializer.SerializeToNode(row)).Select(Changes[tried])
                    .Select(row => JsonSerializer.SerializeToElement(row))];
            }
    }

    private static JsonNode? WithUsualRoles(JsonNode? node)
    {
        if (node is JsonObject turn && (turn["content"] ?? turn["value"]) is not null)
            foreach (var key in RoleKeys.Where(key => turn[key] is JsonValue))
                turn[key] = $"{turn[key]}".ToLowerInvariant() switch
                {
                    "user" or "human" => "user",
                    "assistant" or "gpt" or "model" or "bot" or "ai" => "assistant",
                    _ => $"{turn[key]}",
                };
        foreach (var child in (node as JsonObject)?.Select(column => column.Value) ?? node as JsonArray ?? [])
            WithUsualRoles(child);
        return node;
    }

    private static JsonNode? WithPlainAnswers(JsonNode? row)
    {
        foreach (var (column, value) in (row as JsonObject)?.ToList() ?? [])
            if (column != "prompt" && !PromptColumns.IsOne(column) && !DialoguePairs.Columns.Contains(column)
                && (value is JsonArray and [var only] ? only : value) is JsonObject turn
                && $"{turn["role"] ?? turn["from"]}" == "assistant" && turn["tool_calls"] is not JsonArray { Count: > 0 }
                && (turn["content"] ?? turn["value"]) is JsonValue text)
                row![column] = text.DeepClone();
        return row;
    }
}
