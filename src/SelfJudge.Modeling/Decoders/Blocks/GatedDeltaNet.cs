using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Gated DeltaNet (Yang et al. 2025), as in Qwen3.5. Queries, keys and values pass a convolution and SiLU, and queries and keys get the
/// length 1. The heads' outputs by the <see cref="IDeltaRule"/> are normed, and gated by SiLU.
/// </summary>
internal sealed class GatedDeltaNet : Block
{
    private const string Path = "linear_attn", Projected = "projected", Convolved = "convolved", Mixed = "mixed";

    // What transformers adds to the squared length of a query or key.
    private const float LengthEps = 1e-6f;

    private readonly DeltaHeads _heads;
    private readonly Linear _input, _output;
    private readonly CausalConvolution _convolution;
    private readonly string _rate, _stepBias, _norm;

    public GatedDeltaNet(DecoderConfig config, int layer)
    {
        _heads = config.Recurrent!.Heads!.Value;
        _input = new Linear(layer, Path, config.HiddenSize, ("in_proj_qkv", Channels), ("in_proj_z", _heads.ValueWidth),
            ("in_proj_b", _heads.ValueHeads), ("in_proj_a", _heads.ValueHeads));
        _output = new Linear(layer, Path, _heads.ValueWidth, ("out_proj", config.HiddenSize)) { Role = ParameterRole.ResidualMatrix };
        string Own(string name) => TensorNames.In(layer, $"{Path}.{name}");
        _convolution = new CausalConvolution(Own("conv1d.weight"), Channels, config.Recurrent.Taps);
        _rate = Own("A_log");
        _stepBias = Own("dt_bias");
        _norm = Own("norm.weight");
    }

    public override IReadOnlyList<Linear> Linears => [_input, _output];

    public override IEnumerable<DeclaredParameter> Parameters =>
    [
        .. base.Parameters, _convolution.Filter, new(_rate, ParameterRole.Bias, _heads.ValueHeads),
        new(_stepBias, ParameterRole.Bias, _heads.ValueHeads), new(_norm, ParameterRole.Norm, _heads.ValueDim),
    ];

    public override bool MixesTokens => true;

    public override long StateFloats => _convolution.StateFloats + _heads.StateFloats;

    public override long ForwardFloats => KeptFloats + 3L * Channels + 4L * _heads.ValueWidth;

    public override long KeptFloats => (long)_input.Outputs + Channels + _heads.ValueWidth;

    public override long BackwardFloats => _input.Outputs + 9L * Channels + 9L * _heads.ValueWidth;

    private int Channels => 2 * _heads.KeyWidth + _heads.ValueWidth;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var projected = pass.Project(_input, x, kept);
        var convolved = _convolution.Forward(pass, projected.narrow(1, 0, Channels));
        var states = pass.States?.Select(state => state.Of(_rate, x.device, _heads.StateFloats)).ToArray();
        var rows = RuleRows(pass, Gates.Silu(convolved), projected);
        var mixed = Ops.To(RuleOf(pass).Forward(rows, _heads, pass.Batch.Chains, states), x.dtype);
        kept?.Keep(Projected, projected).Keep(Convolved, convolved).Keep(Mixed, mixed);
        return pass.ProjectLast(_output, LayerPass.RowsOf(pass.Kernels.SwiGlu(GateAndNormed(pass, projected, mixed)), pass.Rows), kept,
            residual);
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var projected = kept[Projected];
        var values = _heads.ValueWidth;
        var keys = 2 * _heads.KeyWidth;
        var factors = GateAndNormed(pass, projected, kept[Mixed]);
        var dFactors = pass.Kernels.SwiGluBackward(pass.ProjectBackward(_output, dY, pass.Kernels.SwiGlu(factors), kept), factors);
        var dMixed = pass.NormEachBackward(dFactors.narrow(1, values, values), kept[Mixed], NormWeight(pass, x), pass.Eps,
            pass.Gradient?[_norm]);
        var activated = Gates.Silu(kept[Convolved]);
        var dRows = RuleOf(pass).Backward(Ops.To(dMixed, ScalarType.Float32), RuleRows(pass, activated, projected), _heads,
            pass.Batch.Chains);
        var dActivated = Ops.To(dRows.narrow(1, 0, Channels), x.dtype);
        Ops.CopyInto(dActivated.narrow(1, 0, keys), pass.NormEachBackward(dActivated.narrow(1, 0, keys), activated.narrow(1, 0, keys),
            UnitWeight(pass, x), LengthEps / _heads.KeyDim, null));
        var dQkv = _convolution.Backward(pass, Gates.SiluBackward(dActivated, kept[Convolved]), projected.narrow(1, 0, Channels));
        var dGates = Gates.OfDeltaRuleBackward(dRows.narrow(1, Channels, 2L * _heads.ValueHeads), GateInputs(projected),
            pass.Weights[_rate], pass.Weights[_stepBias], pass.Gradient?[_rate], pass.Gradient?[_stepBias]);
        return pass.ProjectBackward(_input, Ops.Concatenate(1, dQkv, dFactors.narrow(1, 0, values), dGates), x, kept);
    }

    private static IDeltaRule RuleOf(LayerPass pass) => pass.Kernels.AreForGpu ? ChunkedDeltaRule.Instance : SerialDeltaRule.Instance;

    private Tensor RuleRows(LayerPass pass, Tensor activated, Tensor projected)
    {
        var keys = 2 * _heads.KeyWidth;
        var units = pass.NormEach(activated.narrow(1, 0, keys), UnitWeight(pass, activated), LengthEps / _heads.KeyDim);
        // The gates are float32, and so is all that is joined with them.
        return Ops.Concatenate(1, units, activated.narrow(1, keys, _heads.ValueWidth),
            Gates.OfDeltaRule(GateInputs(projected), pass.Weights[_rate], pass.Weights[_stepBias]));
    }

    private Tensor GateInputs(Tensor projected) => projected.narrow(1, Channels + _heads.ValueWidth, 2L * _heads.ValueHeads);

    private Tensor GateAndNormed(LayerPass pass, Tensor projected, Tensor mixed) =>
        Ops.Concatenate(1, projected.narrow(1, Channels, _heads.ValueWidth), pass.NormEach(mixed, NormWeight(pass, mixed), pass.Eps));

    // Unlike the family's other norms, this one does not add 1 to its weight.
    private Tensor NormWeight(LayerPass pass, Tensor like) => Ops.To(pass.Weights[_norm], like.dtype);

    // With this weight, a norm by the mean of squares is one by their sum.
    private Tensor UnitWeight(LayerPass pass, Tensor like) => pass.Constant(1 / MathF.Sqrt(_heads.KeyDim), _heads.KeyDim, like);
}
