using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>projection(gelu(gate(x)) · e), where e is the layer's part of <see cref="LayerEmbeddings"/>.</summary>
internal sealed class LayerEmbeddingGate(DecoderConfig config, int layer) : Block
{
    private const string Factors = "factors", Gated = "gated";

    private readonly Linear _gate = new(layer, "", config.HiddenSize, ("per_layer_input_gate", config.LayerEmbeddingSize));

    private readonly Linear _projection =
        new(layer, "", config.LayerEmbeddingSize, ("per_layer_projection", config.HiddenSize)) { Role = ParameterRole.ResidualMatrix };

    public override IReadOnlyList<Linear> Linears => [_gate, _projection];

    public override long ForwardFloats => 4L * Size;

    public override long KeptFloats => 3L * Size;

    public override long BackwardFloats => 4L * Size;

    private int Size => config.LayerEmbeddingSize;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var factors = Ops.Concatenate(1, pass.Project(_gate, x, kept), LayerPass.RowsOf(OwnOf(pass.Side!), pass.Rows));
        var gated = pass.Kernels.GeGlu(factors);
        kept?.Keep(Factors, factors).Keep(Gated, gated);
        return pass.ProjectLast(_projection, gated, kept, residual);
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var dFactors = pass.Kernels.GeGluBackward(pass.ProjectBackward(_projection, dY, kept[Gated], kept), kept[Factors]);
        Ops.CopyInto(OwnOf(pass.SideGradient!), dFactors.narrow(1, Size, Size));
        return pass.ProjectBackward(_gate, dFactors.narrow(1, 0, Size).contiguous(), x, kept);
    }

    private Tensor OwnOf(SideStreams side) => side.LayerInputs!.narrow(1, (long)layer * Size, Size);
}
