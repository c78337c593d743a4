using SelfJudge.Modeling.Planning;

namespace SelfJudge.Runs.Planning;

/// <summary>The resources that a run will need.</summary>
public sealed record RunPlan
{
    public required string Recipe { get; init; }

    /// <summary>The model's folder; null for one of random weights.</summary>
    public required string? Model { get; init; }

    /// <summary>The number of parameters in the model's base weights.</summary>
    public required long Parameters { get; init; }
    public required string Device { get; init; }
    public required string Dtype { get; init; }
    public required int Workers { get; init; }

    /// <summary>The device's memory in bytes, or the amount that the user named; null if unknown.</summary>
    public required long? Memory { get; init; }

    /// <summary>The data's files; null if lengths are assumed, as <see cref="Notes"/> then explains.</summary>
    public required string? Data { get; init; }

    /// <summary>The longest sequence in tokens.</summary>
    public required int MaxLength { get; init; }
    public required IReadOnlyList<StagePlan> Stages { get; init; }

    /// <summary>Remarks that the figures do not show.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>Estimated for all steps of all stages; null where nothing was measured.</summary>
    public double? Seconds { get; init; }
}

/// <summary>The resources that a stage will need.</summary>
public sealed record StagePlan
{
    public required string Name { get; init; }
    public required string Method { get; init; }

    /// <summary>0 if the recipe asks for epochs and the data is unknown.</summary>
    public required int Steps { get; init; }
    public required double Epochs { get; init; }

    /// <summary>The parameters in memory, including the trained ones.</summary>
    public required long Held { get; init; }
    public required long Trained { get; init; }
    public required BatchPlan Batch { get; init; }
    public required IReadOnlyList<MemoryItem> Memory { get; init; }

    /// <summary>The sum of all memory items that are on the device.</summary>
    public required long DeviceBytes { get; init; }

    /// <summary>Whether that is within the device's memory; null where that is unknown.</summary>
    public required bool? Fits { get; init; }

    /// <summary>Settings that would reduce the memory, if the stage does not fit.</summary>
    public required IReadOnlyList<Remedy> Remedies { get; init; }

    /// <summary>The size of one checkpoint on disk.</summary>
    public required long CheckpointBytes { get; init; }
    public required int CheckpointsKept { get; init; }

    /// <summary>The size of the model or adapter that the stage leaves.</summary>
    public required long OutputBytes { get; init; }

    /// <summary>The measurements of a dry run; null if there was none.</summary>
    public StageMeasurement? Measured { get; init; }
}

/// <summary>The shapes of a step's batches, in tokens.</summary>
/// <param name="Sequences">The sequences that a step learns from. A preference loss counts both responses of every pair.</param>
/// <param name="Longest">The longest of them.</param>
/// <param name="Packed">The largest batch that passes forward and backward at once, all workers together.</param>
/// <param name="TrainedPerStep">Tokens that a typical step learns from; the longest step's where there is no data.</param>
/// <param name="SampledPerStep">The most tokens that a step samples.</param>
/// <param name="JudgedPerStep">The most tokens that a step judges.</param>
/// <param name="ActiveSequences">Sequences generated at once.</param>
public sealed record BatchPlan(int Sequences, int Longest, long Packed, long TrainedPerStep, long SampledPerStep, long JudgedPerStep,
    int ActiveSequences);

/// <summary>A setting that makes a stage smaller.</summary>
/// <param name="Setting">What to set.</param>
/// <param name="DeviceBytes">The memory that the stage would take with only this setting changed.</param>
public sealed record Remedy(string Setting, long DeviceBytes);

/// <summary>The measurements from a dry run of a stage's longest step, and a typical step's time.</summary>
/// <param name="PeakBytes">The peak resident memory of the process.</param>
/// <param name="GrownBytes">How far the peak exceeds the memory before the first model was loaded.</param>
/// <param name="StepSeconds">The time of a typical step: sampling, judging and training.</param>
public sealed record StageMeasurement(long? PeakBytes, long? GrownBytes, double StepSeconds, double SamplingSeconds, double JudgingSeconds,
    double TrainingSeconds);
