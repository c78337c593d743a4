using SelfJudge.Abstractions;

namespace SelfJudge.Grains.Training;

/// <summary>A model host that takes part in stages which another one trains. Its key is the host's name, and it lives where the host
/// is.</summary>
[Alias("sj.IStageReplicaGrain")]
public interface IStageReplicaGrain : IGrainWithStringKey
{
    /// <summary>Its silo, and how much it sees of a run's folder and of what the recipe names; the more, the higher.</summary>
    [Alias("Sees"), ResponseTimeout("00:00:10")]
    Task<(SiloAddress? Silo, int Sight)> Sees(RunRequest run);

    /// <summary>Loads a stage's models. The policy has no weights before <see cref="CatchUp"/>.</summary>
    [Alias("Join"), ResponseTimeout(LongCalls.Limit)]
    Task<StageHost> Join(string runId, StageAssignment stage, long epoch);

    /// <summary>Takes the policy's weights over from the trainer.</summary>
    [Alias("CatchUp"), ResponseTimeout(LongCalls.Limit)]
    Task CatchUp(string runId, string policy, long version, long epoch);

    /// <summary>Takes the policy's weights over where it has others, and computes what a shard adds to the gradient of a step.</summary>
    /// <exception cref="InvalidOperationException">They are not those that are trained.</exception>
    [Alias("Gradient")]
    IAsyncEnumerable<GradientPart> Gradient(GradientRequest request, CancellationToken cancellation);

    /// <summary>Frees what was loaded for an epoch of a run.</summary>
    [Alias("Leave"), ResponseTimeout(LongCalls.Limit)]
    Task Leave(string runId, long epoch);

    /// <summary>Loads models that a run's stages have left, or for null the one that it starts from.</summary>
    /// <param name="name">Under which they are kept, beside any others of the run.</param>
    /// <returns>Their ids in the same order.</returns>
    [Alias("Load"), ResponseTimeout(LongCalls.Limit)]
    Task<IReadOnlyList<string>> Load(string runId, string name, RunRequest run, IReadOnlyList<string?> stages);

    /// <summary>Frees the models under a name.</summary>
    [Alias("Unload"), ResponseTimeout(LongCalls.Limit)]
    Task Unload(string name);
}
