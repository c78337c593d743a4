using System.Buffers.Binary;
using System.IO.Hashing;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Losses;

namespace SelfJudge.Modeling.Hosting;

/// <summary>A model in training, with one trainer at a time. Sampling from it runs between steps, never during one.</summary>
public interface IPolicyTraining : IAsyncDisposable
{
    /// <summary>The id under which the trained model samples.</summary>
    string Policy { get; }

    /// <summary>One step on an objective. A reference model and a scalar head exist only if training was opened with them.</summary>
    /// <exception cref="InvalidOperationException">The objective needs one of them, and there is none.</exception>
    /// <exception cref="ArithmeticException">A loss, gradient or rate is not finite; that update was not made.</exception>
    Task<StepReport> StepAsync(Objective objective, double learningRate);

    /// <summary>Computes one shard's contribution to a step's gradient. Once all shards are done, <see cref="StepAsync"/> makes the
    /// update.</summary>
    Task<ShardGradient> GradientAsync(PreferenceObjective shard);

    /// <summary>A copy of everything that training has changed.</summary>
    /// <param name="into">An earlier copy that is no longer needed. Its arrays are overwritten and reused.</param>
    Task<TrainingSnapshot> SnapshotAsync(TrainingSnapshot? into = null);

    /// <summary>Restores a snapshot, which must have the same shape.</summary>
    Task RestoreAsync(TrainingSnapshot snapshot);
}

/// <summary>What to train.</summary>
/// <param name="Policy">The id that the trained model gets.</param>
/// <param name="From">The loaded model that it starts from.</param>
/// <param name="Reference">The loaded model that preference losses compare with; null for supervised training.</param>
/// <param name="Lora">The adapter to train beside the weights of <paramref name="From"/>; null trains a copy of all weights.</param>
public sealed record TrainingSpec(string Policy, string From, string? Reference, Decoders.LoraConfig? Lora, ulong Seed,
    OptimizerOptions Optimizer)
{
    public ScalarHead Head { get; init; } = ScalarHead.None;

    /// <summary>The loss that a replica uses to compute its part of a step's gradient.</summary>
    public PreferenceLoss Loss { get; init; } = new();

    /// <summary>Whether a GPU unloads <see cref="From"/> once it has copied all weights from it.</summary>
    public bool UnloadsStart { get; init; }
}

/// <summary>A model's trainable weights: its adapter if it has one, else all weights.</summary>
/// <param name="Version">The number of optimizer steps applied so far.</param>
/// <param name="Parts">All parameters in order as float32 bytes, split into parts that each fit in a message.</param>
public sealed record TrainedWeights(long Version, IReadOnlyList<byte[]> Parts)
{
    /// <summary>A hash that tells two hosts whether they have the same weights.</summary>
    public string Hash
    {
        get
        {
            var hash = new XxHash128();
            Span<byte> version = stackalloc byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(version, Version);
            hash.Append(version);
            foreach (var part in Parts)
                hash.Append(part);
            return Convert.ToHexStringLower(hash.GetCurrentHash());
        }
    }
}
