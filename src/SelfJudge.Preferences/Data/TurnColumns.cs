using System.Text.Json.Serialization;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>A dialogue turn in TRL's conversational format, for JSON and Parquet.</summary>
public sealed class TurnColumns
{
    [JsonPropertyName("role")]
    public string Role { get; set; } = "";

    [JsonPropertyName("content")]
    public string Content { get; set; } = "";

    public static List<TurnColumns> Of(IEnumerable<Turn> turns) =>
        [.. turns.Select(t => new TurnColumns { Role = t.Role.ToString().ToLowerInvariant(), Content = t.Content })];

    /// <summary>A response: one turn of the assistant.</summary>
    public static List<TurnColumns> OfResponse(string text) => Of([new Turn(Templates.Role.Assistant, text)]);

    internal Turn ToTurn() => new(Enum.Parse<Role>(Role, ignoreCase: true), Content);
}
