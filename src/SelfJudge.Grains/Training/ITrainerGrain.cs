using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Training;

/// <summary>The one learner of a run. Its key is the run's id, and it lives where a model host is.</summary>
[Alias("sj.ITrainerGrain")]
public interface ITrainerGrain : IGrainWithStringKey
{
    /// <summary>Whether the trainer is on a silo. If not, it goes over to the one that the caller's placement hint names.</summary>
    [Alias("IsOn")]
    Task<bool> IsOn(SiloAddress silo);

    /// <summary>Opens a stage, from its newest checkpoint if it has one, and takes over the run's checkpoints: no earlier activation can
    /// write any more.</summary>
    [Alias("OpenStage"), ResponseTimeout(LongCalls.Limit)]
    Task<StageOpening> OpenStage(StageAssignment assignment);

    /// <summary>Measures the stage's judge on held-out pairs before the first step; once. Says what is to be said of it, or null; fails
    /// where the recipe lets no such judge through.</summary>
    [Alias("CheckJudge"), ResponseTimeout(LongCalls.Limit)]
    Task<string?> CheckJudge();

    /// <summary>What the open stage is measuring; null where it measures nothing.</summary>
    [Alias("GetPhase")]
    Task<RunPhase?> GetPhase();

    /// <summary>Makes the next steps of a supervised or offline stage, for about half a second and at least one.</summary>
    /// <param name="epoch">Of the stage that the caller opened. One who was frozen, and whose place another has taken, is refused. Null is
    /// any. So with the methods below.</param>
    [Alias("TrainOnData"), ResponseTimeout(LongCalls.Limit)]
    Task<StepOutcome> TrainOnData(long? epoch = null);

    /// <summary>
    /// Waits for the triplets of <paramref name="prompts"/> prompts of a step, has its gradient computed where that is done in shards, and
    /// hands the step to the device. What is asked of the device from then on comes after it.
    /// </summary>
    /// <param name="others">Other hosts that have the stage's models, and compute shards too.</param>
    [Alias("BeginStep"), ResponseTimeout(LongCalls.Limit)]
    Task<StepBegun> BeginStep(int step, int prompts, long? epoch, IReadOnlyList<StageHost> others, CancellationToken cancellation);

    /// <summary>The end of the step that was begun.</summary>
    [Alias("FinishStep"), ResponseTimeout(LongCalls.Limit)]
    Task<StepOutcome> FinishStep(int step);

    /// <summary>A part, from 0, of the policy's weights at a version that a step was begun for: other hosts sample from it too.</summary>
    [Alias("Weights"), ResponseTimeout(LongCalls.Limit)]
    Task<WeightsPart> Weights(long version, int part, long epoch);

    /// <summary>Measures the stage's judge, writes its model, and closes it.</summary>
    [Alias("FinishStage"), ResponseTimeout(LongCalls.Limit)]
    Task<StageSummary> FinishStage(long? epoch = null);

    /// <summary>The run is over, or stops here: closes the open stage where it stands and frees the run's models on the host. Its folder
    /// keeps everything.</summary>
    /// <param name="epoch">What a later one has opened stays.</param>
    [Alias("Release"), ResponseTimeout(LongCalls.Limit)]
    Task Release(long? epoch = null);

    /// <summary>Loads the model that a finished stage left, or that the run starts from where <paramref name="stage"/> is null.</summary>
    /// <returns>Its id on the model host.</returns>
    [Alias("EnsureLoaded"), ResponseTimeout(LongCalls.Limit)]
    Task<LoadedModel> EnsureLoaded(RunRequest run, string? stage);

    /// <summary>What another host loads to sample, judge and compute gradients for a stage, and the files by which it knows
    /// them.</summary>
    /// <param name="id">Under which it keeps them.</param>
    [Alias("ModelsOfStage"), ResponseTimeout(LongCalls.Limit)]
    Task<StageModels> ModelsOf(StageAssignment stage, string id);

    /// <summary>What another host loads, in order, to have the model that a finished stage left, or that the run starts from.</summary>
    /// <param name="id">Under which it keeps them.</param>
    [Alias("ModelsOf"), ResponseTimeout(LongCalls.Limit)]
    Task<IReadOnlyList<OfferedModel>> ModelsOf(RunRequest run, string? stage, string id);

    /// <summary>The SHA-256 of each template that is a file, in the order in which the recipe names them.</summary>
    [Alias("TemplatesOf")]
    Task<IReadOnlyList<string>> TemplatesOf(RunRequest run);

    /// <summary>A part of a file, from a byte on, of a model that this trainer has offered; nothing behind its end.</summary>
    [Alias("ModelPart"), ResponseTimeout("00:02:00")]
    Task<byte[]> ModelPart(string folder, string file, long from);
}

