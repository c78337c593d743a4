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

    /// <summary>Changes as long as the device gets on, within a batch too.</summary>
    public long Progress { get; init; }

    /// <summary>The error after which the device computes nothing more; null while there has been none.</summary>
    public string? Failure { get; init; }
}

/// <summary>Work done since the host started.</summary>
public sealed record HostTotals(long SampledTokens, long JudgedPrompts, long JudgedTokens, long TrainedTokens, double SamplingSeconds,
    double JudgingSeconds, double TrainingSeconds)
{
    /// <summary>What was spent on work of a kind; of other work nothing is counted.</summary>
    public double SecondsOf(WorkKind kind) => kind switch
    {
        WorkKind.Sampling => SamplingSeconds,
        WorkKind.Judging => JudgingSeconds,
        WorkKind.Training => TrainingSeconds,
        _ => 0,
    };
}

/// <summary>What a device spends its time on. Other is what takes no model forward, such as to load one.</summary>
public enum WorkKind { Sampling, Judging, Training, Other }
