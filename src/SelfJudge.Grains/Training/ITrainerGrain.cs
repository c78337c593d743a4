using SelfJudge.Abstractions;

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

    /// <summary>The open stage's current measurement; null if it is not measuring.</summary>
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

    /// <summary>Ends or stops the run: closes the open stage at its current step and frees the run's models on the host. The run's folder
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
