using System.Text.Json.Nodes;
using SelfJudge.Preferences.Grammars;

namespace SelfJudge.Preferences.Tools;

/// <summary>A function that a model is told of.</summary>
/// <param name="Parameters">The JSON schema of its arguments.</param>
/// <param name="IsStrict">Whether a keyword that cannot be enforced is refused. Otherwise it is passed over.</param>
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
            ["parameters"] = Parameters?.DeepClone() ?? new JsonObject { ["type"] = "object", ["properties"] = new JsonObject() },
        },
    };

    /// <summary>The rule of its arguments.</summary>
    /// <exception cref="ArgumentException">It is strict, and has a keyword that is not enforced.</exception>
    public GrammarNode Arguments(JsonGrammar grammar, Notation notation, bool isAnyOrder)
    {
        var takesNone = Parameters is null or { Count: 0 } || Parameters["properties"] is JsonObject { Count: 0 }
            && !Parameters.Any(keyword => keyword.Key is "additionalProperties" or "$ref" or "anyOf" or "oneOf" or "allOf");
        try
        {
            return grammar.Rule(takesNone ? """{"additionalProperties": false}""" : Parameters!.ToJsonString(),
                Schema.Root(IsStrict).With("type", "object"), notation, isAnyOrder);
        }
        catch (ArgumentException e)
        {
            throw new ArgumentException($"tools: {Name}: {e.Message}");
        }
    }
}
