using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;

namespace SelfJudge.Grains.Training;

/// <summary>A stage to be trained.</summary>
[GenerateSerializer, Immutable, Alias("sj.StageAssignment")]
public sealed record StageAssignment([property: Id(0)] RunRequest Run, [property: Id(1)] string Stage);

/// <summary>The result of opening a stage.</summary>
[GenerateSerializer, Immutable, Alias("sj.StageOpening")]
public sealed record StageOpening
{
    /// <summary>The model host that trains, and the stage's models on it.</summary>
    [Id(0)]
    public required StageHost Host { get; init; }

    /// <summary>Steps that its checkpoint holds.</summary>
    [Id(3)]
    public required int StepsDone { get; init; }

    /// <summary>The number of steps that the stage will make. An alarm may have lowered it.</summary>
    [Id(11)]
    public required int Steps { get; init; }

    [Id(4)]
    public required long PolicyVersion { get; init; }

    [Id(5)]
    public required TripletCounts Triplets { get; init; }

    /// <summary>Problems from which the opening recovered.</summary>
    [Id(6)]
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>The time spent on the steps done.</summary>
    [Id(7)]
    public required double Seconds { get; init; }

    /// <summary>How samples are judged or rewarded.</summary>
    [Id(9)]
    public required FeedbackKind Feedback { get; init; }

    /// <summary>
    /// The epoch under which the trainer writes. It is higher than that of any earlier opening. The trainer does not learn from triplets of
    /// other epochs.
    /// </summary>
    [Id(10)]
    public required long Epoch { get; init; }
}

/// <summary>A model host that samples and judges for a stage, and the ids of the stage's models on it.</summary>
/// <param name="Policy">The model in training.</param>
/// <param name="Initial">The model that the policy started from, which serves as reference and as judge.</param>
/// <param name="Feedback">The judge or reward model.</param>
[GenerateSerializer, Immutable, Alias("sj.StageHost")]
public sealed record StageHost([property: Id(0)] string Name, [property: Id(1)] string Policy, [property: Id(2)] string Initial,
    [property: Id(3)] string Feedback);

/// <summary>A part of a policy's weights.</summary>
/// <param name="Of">How many parts there are.</param>
[GenerateSerializer, Immutable, Alias("sj.WeightsPart")]
public sealed record WeightsPart([property: Id(0)] byte[] Bytes, [property: Id(1)] int Of);

/// <summary>A step that is queued on the device.</summary>
/// <param name="PolicyVersion">The policy's version after the step.</param>
/// <param name="Others">The other hosts that were given shards of the gradient, each with the reason why it failed, or null.</param>
[GenerateSerializer, Immutable, Alias("sj.StepBegun")]
public sealed record StepBegun([property: Id(0)] int Step, [property: Id(1)] long PolicyVersion,
    [property: Id(2)] IReadOnlyDictionary<string, string?> Others);

/// <summary>The result of a call to the trainer.</summary>
/// <param name="Step">The last step made.</param>
/// <param name="Steps">The number of steps that the stage will make. An alarm may end it early.</param>
/// <param name="Alarm">Describes the alarm that the stage has raised; null if it has raised none.</param>
[GenerateSerializer, Immutable, Alias("sj.StepOutcome")]
public sealed record StepOutcome(
    [property: Id(0)] int Step,
    [property: Id(1)] long PolicyVersion,
    [property: Id(2)] IReadOnlyDictionary<string, double> Metrics,
    [property: Id(3)] double Seconds,
    [property: Id(4)] long Tokens,
    [property: Id(5)] TripletCounts Triplets,
    [property: Id(6)] int Steps,
    [property: Id(7)] string? Alarm);

/// <summary>A model on a host.</summary>
[GenerateSerializer, Immutable, Alias("sj.LoadedModel")]
public sealed record LoadedModel([property: Id(0)] string Host, [property: Id(1)] string Id);
