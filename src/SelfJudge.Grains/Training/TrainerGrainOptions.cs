namespace SelfJudge.Grains.Training;

/// <summary>The trainer's time limits.</summary>
public sealed record TrainerGrainOptions
{
    /// <summary>A call trains on data for this long before it reports.</summary>
    public TimeSpan CallLength { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>A step waits this long for the triplets of all its prompts. The run calls again if they are still at work.</summary>
    public TimeSpan TripletTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// When its own host has no shard of a gradient left, the trainer waits this long for another host's shard and then computes it itself.
    /// </summary>
    public TimeSpan GradientTimeout { get; init; } = TimeSpan.FromMinutes(10);
}
