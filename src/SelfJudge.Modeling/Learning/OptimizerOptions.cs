namespace SelfJudge.Modeling.Learning;

/// <summary>The settings of AdamW and the limits of a training step.</summary>
/// <param name="ClipNorm">The gradient is scaled down to this norm; 0 leaves it as it is.</param>
/// <param name="MaxTokensPerBatch">Packed tokens that a worker passes through the model at once. A larger step is done in several such
/// batches whose gradients add up: gradient accumulation that changes nothing but memory.</param>
/// <param name="GradientCheckpointing">Keep only what enters each layer, and compute its activations again in the backward pass: the same
/// gradients in a fraction of the memory, for a third more time.</param>
public sealed record OptimizerOptions(double Beta1 = 0.9, double Beta2 = 0.999, double Epsilon = 1e-8, double WeightDecay = 0,
    double ClipNorm = 1.0, int MaxTokensPerBatch = 4096, bool GradientCheckpointing = false)
{
    /// <summary>Tokens that several sequences of a batch begin with pass through the model once. Only rounding differs.</summary>
    public bool SharePrefixes { get; init; }

    /// <summary>A CPU's workers compute each batch together, into one gradient. Results are bit-identical for any worker count.</summary>
    public bool SharePasses { get; init; }

    /// <summary>A GPU that trains all weights computes in the type of frozen weights, and updates float32 master weights.</summary>
    public bool MixedPrecision { get; init; }

    /// <summary>When a GPU trains all weights, keeps master weights and moments in host memory and runs the update on the CPU.</summary>
    public bool Offload { get; init; }

    /// <summary>The maximum number of GPUs that share a step's items, starting at the policy's GPU.</summary>
    public int Devices { get; init; } = 1;

    /// <summary>Computes the logits again for the backward pass even if the head is frozen, as version 0.1.0 did. It is slower, and only
    /// rounding differs.</summary>
    public bool RecomputeLogits { get; init; }
}
