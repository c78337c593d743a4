using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Learning;

/// <summary>
/// Log-probabilities of tokens, each with its gradient by the hidden state that predicts it. A loss knows its slopes only after all
/// log-probabilities. With a frozen head it then just scales these rows, and the logits need not be computed a second time.
/// </summary>
internal sealed class UnitGradients
{
    private readonly int[] _rows, _targets;
    private readonly double _temperature;
    private readonly Tensor _gradients; // [rows, D]

    public UnitGradients(DecoderModel model, Tensor hidden, int[] rows, int[] targets, double temperature)
    {
        _rows = [.. rows];
        _targets = [.. targets];
        _temperature = temperature;
        using var scope = Ops.Scope();
        // A row may be named twice, so each gets a copy of its own.
        (LogProbs, var gradients) = TokenLogProbs.Backward(model, Ops.Rows(hidden, Ops.FromArray(rows, hidden.device)),
            [.. Enumerable.Range(0, rows.Length)], targets, [.. Enumerable.Repeat(1f, rows.Length)], null);
        _gradients = scope.MoveToOuter(gradients);
    }

    public float[] LogProbs { get; }

    /// <summary>False too once <see cref="Times"/> has used them up, or the scope in which they were made has ended.</summary>
    public bool AreOf(int[] rows, int[] targets, double temperature) =>
        !_gradients.IsInvalid && rows.SequenceEqual(_rows) && targets.SequenceEqual(_targets) && temperature == _temperature;

    /// <summary>The gradient of Σ slopes[i]·log-probability i, in the shape of <paramref name="hidden"/>.</summary>
    public Tensor Times(float[] slopes, Tensor hidden)
    {
        var dHidden = Ops.ZerosLike(hidden);
        Ops.MultiplyInto(_gradients, Ops.FromArray(slopes, hidden.device, slopes.Length, 1));
        Ops.AddRowsInto(dHidden, Ops.FromArray(_rows, hidden.device), _gradients);
        _gradients.Dispose();
        return dHidden;
    }
}
