using System.Text.Json.Serialization;

namespace SelfJudge.Preferences.Templates;

/// <summary>Who speaks in a turn of a dialogue.</summary>
public enum Role { System, User, Assistant }

/// <summary>One turn of a dialogue.</summary>
public sealed record Turn(Role Role, string Content)
{
    /// <summary>False for an answer of the assistant that is only context in a training example.</summary>
    [JsonIgnore]
    public bool IsLearned { get; init; } = true;

    /// <summary>The row of a file that a prompt came from, as JSON. Only a prompt's last turn has it, and only for graders.</summary>
    [JsonIgnore]
    public string? Row { get; init; }

    /// <summary>The turn as JSON, where it is a tool's or calls one. Only a chat template can write such a turn.</summary>
    internal string? ToolJson { get; init; }

    /// <summary>A JSON object of further variables for a chat template, such as <c>tools</c>. Only a first turn has it.</summary>
    internal string? VariablesJson { get; init; }
}
