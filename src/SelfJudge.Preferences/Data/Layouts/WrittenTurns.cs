using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Data;

/// <summary>Turns that were stored as one text: as JSON, or as Python and NumPy print a list of them.</summary>
internal static partial class WrittenTurns
{
    /// <summary>The turns that a text holds; null where it is an ordinary text.</summary>
    /// <param name="inLowerCase">Whether roles with capitals make it an ordinary text.</param>
    /// <exception cref="KeyNotFoundException">It looks like turns, and cannot be read.</exception>
    public static JsonArray? Parse(string text, string column, bool inLowerCase = false)
    {
        if (!Bracketed().IsMatch(text) || !RoleKey().IsMatch(inLowerCase ? text : text.ToLowerInvariant())
            || !ContentKey().IsMatch(text))
            return null;
        var parsed = Json(() => text) ?? Json(() => PythonToken().Replace(text, AsJson))
            ?? throw new KeyNotFoundException($"\"{column}\" holds turns written as text, which cannot be read: store them as a list");
        var turns = parsed as JsonArray ?? [parsed];
        return turns.All(t => t is JsonObject turn && (turn["role"] ?? turn["from"]) is not null) ? turns : null;
    }

    private static JsonNode? Json(Func<string> text)
    {
        try
        {
            return JsonNode.Parse(text(), documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false });
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            return null;
        }
    }

    private static string AsJson(Match token) => token.Value switch
    {
        "None" => "null",
        "True" => "true",
        "False" => "false",
        ['}', ..] => "},{", // NumPy leaves the commas out
        var quoted => JsonSerializer.Serialize(Escape().Replace(quoted[1..^1], escape => escape.Length > 2
            ? char.ConvertFromUtf32(Convert.ToInt32(escape.Value[2..], 16)) : Regex.Unescape(escape.Value))),
    };

    [GeneratedRegex(@"\A\s*(\[\s*)?\{.*\}(\s*\])?\s*\z", RegexOptions.Singleline)]
    private static partial Regex Bracketed();

    [GeneratedRegex("""['"](role|from)['"]\s*:\s*['"](system|user|assistant|human|gpt)['"]""")]
    private static partial Regex RoleKey();

    [GeneratedRegex("""['"](content|value)['"]\s*:""")]
    private static partial Regex ContentKey();

    // A text without its closing quote takes all that is left, so that nothing is read twice.
    [GeneratedRegex("""'(?>[^'\\]+|\\.?)*('|\z)|"(?>[^"\\]+|\\.?)*("|\z)|None|True|False|\}\s+\{""")]
    private static partial Regex PythonToken();

    [GeneratedRegex(@"\\(x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8}|.)")]
    private static partial Regex Escape();
}
