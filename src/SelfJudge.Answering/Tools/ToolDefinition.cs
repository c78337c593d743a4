using System.Text.Json.Nodes;
using SelfJudge.Preferences.Grammars;

namespace SelfJudge.Answering.Tools;

/// <summary>A function that a model is told of.</summary>
/// <param name="Parameters">The JSON schema of its arguments.</param>
/// <param name="IsStrict">Whether a schema that cannot be enforced is refused where a call is demanded.</param>
internal sealed record ToolDefinition(string Name, string? Description = null, JsonObject? Parameters = null, bool IsStrict = false)
{
    /// <summary>As chat templates expect it.</summary>
    public JsonObject ToJson() => new()
    {
        ["type"] = "function",
        ["function"] = new JsonObject
        {
            ["name"] = Name,
            ["description"] = Description ?? "",
            ["parameters"] = Parameters?.DeepClone() ?? NoParameters(),
        },
    };

    /// <summary>The JSON schema of a call of one of these tools, as a format has it.</summary>
    /// <exception cref="ArgumentException">A strict tool has a keyword that is not enforced.</exception>
    public static string SchemaOfCall(IReadOnlyList<ToolDefinition> tools, ToolFormat format)
    {
        var call = new JsonObject { ["anyOf"] = new JsonArray([.. tools.Select((tool, i) => Call(tool.Name, format, $"#/$defs/{i}"))]) };
        // One call, because a weak model would repeat its call until it runs out of tokens.
        var schema = format.IsList ? new JsonObject { ["type"] = "array", ["items"] = call, ["minItems"] = 1, ["maxItems"] = 1 } : call;
        schema["$defs"] = new JsonObject(tools.Select((tool, i) => KeyValuePair.Create($"{i}", Moved(tool.Enforced(), $"#/$defs/{i}"))));
        return schema.ToJsonString();
    }

    private static JsonObject NoParameters() => new() { ["type"] = "object", ["properties"] = new JsonObject() };

    private static JsonObject Call(string name, ToolFormat format, string arguments) => new()
    {
        ["properties"] = new JsonObject
        {
            ["name"] = new JsonObject { ["const"] = name },
            [format.ArgumentsKey] = new JsonObject { ["$ref"] = arguments },
        },
        ["required"] = new JsonArray("name", format.ArgumentsKey),
    };

    // A schema's references start from its own root, which is now a part of another schema.
    private static JsonNode? Moved(JsonNode? node, string root) => node switch
    {
        JsonObject keys => new JsonObject(keys.Select(key => KeyValuePair.Create(key.Key,
            key is { Key: "$ref", Value: JsonValue value } && $"{value}" is ['#', .. var path] ? root + path : Moved(key.Value, root)))),
        JsonArray items => new JsonArray([.. items.Select(item => Moved(item, root))]),
        _ => node?.DeepClone(),
    };

    private JsonObject Enforced()
    {
        if (Parameters is null or { Count: 0 })
            return new() { ["type"] = "object", ["additionalProperties"] = false };
        try
        {
            _ = JsonGrammar.Start(Parameters.ToJsonString());
            return Parameters;
        }
        catch (ArgumentException e)
        {
            return IsStrict ? throw new ArgumentException($"tools: {Name}: {e.Message}") : new() { ["type"] = "object" };
        }
    }
}
