using System.Text.Encodings.Web;
using System.Text.Json;

namespace SelfJudge.Preferences.Serialization;

/// <summary>The ways in which JSON is written and read. A format with needs of its own extends one of them.</summary>
internal static class JsonStyle
{
    public static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Letters beyond ASCII stay readable.</summary>
    public static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static readonly JsonSerializerOptions SnakeCase = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    /// <summary>Snake case, and a missing or null value is an error.</summary>
    public static readonly JsonSerializerOptions Strict =
        new(SnakeCase) { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };
}
