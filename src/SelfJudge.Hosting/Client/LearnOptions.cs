using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Hosting;

/// <summary>
/// A batch that teaches its model, as <c>submit --learn</c> takes it. What is unset is as in the run.
/// </summary>
public sealed record LearnOptions
{
    /// <summary>The file of prompts.</summary>
    public required string Prompts { get; init; }

    /// <summary>The new run's folder.</summary>
    public required string Output { get; init; }

    /// <summary>The columns of a file in an unknown layout.</summary>
    public ColumnPaths? Columns { get; init; }

    /// <summary>Completions per prompt.</summary>
    public int? Samples { get; init; }

    /// <summary>The distance from the first run's reference, in nats per answer.</summary>
    public double? Kl { get; init; }

    public SamplingOverrides Sampling { get; init; } = new();

    public ulong? Seed { get; init; }

    /// <summary>For this batch only, as its sampling is.</summary>
    public double? LearningRate { get; init; }

    /// <summary>Whether the run is measured against the one before, and rejected if it is clearly worse.</summary>
    public bool Yardstick { get; init; } = true;

    /// <summary>Whether a task's row gets the text that a person has written or confirmed for its record.</summary>
    public bool Recall { get; init; } = true;

    /// <summary>The name under which the cluster serves the new model, unless the run is rejected.</summary>
    public string? ServeAs { get; init; }
}
