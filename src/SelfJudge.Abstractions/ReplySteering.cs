using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Abstractions;

/// <summary>Changes the logits from which a reply is drawn, as vLLM does.</summary>
[GenerateSerializer, Immutable, Alias("sj.ReplySteering")]
public sealed record ReplySteering
{
    [Id(0), Setting("Lowers a token's logit by this for each time that the answer has it already.", AtLeast = -2, AtMost = 2)]
    public double FrequencyPenalty { get; init; }

    [Id(1), Setting("Lowers a token's logit by this if the answer has it already.", AtLeast = -2, AtMost = 2)]
    public double PresencePenalty { get; init; }

    [Id(2), Setting("For tokens that the prompt or the answer has, divides positive logits by this and multiplies negative ones; 1 changes "
        + "nothing.", AtLeast = 0.01, AtMost = 100)]
    public double RepetitionPenalty { get; init; } = 1;

    [Id(3), Setting("Leaves out tokens that are less likely than this share of the most likely one.", AtLeast = 0, AtMost = 1)]
    public double MinP { get; init; }

    /// <summary>The bias added to the logits of tokens, by token id.</summary>
    [Id(4)]
    public IReadOnlyDictionary<int, float>? LogitBias { get; init; }

    /// <summary>Whether end tokens are never drawn.</summary>
    [Id(5)]
    public bool IgnoreEos { get; init; }

    /// <summary>The JSON schema that the reply must fit.</summary>
    [Id(6)]
    public string? JsonSchema { get; init; }

    /// <summary>The text before the JSON, as in a tool call.</summary>
    [Id(7)]
    public string JsonOpening { get; init; } = "";

    /// <summary>The text after the JSON.</summary>
    [Id(8)]
    public string JsonClosing { get; init; } = "";

    /// <summary>The calls of tools that the reply may make, as the JSON of a <see cref="Preferences.Tools.CallGrammar"/>.</summary>
    [Id(9)]
    internal string? Calls { get; init; }

    [Id(10)]
    internal bool DemandsCall { get; init; }

    /// <summary>The only texts that the reply may be.</summary>
    [Id(11)]
    internal string[]? Choices { get; init; }

    /// <summary>Holds replies to a task's labels or to JSON, unless they have a format already.</summary>
    internal static ReplySteering? For(TaskCard? task, ReplySteering? asked = null) =>
        task is null or { Labels: null, Schema: null } || asked is { IsBound: true } or { Calls: not null } ? asked
            : (asked ?? new()) with { Choices = task.Labels, JsonSchema = task.Schema, IgnoreEos = false };

    /// <summary>Whether a grammar holds from the first token, which leaves no room for thoughts.</summary>
    internal bool IsBound => DemandsCall || JsonSchema is not null || Choices is not null;

    /// <summary>Validates the settings and returns them; null if they change nothing, so that faster default sampling is used.</summary>
    /// <exception cref="ArgumentException">A value is out of range.</exception>
    public ReplySteering? Checked() => SettingKeys.FindProblem(this) is { } problem ? throw new ArgumentException(problem)
        : this == new ReplySteering() ? null : this;
}
