using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>LFM2's gated convolution: out(c · convolution(b · u)), where one projection gives b, c and u.</summary>
internal sealed class ShortConvolution(DecoderConfig config, int layer) : Block
{
    private const string Path = "conv", Projected = "projected", Convolved = "convolved";

    private readonly int _width = config.HiddenSize;
    private readonly Linear _input = new(layer, Path, config.HiddenSize, ("in_proj", 3 * config.HiddenSize));

    private readonly Linear _output =
        new(layer, Path, config.HiddenSize, ("out_proj", config.HiddenSize)) { Role = ParameterRole.ResidualMatrix };

    private readonly CausalConvolution _convolution =
        new(TensorNames.In(layer, $"{Path}.conv.weight"), config.HiddenSize, config.Recurrent!.Taps);

    public override IReadOnlyList<Linear> Linears => [_input, _output];

    public override IEnumerable<DeclaredParameter> Parameters => [_convolution.Filter, .. base.Parameters];

    public override bool MixesTokens => true;

    public override long StateFloats => _convolution.StateFloats;

    public override long ForwardFloats => 7L * _width;

    public override long KeptFloats => 4L * _width;

    public override long BackwardFloats => 11L * _width;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var projected = pass.Project(_input, x, kept);
        var (b, c, u) = Parts(projected);
        var convolved = _convolution.Forward(pass, Ops.Multiply(b, u));
        kept?.Keep(Projected, projected).Keep(Convolved, convolved);
        return pass.ProjectLast(_output, LayerPass.RowsOf(Ops.Multiply(convolved, c), pass.Rows), kept, residual);
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var (b, c, u) = Parts(kept[Projected]);
        var dGated = pass.ProjectBackward(_output, dY, Ops.Multiply(kept[Convolved], c), kept);
        var dProduct = _convolution.Backward(pass, Ops.Multiply(dGated, c), Ops.Multiply(b, u));
        var dProjected = Ops.Concatenate(1, Ops.Multiply(dProduct, u), Ops.Multiply(dGated, kept[Convolved]), Ops.Multiply(dProduct, b));
        return pass.ProjectBackward(_input, dProjected, x, kept);
    }

    private (Tensor B, Tensor C, Tensor U) Parts(Tensor rows) =>
        (rows.narrow(1, 0, _width), rows.narrow(1, _width, _width), rows.narrow(1, 2L * _width, _width));
}
