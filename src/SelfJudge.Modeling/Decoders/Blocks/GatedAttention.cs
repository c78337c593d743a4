using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>Attention whose output is multiplied by the sigmoid of a gate. <c>q_proj</c> gives each head's query, then its gate.</summary>
internal sealed class GatedAttention(DecoderConfig config, int layer) : AttentionBlock(config, layer, PartsOf(config.HeadsOf(layer)))
{
    private const string Gate = "gate";

    public override long ForwardFloats => base.ForwardFloats + Input.Outputs + 3L * Heads.QueryWidth;

    public override long KeptFloats => base.ForwardFloats + 2L * Heads.QueryWidth + Heads.KeyValueWidth;

    public override long BackwardFloats => base.BackwardFloats + Input.Outputs + 4L * Heads.QueryWidth;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var projected = pass.Project(Input, x, kept);
        var gate = Half(projected, 1);
        var qkv = Ops.Concatenate(1, Half(projected, 0), projected.narrow(1, 2L * Heads.QueryWidth, 2L * Heads.KeyValueWidth));
        kept?.Keep(Gate, gate).Keep(Unnormed, Ops.Copy(qkv.narrow(1, 0, Heads.QueryWidth + Heads.KeyValueWidth)));
        Norm(pass, qkv);
        Turn(pass, qkv, Heads, inverse: false);
        return pass.ProjectLast(Output, Gates.Sigmoid(Attend(pass, qkv, kept), LayerPass.RowsOf(gate, pass.Rows)), kept, residual);
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var gated = Gates.Sigmoid(kept[Attended], kept[Gate]);
        var dGated = pass.ProjectBackward(Output, dY, gated, kept);
        var dQkv = AttendBackward(pass, Gates.Sigmoid(dGated, kept[Gate]), kept);
        Turn(pass, dQkv, Heads, inverse: true);
        NormBackward(pass, dQkv, kept[Unnormed]);
        Tensor ByHead(Tensor rows) => rows.reshape(x.size(0), Heads.Heads, Heads.HeadDim);
        var dGate = Gates.SigmoidBackward(dGated, gated, kept[Gate]);
        var dQueries = Ops.Concatenate(2, ByHead(dQkv.narrow(1, 0, Heads.QueryWidth)), ByHead(dGate)).view(x.size(0), -1);
        return pass.ProjectBackward(Input, Ops.Concatenate(1, dQueries, dQkv.narrow(1, Heads.QueryWidth, 2L * Heads.KeyValueWidth)), x,
            kept);
    }

    private static (string, int)[] PartsOf(HeadLayout heads) =>
        [("q_proj", 2 * heads.QueryWidth), ("k_proj", heads.KeyValueWidth), ("v_proj", heads.KeyValueWidth)];

    // The queries or the gates, as a copy.
    private Tensor Half(Tensor projected, int half) => Ops.Copy(projected.narrow(1, 0, 2L * Heads.QueryWidth)
        .view(projected.size(0), Heads.Heads, 2, Heads.HeadDim).select(2, half)).view(projected.size(0), -1);
}
