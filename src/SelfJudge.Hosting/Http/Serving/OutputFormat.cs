using System.Text.Json;
using System.Text.Json.Serialization;

namespace SelfJudge.Hosting;

/// <summary>The format that an answer is held to while it is drawn.</summary>
/// <param name="Type">text, json_object or json_schema.</param>
/// <param name="JsonSchema">For a chat: an object with the key schema.</param>
/// <param name="Schema">The schema itself, as /v1/responses has it.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record OutputFormat(string Type, NamedSchema? JsonSchema = null, JsonElement? Schema = null)
{
    /// <summary>Null for free text.</summary>
    public string? SchemaText() => (Type, JsonSchema?.Schema ?? Schema) switch
    {
        ("text", null) => null,
        ("json_object", null) => """{"type": "object"}""",
        ("json_object" or "json_schema", { } schema) => schema.GetRawText(),
        _ => throw ApiException.Invalid("response_format", "its type is text, json_object, or json_schema with a schema"),
    };
}

/// <summary>A schema. Its name and description are not shown to the model, and it is always enforced.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record NamedSchema(JsonElement? Schema = null);