/// <summary>A model of a run, and the files of its folder; null where it has none.</summary>
[GenerateSerializer, Immutable, Alias("sj.OfferedModel")]
public sealed record OfferedModel([property: Id(0)] ModelReference Model, [property: Id(1)] ModelFiles? Files);

/// <summary>The models of a stage but for the one in training, each list in the order in which they are loaded.</summary>
/// <param name="Initial">The one that the stage started from is the last.</param>
/// <param name="Feedback">The id of what judges or rewards samples.</param>
/// <param name="Judge">Where that is a model, it is the last.</param>
[GenerateSerializer, Immutable, Alias("sj.StageModels")]
public sealed record StageModels([property: Id(0)] IReadOnlyList<OfferedModel> Initial, [property: Id(1)] string Feedback,
    [property: Id(2)] IReadOnlyList<OfferedModel> Judge);

/// <summary>The files of a model's folder as they travel.</summary>
[GenerateSerializer, Immutable, Alias("sj.ModelFiles")]
public record struct ModelFilesSurrogate([property: Id(0)] IReadOnlyDictionary<string, string> Hashes, [property: Id(1)] long Bytes);

/// <summary>Turns <see cref="ModelFiles"/> into the form that travels, and back.</summary>
[RegisterConverter]
public sealed class ModelFilesConverter : IConverter<ModelFiles, ModelFilesSurrogate>
{
    public ModelFiles ConvertFromSurrogate(in ModelFilesSurrogate surrogate) => new(surrogate.Hashes, surrogate.Bytes);

    public ModelFilesSurrogate ConvertToSurrogate(in ModelFiles value) => new(value.Hashes, value.Bytes);
}

/// <summary>A stage to be trained.</summary>
[GenerateSerializer, Immutable, Alias("sj.StageAssignment")]
public sealed record StageAssignment([property: Id(0)] RunRequest Run, [property: Id(1)] string Stage);

/// <summary>How a stage was opened.</summary>
[GenerateSerializer, Immutable, Alias("sj.StageOpening")]
public sealed record StageOpening
{
    /// <summary>The model host that trains, and the stage's models on it.</summary>
    [Id(0)]
    public required StageHost Host { get; init; }

    /// <summary>Steps that its checkpoint holds.</summary>
    [Id(3)]
    public required int StepsDone { get; init; }

    /// <summary>That it makes, as it stands: an alarm may have ended it.</summary>
    [Id(11)]
    public required int Steps { get; init; }

    [Id(4)]
    public required long PolicyVersion { get; init; }

    [Id(5)]
    public required TripletCounts Triplets { get; init; }

    /// <summary>What was amiss and was got over.</summary>
    [Id(6)]
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>Spent on the steps done.</summary>
    [Id(7)]
    public required double Seconds { get; init; }

    /// <summary>How samples are judged or rewarded.</summary>
    [Id(9)]
    public required FeedbackKind Feedback { get; init; }

    /// <summary>Under which the trainer writes, higher than that of any opening before. Triplets that another one asked for are not learned
    /// from.</summary>
    [Id(10)]
    public required long Epoch { get; init; }
}

/// <summary>A model host that samples and judges for a stage, and the ids of the stage's models on it.</summary>
/// <param name="Policy">The model in training.</param>
/// <param name="Initial">The model that it started from: reference, and judge.</param>
/// <param name="Feedback">What judges or rewards samples.</param>
[GenerateSerializer, Immutable, Alias("sj.StageHost")]
public sealed record StageHost([property: Id(0)] string Name, [property: Id(1)] string Policy, [property: Id(2)] string Initial,
    [property: Id(3)] string Feedback);

/// <summary>A part of a policy's weights.</summary>
/// <param name="Of">How many parts there are.</param>
[GenerateSerializer, Immutable, Alias("sj.WeightsPart")]
public sealed record WeightsPart([property: Id(0)] byte[] Bytes, [property: Id(1)] int Of);

/// <summary>A step that the device has before it.</summary>
/// <param name="PolicyVersion">The policy's version once it is made.</param>
/// <param name="Others">Other hosts that were to compute shards of its gradient, each with why it failed, or null.</param>
[GenerateSerializer, Immutable, Alias("sj.StepBegun")]
public sealed record StepBegun([property: Id(0)] int Step, [property: Id(1)] long PolicyVersion,
    [property: Id(2)] IReadOnlyDictionary<string, string?> Others);

/// <summary>What a call of the trainer has done.</summary>
/// <param name="Step">The last step made.</param>
/// <param name="Steps">That the stage makes, as it stands: an alarm may end it early.</param>
/// <param name="Alarm">What there is to say of the one that was raised in the stage; null while none is.</param>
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
