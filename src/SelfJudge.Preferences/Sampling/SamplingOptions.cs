using System.Text.Json.Serialization;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Sampling;

/// <summary>How completions are drawn.</summary>
public sealed record SamplingOptions(
    [property: Setting("Divides the logits; 0 takes the most likely token.", AtLeast = 1e-4, AtMost = 1000,
        OrZero = true)] double Temperature,
    [property: Setting("Sample from the most likely tokens that together reach this probability; 1 keeps all.",
        MoreThan = 0, AtMost = 1)] double TopP = 0.9,
    [property: Setting("Sample from at most this many of the most likely tokens; 0 keeps all.", AtLeast = 0)] int TopK = 0,
    [property: Setting("The longest completion, in tokens. It is cut there without an end token.", AtLeast = 1,
        AtMost = 1_048_576)] int MaxNewTokens = 768)
{
    /// <summary>The paper's settings (Table 11).</summary>
    public SamplingOptions()
        : this(Temperature: 1.0)
    {
    }

    [Setting("Draw a prompt's first sample greedily, and only the others at the temperature.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool GreedyFirst { get; init; }

    /// <summary>The options of one of a prompt's samples, counted from 0.</summary>
    internal SamplingOptions OfSample(int index) => GreedyFirst && index == 0 ? this with { Temperature = 0 } : this;

    /// <summary>Describes the first invalid option; null if all are valid.</summary>
    public string? Problem() => SettingKeys.FindProblem(this);

    /// <summary>These options with a caller's overrides applied.</summary>
    public SamplingOptions With(SamplingOverrides overrides) => this with
    {
        Temperature = overrides.Temperature ?? Temperature,
        GreedyFirst = overrides.GreedyFirst ?? (GreedyFirst && overrides.Temperature is null),
        TopP = overrides.TopP ?? TopP,
        TopK = overrides.TopK ?? TopK,
        MaxNewTokens = overrides.MaxNewTokens ?? MaxNewTokens,
    };
}

/// <summary>The <see cref="SamplingOptions"/> that a command or a request gives. Null keeps the model's value.</summary>
public sealed record SamplingOverrides
{
    public double? Temperature { get; init; }
    public double? TopP { get; init; }
    public int? TopK { get; init; }
    public int? MaxNewTokens { get; init; }

    /// <summary>If this is null, a given <see cref="Temperature"/> applies to the first sample too.</summary>
    public bool? GreedyFirst { get; init; }
}
