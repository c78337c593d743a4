using System.Buffers.Binary;
using System.IO.Hashing;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Losses;

namespace SelfJudge.Modeling.Hosting;

/// <summary>A model in training. One at a time trains it; sampling from it goes on between steps, never during one.</summary>
public interface IPolicyTraining : IAsyncDisposable
{
    /// <summary>The id under which the trained model samples.</summary>
    string Policy { get; }

    /// <summary>One step on an objective. Only a training that was opened with them has a reference and a scalar head.</summary>
    /// <exception cref="InvalidOperationException">The objective needs one of them, and there is none.</exception>
    /// <exception cref="ArithmeticException">A loss, gradient or rate is not finite; that update was not made.</exception>
    Task<StepReport> StepAsync(Objective objective, double learningRate);

    /// <summary>What a shard of a step's pairs adds to its gradient. When all shards are there, <see cref="StepAsync"/> makes the
    /// update.</summary>
    Task<ShardGradient> GradientAsync(PreferenceObjective shard);

    /// <summary>A copy of everything that training has changed.</summary>
    /// <param name="into">An earlier copy that is needed no longer: its arrays are written over and taken for the new one.</param>
    Task<TrainingSnapshot> SnapshotAsync(TrainingSnapshot? into = null);

    /// <summary>Puts a copy back. It must be of the same shape.</summary>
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

    /// <summary>What a replica minimises that computes a part of a step's gradient.</summary>
    public PreferenceLoss Loss { get; init; } = new();

    /// <summary>Whether a GPU unloads <see cref="From"/> once it has copied all weights from it.</summary>
    public bool UnloadsStart { get; init; }
}

/// <summary>What training changes of a model: its adapter where it has one, else all of it.</summary>
/// <param name="Version">Optimizer steps that it has behind it.</param>
/// <param name="Parts">The bytes of all parameters in their order, as float32, each part no larger than a message may be.</param>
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
