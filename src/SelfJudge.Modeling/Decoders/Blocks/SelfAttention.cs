using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>Causal grouped-query attention with rotary positions.</summary>
internal sealed class SelfAttention : Block, IScriptedBlock
{
    private const string Path = "self_attn", Unnormed = "unnormed", Qkv = "qkv", Attended = "attended", Kept = "kept";

    private readonly int _layer;
    private readonly HeadLayout _heads;
    private readonly Linear _qkv, _output;
    private readonly float _queryScale;
    private readonly bool _normsHeads;
    private readonly (string Name, int Start, int Width)[] _norms;

    public SelfAttention(DecoderConfig config, int layer)
    {
        var family = config.Architecture;
        (_layer, _heads, _queryScale, _normsHeads) = (layer, config.HeadsOf(layer), config.QueryScale, !family.NormsAllHeadsTogether);
        int queries = _heads.QueryWidth, keys = _heads.KeyValueWidth;
        _qkv = new Linear(layer, Path, config.HiddenSize,
            family.FusesProjections ? [("qkv_proj", _heads.RowWidth)] : [("q_proj", queries), ("k_proj", keys), ("v_proj", keys)])
        {
            HasBias = config.HasBias(FusedProjection.Qkv),
        };
        _output = new Linear(layer, Path, queries, ("o_proj", config.HiddenSize))
        {
            Role = ParameterRole.ResidualMatrix,
            HasBias = config.HasBias(FusedProjection.Output),
        };
        _norms = !family.NormsQueriesAndKeys ? []
            : [(TensorNames.Norm(layer, $"{Path}.q_norm"), 0, queries), (TensorNames.Norm(layer, $"{Path}.k_norm"), queries, keys)];
    }

    public override IReadOnlyList<Linear> Linears => [_qkv, _output];

    public override IEnumerable<DeclaredParameter> Parameters =>
    [
        .. _qkv.Parameters,
        .. _norms.Select(norm => new DeclaredParameter(norm.Name, ParameterRole.Norm, _normsHeads ? _heads.HeadDim : norm.Width)),
        .. _output.Parameters,
    ];

    public override bool MixesTokens => true;

    public override long ForwardFloats => (long)_heads.RowWidth + _heads.QueryWidth + _heads.Heads;

    public override long KeptFloats => ForwardFloats + _norms.Sum(norm => norm.Width);

    public override long BackwardFloats => (long)_heads.QueryWidth + _heads.RowWidth;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var qkv = pass.Project(_qkv, x, kept);
        if (_norms.Length > 0)
        {
            kept?.Keep(Unnormed, Ops.Copy(qkv.narrow(1, 0, _heads.QueryWidth + _heads.KeyValueWidth)));
            Norm(pass, qkv);
        }
        Turn(pass, qkv, inverse: false);
        var (attended, forGradient) = pass.Attend(pass.Kernels, _layer, _heads, qkv, pass.Rows);
        kept?.Keep(Qkv, qkv).Keep(Attended, attended).Keep(Kept, forGradient!);
        return pass.ProjectLast(_output, attended, kept, residual);
    }

    public string Script(StepScript script, string x, string? residual)
    {
        var qkv = script.Project(_qkv, x);
        foreach (var (name, start, width) in _norms)
        {
            var part = script.Let($"{qkv}.narrow(1, {start}, {width}).unflatten(1, [-1, {(_normsHeads ? _heads.HeadDim : width)}])");
            script.Let($"{part}.copy_({script.Norm(name, part)})");
        }
        script.Rotate(_layer, _heads, qkv);
        script.Scale($"{qkv}.narrow(1, 0, {_heads.QueryWidth})", _queryScale);
        return script.Project(_output, script.Attend(_layer, _heads, qkv), residual);
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var dAttended = pass.ProjectBackward(_output, dY, kept[Attended], kept);
        var dQkv = pass.Kernels.AttendBackward(dAttended, kept[Qkv], kept[Attended], kept[Kept], _heads, pass.Batch.Offsets,
            pass.Batch.Shared);
        Turn(pass, dQkv, inverse: true);
        if (_norms.Length > 0)
            NormBackward(pass, dQkv, kept[Unnormed]);
        return pass.ProjectBackward(_qkv, dQkv, x, kept);
    }

    // Rotates and scales in place. Both are linear, so the inverse rotation makes this its own gradient.
    private void Turn(LayerPass pass, Tensor qkv, bool inverse)
    {
        if (pass.RotaryOf(_layer) is { } table)
            pass.Kernels.Rotate(qkv, _heads, pass.Batch.Positions, table, inverse);
        if (_queryScale != 1)
            Ops.ScaleInto(qkv.narrow(1, 0, _heads.QueryWidth), _queryScale);
    }

    private void Norm(LayerPass pass, Tensor qkv)
    {
        if (_normsHeads)
            pass.Kernels.NormHeads(qkv, _heads, pass.NormWeight(_norms[0].Name), pass.NormWeight(_norms[1].Name), pass.Eps);
        else
            foreach (var (name, start, width) in _norms)
                Ops.CopyInto(qkv.narrow(1, start, width), pass.Norm(name, Ops.Copy(qkv.narrow(1, start, width))));
    }

    private void NormBackward(LayerPass pass, Tensor dQkv, Tensor unnormed)
    {
        if (_normsHeads)
        {
            string query = _norms[0].Name, key = _norms[1].Name;
            pass.Kernels.NormHeadsBackward(dQkv, unnormed, _heads, pass.NormWeight(query), pass.NormWeight(key), pass.Eps,
                pass.Gradient?.NormOf(query), pass.Gradient?.NormOf(key));
            return;
        }
        foreach (var (name, start, width) in _norms)
        {
            var x = Ops.Copy(unnormed.narrow(1, start, width));
            var dX = Ops.ZerosLike(x);
            pass.NormBackward(name, Ops.Copy(dQkv.narrow(1, start, width)), x, dX);
            Ops.CopyInto(dQkv.narrow(1, start, width), dX);
        }
    }
}
