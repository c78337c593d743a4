using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Tools;

namespace SelfJudge.Hosting;

/// <summary>Reads tools and tool_choice. Chats have a function's keys under the key function, and /v1/responses beside its type.</summary>
internal static class RequestTools
{
    /// <summary>The tools that the model is told of, and those of which it must call one.</summary>
    public static (List<ToolDefinition> Offered, List<ToolDefinition> Demanded) Read(JsonElement? tools, JsonElement? choice)
    {
        var chosen = choice is { } given ? NodeOf(given, "tool_choice") : null;
        var mode = chosen is null ? "auto" : TextOf(chosen);
        if (mode == "none")
            return ([], []);
        var offered = tools is { } list ? Definitions(NodeOf(list, "tools")) : [];
        if (chosen is JsonObject some && TextOf(some["type"]) == "allowed_tools")
        {
            var allowed = some["allowed_tools"] as JsonObject ?? some;
            offered = [.. offered.IntersectBy(Definitions(allowed["tools"]).Select(tool => tool.Name), tool => tool.Name)];
            mode = TextOf(allowed["mode"]);
        }

        if (mode == "auto")
            return (offered, []);
        var demanded = offered.FindAll(tool => mode == "required" || tool.Name == TextOf(FunctionOf(chosen)?["name"]));
        return demanded.Count > 0 ? (offered, demanded)
            : throw ApiException.Invalid("tool_choice", "write auto, none, required, or name one of the functions in tools");
    }

    /// <summary>A copy of a value that has been checked for what parsing leaves unchecked.</summary>
    public static JsonNode? NodeOf(JsonElement value, string key)
    {
        try
        {
            return JsonNode.Parse(JsonSerializer.Serialize(value), null, new JsonDocumentOptions { AllowDuplicateProperties = false });
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            throw ApiException.Invalid(key, "has a key twice, or a text that is not valid Unicode");
        }
    }

    private static List<ToolDefinition> Definitions(JsonNode? node)
    {
        var tools = new List<ToolDefinition>();
        foreach (var (i, tool) in (node as JsonArray ?? throw ApiException.Invalid("tools", "give a list of functions")).Index())
        {
            if (FunctionOf(tool) is not { } function || TextOf(function["name"]) is not [_, ..] name
                || function["parameters"] is not (null or JsonObject) || tools.Exists(other => other.Name == name))
                throw ApiException.Invalid($"tools[{i}]", "a tool has the type function, a name of its own, and a schema of parameters");
            tools.Add(new ToolDefinition(name, TextOf(function["description"]), function["parameters"] as JsonObject,
                function["strict"]?.GetValueKind() == JsonValueKind.True));
        }
        return tools;
    }

    private static JsonObject? FunctionOf(JsonNode? node) =>
        node is JsonObject tool && TextOf(tool["type"]) == "function" ? tool["function"] as JsonObject ?? tool : null;

    private static string? TextOf(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : null;
}
