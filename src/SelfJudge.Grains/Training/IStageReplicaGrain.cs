using SelfJudge.Abstractions;

namespace SelfJudge.Grains.Training;

/// <summary>
/// A model host that works for stages which another host trains. Its key is the host's name, and it lives on the host's silo.
/// </summary>
[Alias("sj.IStageReplicaGrain")]
public interface IStageReplicaGrain : IGrainWithStringKey
{
    /// <summary>
    /// Returns its silo, and how much it sees of the run's folder and of the files that the recipe names. Higher means more.
    /// </summary>
    [Alias("Sees"), ResponseTimeout("00:00:10")]
    Task<(SiloAddress? Silo, int Sight)> Sees(RunRequest run);

    /// <summary>Loads a stage's models. The policy has no weights before <see cref="CatchUp"/>.</summary>
    [Alias("Join"), ResponseTimeout(LongCalls.Limit)]
    Task<StageHost> Join(string runId, StageAssignment stage, long epoch);

    /// <summary>Fetches the policy's weights from the trainer.</summary>
    [Alias("CatchUp"), ResponseTimeout(LongCalls.Limit)]
    Task CatchUp(string runId, string policy, long version, long epoch);

    /// <summary>Fetches the policy's weights if its own are another version, and computes a shard's part of a step's gradient.</summary>
    /// <exception cref="InvalidOperationException">Its weights differ from the trainer's.</exception>
    [Alias("Gradient")]
    IAsyncEnumerable<GradientPart> Gradient(GradientRequest request, CancellationToken cancellation);

    /// <summary>Frees what was loaded for an epoch of a run.</summary>
    [Alias("Leave"), ResponseTimeout(LongCalls.Limit)]
    Task Leave(string runId, long epoch);

    /// <summary>Loads the models that a run's stages have left; null stands for the model that the run starts from.</summary>
    /// <param name="name">The name under which the host keeps them, apart from the run's other models.</param>
    /// <returns>Their ids in the same order.</returns>
    [Alias("Load"), ResponseTimeout(LongCalls.Limit)]
    Task<IReadOnlyList<string>> Load(string runId, string name, RunRequest run, IReadOnlyList<string?> stages);

    /// <summary>Frees the models under a name.</summary>
    [Alias("Unload"), ResponseTimeout(LongCalls.Limit)]
    Task Unload(string name);
}
