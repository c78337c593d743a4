using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Training;

/// <summary>The one learner of a run. Its key is the run's id, and it lives where a model host is.</summary>
[Alias("sj.ITrainerGrain")]
public interface ITrainerGrain : IGrainWithStringKey
{
    /// <summary>Whether the trainer is on the given silo. If not, it moves to the silo that the caller's placement hint names.</summary>
    [Alias("IsOn")]
    Task<bool> IsOn(SiloAddress silo);

    /// <summary>Opens a stage, from its newest checkpoint if it has one, and takes over the run's checkpoints: no earlier activation can
    /// write any more.</summary>
    [Alias("OpenStage"), ResponseTimeout(LongCalls.Limit)]
    Task<StageOpening> OpenStage(StageAssignment assignment);

    /// <summary>
    /// Measures the stage's judge on held-out pairs, once, before the first step. Returns a warning about the judge, or null. Fails if the
    /// judge does not pass the recipe's gate.
    /// </summary>
    [Alias("CheckJudge"), ResponseTimeout(LongCalls.Limit)]
    Task<string?> CheckJudge();

    /// <summary>What the open stage is measuring; null where it measures nothing.</summary>
    [Alias("GetPhase")]
    Task<RunPhase?> GetPhase();

    /// <summary>Makes the next steps of a supervised or offline stage, for about half a second and at least one.</summary>
    /// <param name="epoch">The epoch of the stage that the caller opened. The trainer refuses a caller that was frozen and has been
    /// replaced. Null matches any epoch. The same holds for the methods below.</param>
    [Alias("TrainOnData"), ResponseTimeout(LongCalls.Limit)]
    Task<StepOutcome> TrainOnData(long? epoch = null);

    /// <summary>
    /// Waits for the triplets of <paramref name="prompts"/> prompts of a step, computes the gradient if the stage uses shards, and queues
    /// the step on the device. Later requests to the device run after the step.
    /// </summary>
    /// <param name="others">Other hosts that have the stage's models, and compute shards too.</param>
    [Alias("BeginStep"), ResponseTimeout(LongCalls.Limit)]
    Task<StepBegun> BeginStep(int step, int prompts, long? epoch, IReadOnlyList<StageHost> others, CancellationToken cancellation);

    /// <summary>Waits for the end of the step that was begun.</summary>
    [Alias("FinishStep"), ResponseTimeout(LongCalls.Limit)]
    Task<StepOutcome> FinishStep(int step);

    /// <summary>
    /// Returns a part, counted from 0, of the policy's weights at the version of a begun step, so that other hosts can sample from it.
    /// </summary>
    [Alias("Weights"), ResponseTimeout(LongCalls.Limit)]
    Task<WeightsPart> Weights(long version, int part, long epoch);

    /// <summary>Measures the stage's judge, writes its model, and closes it.</summary>
    [Alias("FinishStage"), ResponseTimeout(LongCalls.Limit)]
    Task<StageSummary> FinishStage(long? epoch = null);

    /// <summary>The run is over, or stops here: closes the open stage where it stands and frees the run's models on the host. Its folder
    /// keeps everything.</summary>
    /// <param name="epoch">A stage that a later epoch has opened stays open.</param>
    [Alias("Release"), ResponseTimeout(LongCalls.Limit)]
    Task Release(long? epoch = null);

    /// <summary>Loads the model that a finished stage left, or that the run starts from where <paramref name="stage"/> is null.</summary>
    /// <returns>Its id on the model host.</returns>
    [Alias("EnsureLoaded"), ResponseTimeout(LongCalls.Limit)]
    Task<LoadedModel> EnsureLoaded(RunRequest run, string? stage);

    /// <summary>
    /// The models that another host loads to sample, judge and compute gradients for a stage, with the files that identify them.
    /// </summary>
    /// <param name="id">The name under which that host keeps them.</param>
    [Alias("ModelsOfStage"), ResponseTimeout(LongCalls.Limit)]
    Task<StageModels> ModelsOf(StageAssignment stage, string id);

    /// <summary>
    /// The models that another host loads, in order, to get the model that a finished stage left or that the run starts from.
    /// </summary>
    /// <param name="id">The name under which that host keeps them.</param>
    [Alias("ModelsOf"), ResponseTimeout(LongCalls.Limit)]
    Task<IReadOnlyList<OfferedModel>> ModelsOf(RunRequest run, string? stage, string id);

    /// <summary>The SHA-256 of each template that is a file, in the order in which the recipe names them.</summary>
    [Alias("TemplatesOf")]
    Task<IReadOnlyList<string>> TemplatesOf(RunRequest run);

    /// <summary>A part of a file of a model that this trainer has offered, from a byte offset; empty past the end of the file.</summary>
    [Alias("ModelPart"), ResponseTimeout("00:02:00")]
    Task<byte[]> ModelPart(string folder, string file, long from);
}

/// <summary>A model of a run, and the files of its folder; null where it has none.</summary>
[GenerateSerializer, Immutable, Alias("sj.OfferedModel")]
public sealed record OfferedModel([property: Id(0)] ModelReference Model, [property: Id(1)] ModelFiles? Files);

/// <summary>The models of a stage except the one in training. Each list is in loading order.</summary>
/// <param name="Initial">The last is the model that the stage started from.</param>
/// <param name="Feedback">The id of the judge or reward model.</param>
/// <param name="Judge">If the judge is a model, it is the last.</param>
[GenerateSerializer, Immutable, Alias("sj.StageModels")]
public sealed record StageModels([property: Id(0)] IReadOnlyList<OfferedModel> Initial, [property: Id(1)] string Feedback,
    [property: Id(2)] IReadOnlyList<OfferedModel> Judge);

/// <summary>The serialized form of the files of a model's folder.</summary>
[GenerateSerializer, Immutable, Alias("sj.ModelFiles")]
public record struct ModelFilesSurrogate([property: Id(0)] IReadOnlyDictionary<string, string> Hashes, [property: Id(1)] long Bytes);

/// <summary>Converts <see cref="ModelFiles"/> to the serialized form and back.</summary>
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
/// <param name="Initial">The model that it started from: reference, and judge.</param>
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

/// <summary>What a call of the trainer has done.</summary>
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
