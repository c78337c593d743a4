using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Learning;

/// <summary>
/// A worker's forward and backward operations on one packed batch. Its tensors live in the dispose scope that the trainer opens around it.
/// </summary>
public sealed class BatchPass
{
    private readonly DecoderModel _policy;
    private readonly DecoderModel? _reference;
    private readonly GradientBuffer? _gradient;
    private readonly bool _checkpointing;
    private Tape? _tape;
    private Tensor? _hidden;
    private UnitGradients? _units;

    /// <param name="gradient">Where gradients are added; null where the batch is only read.</param>
    internal BatchPass(DecoderModel policy, DecoderModel? reference, GradientBuffer? gradient, bool checkpointing)
    {
        _policy = policy;
        _reference = reference;
        _gradient = gradient;
        _checkpointing = checkpointing;
    }

    /// <summary>As <see cref="OptimizerOptions.SharePrefixes"/>.</summary>
    public bool SharesPrefixes { get; internal init; }

    /// <summary>Divides the logits of policy and reference in all log-probabilities of this pass.</summary>
    public double Temperature { get; set; } = 1;

    /// <summary>As <see cref="OptimizerOptions.RecomputeLogits"/>.</summary>
    internal bool RecomputesLogits { get; init; }

    // [T, D] of the policy.
    private Tensor Hidden => _hidden ?? throw new InvalidOperationException("the policy has not read the batch yet");

    private GradientBuffer Gradient => _gradient ?? throw new InvalidOperationException("the batch is only read: gradients are of updates");

    /// <summary>log π_ref of every response token, in nats. Run it before the policy's pass; it leaves nothing in memory.</summary>
    public float[] Reference(ResponseBatch responses)
    {
        using var scope = Ops.Scope();
        var model = _reference ?? throw new InvalidOperationException("there is no reference model");
        return TokenLogProbs.Forward(model, Tempered(model.Predicting(responses.Batch)), responses.Rows,
            responses.Targets);
    }

    /// <summary>Runs the policy's forward pass on a batch. If gradients are needed, keeps the activations for the backward pass.</summary>
    public void Forward(PackedBatch batch) => _hidden = _policy.Hidden(batch, NewTape(batch));

    /// <summary>
    /// The same where only the responses' log-probabilities are wanted, which may save the lower layers.
    /// </summary>
    internal void Forward(ResponseBatch responses) =>
        _hidden = _policy.Predicting(responses.Batch, NewTape(responses.Batch));

    /// <summary>log π(targets[i]) at row rows[i], in nats. The logits are not kept.</summary>
    /// <exception cref="ArgumentException">There is not one target for each row.</exception>
    public float[] LogProbs(int[] rows, int[] targets)
    {
        CheckLength(rows, targets, nameof(targets));
        if (_gradient is not { Base: null } || RecomputesLogits)
            return TokenLogProbs.Forward(_policy, Tempered(Hidden), rows, targets);
        _units = new UnitGradients(_policy, Tempered(Hidden), rows, targets, Temperature);
        return [.. _units.LogProbs];
    }

    /// <summary>The scalar head's output at each row.</summary>
    public float[] Scalars(int[] rows) => ScalarReadings.Forward(_policy, Hidden, rows);

    /// <summary>Adds the gradient of Σ byLogProb[i]·log π(targets[i]) and, where given, Σ byScalar[i]·scalar(rows[i]).</summary>
    /// <returns>The log-probabilities, in nats.</returns>
    /// <exception cref="ArgumentException">There is not one target, and one slope of each kind, for each row.</exception>
    /// <exception cref="InvalidOperationException">The pass does not compute gradients.</exception>
    public float[] Backward(int[] rows, int[] targets, float[] byLogProb, float[]? byScalar = null)
    {
        CheckLength(rows, targets, nameof(targets));
        CheckLength(rows, byLogProb, nameof(byLogProb));
        CheckLength(rows, byScalar ?? byLogProb, nameof(byScalar));
        var (logProbs, dHidden) = _units?.AreOf(rows, targets, Temperature) == true ? (_units.LogProbs, _units.Times(byLogProb, Hidden))
            : TokenLogProbs.Backward(_policy, Tempered(Hidden), rows, targets, byLogProb, Gradient.Base);
        dHidden = Tempered(dHidden);
        if (byScalar is not null)
            ScalarReadings.BackwardInto(_policy, Hidden, rows, byScalar, dHidden, Gradient.Score);
        _policy.Backward(_tape!, dHidden, Gradient.Base, Gradient.Adapter);
        return logProbs;
    }

    /// <summary>Adds the gradient of Σ byScalar[i]·scalar(rows[i]).</summary>
    /// <exception cref="ArgumentException">There is not one slope for each row.</exception>
    /// <exception cref="InvalidOperationException">The pass does not compute gradients.</exception>
    public void BackwardScalars(int[] rows, float[] byScalar)
    {
        CheckLength(rows, byScalar, nameof(byScalar));
        var dHidden = Ops.ZerosLike(Hidden);
        ScalarReadings.BackwardInto(_policy, Hidden, rows, byScalar, dHidden, Gradient.Score);
        _policy.Backward(_tape!, dHidden, Gradient.Base, Gradient.Adapter);
    }

    private Tape? NewTape(PackedBatch batch)
    {
        _units = null;
        _tape = _gradient is null ? null
            : new Tape(batch, _checkpointing) { FirstLayer = _gradient.Base is null ? _policy.BareLayers : 0 };
        return _tape;
    }

    // Logits are linear in the hidden states, which are far fewer.
    private Tensor Tempered(Tensor hidden) => Temperature == 1 ? hidden : Ops.Affine(hidden, 1 / Temperature, 0);

    private static void CheckLength(int[] rows, Array values, string name)
    {
        if (values.Length != rows.Length)
            throw new ArgumentException($"there are {rows.Length} rows, but {values.Length} {name}", name);
    }
}
