using SelfJudge.Preferences.Evaluation;

namespace SelfJudge.Abstractions;

/// <summary>A finished stage.</summary>
[GenerateSerializer, Immutable, Alias("sj.StageSummary")]
public sealed record StageSummary
{
    [Id(0)]
    public required string Name { get; init; }

    [Id(1)]
    public required double Seconds { get; init; }

    /// <summary>The tokens that were trained, sampled or judged.</summary>
    [Id(2)]
    public required long Tokens { get; init; }

    /// <summary>Figures of its model as a judge on held-out pairs; empty where it was not measured.</summary>
    [Id(3)]
    public required IReadOnlyDictionary<string, double> Judge { get; init; }

    [Id(4)]
    public required TripletCounts Triplets { get; init; }

    [Id(5)]
    public required string Output { get; init; }

    [Id(6)]
    public required long TrainedParameters { get; init; }

    /// <summary>The device on which the stage's model was trained.</summary>
    [Id(7)]
    public required string Device { get; init; }

    [Id(8)]
    public required int Workers { get; init; }

    /// <summary>The hash of the seal on its model; null if an earlier version of this program left the model unsealed.</summary>
    [Id(9)]
    public string? Seal { get; init; }

    /// <summary>Metrics of the stage's judge on held-out pairs before the first step; null if it was not measured.</summary>
    [Id(10)]
    public IReadOnlyDictionary<string, double>? JudgeCheck { get; init; }

    /// <summary>The step whose weights were saved; null if an earlier version of this program made the
    /// stage.</summary>
    [Id(11)]
    public int? ModelStep { get; init; }
}
