using System.Text.Json.Serialization;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Preferences.Evaluation;

/// <summary>The result of a stage with a teacher.</summary>
/// <param name="JudgeSteps">The steps that also learned from the judge.</param>
/// <param name="Accuracy">The judge's accuracy on the latest random labels, before it learned them; null if none separated samples.</param>
public sealed record TeachingResult(string Stage, int Labels, int Steps, int JudgeSteps, double? Accuracy,
    IReadOnlyList<double> AccuracyCi95)
{
    /// <inheritdoc cref="JudgeCheck.PreferenceAccuracy"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PreferenceAccuracy { get; init; }
}
