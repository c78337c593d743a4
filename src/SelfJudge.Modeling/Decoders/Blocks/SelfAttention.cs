using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>Attention as Llama has it.</summary>
internal sealed class SelfAttention(DecoderConfig config, int layer)
    : AttentionBlock(config, layer, PartsOf(config.Architecture, config.HeadsOf(layer))), IScriptedBlock
{
    public override long KeptFloats => ForwardFloats + Norms.Sum(norm => norm.Width);

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var qkv = pass.Project(Input, x, kept);
        if (Norms.Length > 0)
            kept?.Keep(Unnormed, Ops.Copy(qkv.narrow(1, 0, Heads.QueryWidth + Heads.KeyValueWidth)));
        Norm(pass, qkv);
        Turn(pass, qkv, Heads, inverse: false);
        return pass.ProjectLast(Output, Attend(pass, qkv, kept), kept, residual);
    }

    public string Script(StepScript script, string x, string? residual)
    {
        var qkv = script.Project(Input, x);
        foreach (var norm in Norms)
        {
            var part = script.Let($"{qkv}.narrow(1, {norm.Start}, {norm.Width}).unflatten(1, [-1, {SizeOf(norm)}])");
            script.Let($"{part}.copy_({script.Norm(norm.Name, part)})");
        }
        script.Rotate(Index, Heads, qkv);
        var queries = $"{qkv}.narrow(1, 0, {Heads.QueryWidth})";
        script.Scale(queries, QueryScale);
        if (Growth is var (rate, period))
            script.Let($"{queries}.mul_(torch.log1p(torch.floor_divide(positions, {period}).float()).view(-1, 1) * {rate:e16} + 1)");
        return script.Project(Output, script.Attend(Index, Heads, qkv), residual);
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var dQkv = AttendBackward(pass, pass.ProjectBackward(Output, dY, kept[Attended], kept), kept);
        Turn(pass, dQkv, Heads, inverse: true);
        if (Norms.Length > 0)
            NormBackward(pass, dQkv, kept[Unnormed]);
        return pass.ProjectBackward(Input, dQkv, x, kept);
    }

    private static (string, int)[] PartsOf(Architecture family, HeadLayout heads) => family.FusesProjections
        ? [("qkv_proj", heads.RowWidth)] : [("q_proj", heads.QueryWidth), ("k_proj", heads.KeyValueWidth), ("v_proj", heads.KeyValueWidth)];
}
