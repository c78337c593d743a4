namespace SelfJudge.Modeling.Hosting;

/// <summary>What a host is doing.</summary>
/// <param name="QueueLength">Requests not yet begun.</param>
/// <param name="BusySince">When the batch now running began; null where the host is idle.</param>
/// <param name="LastBatchFinished">When the last batch ended; null before the first.</param>
/// <param name="Models">Ids of the loaded models.</param>
public sealed record HostStatus(int QueueLength, DateTimeOffset? BusySince, DateTimeOffset? LastBatchFinished, IReadOnlyList<string> Models,
    HostTotals Totals)
{
    /// <summary>The kind of work in the running pass; null if the host is idle.</summary>
    public WorkKind? Work { get; init; }

    /// <summary>A counter that changes whenever the device makes progress, even within a batch.</summary>
    public long Progress { get; init; }

    /// <summary>The error that has made the device unusable; null if there is none.</summary>
    public string? Failure { get; init; }
}

/// <summary>Work done since the host started.</summary>
public sealed record HostTotals(long SampledTokens, long JudgedPrompts, long JudgedTokens, long TrainedTokens, double SamplingSeconds,
    double JudgingSeconds, double TrainingSeconds)
{
    /// <summary>The seconds spent on a kind of work. Work of the kind Other is not counted.</summary>
    public double SecondsOf(WorkKind kind) => kind switch
    {
        WorkKind.Sampling => SamplingSeconds,
        WorkKind.Judging => JudgingSeconds,
        WorkKind.Training => TrainingSeconds,
        _ => 0,
    };
}

/// <summary>The kinds of work on a device. Other is work without a forward pass, such as loading a model.</summary>
public enum WorkKind { Sampling, Judging, Training, Other }
