using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>A block in the residual stream, with its norms: x + scale · after(block(before(x))).</summary>
/// <param name="before">The name of the weight of the norm before the block; null where there is none. So with the other.</param>
internal sealed class Sublayer(DecoderConfig config, string? before, Block block, string? after)
{
    private const string Normed = "normed", Result = "result";

    private readonly float _scale = config.ResidualScale;

    public Block Block => block;

    public IEnumerable<DeclaredParameter> Parameters => [.. NormOf(before), .. block.Parameters, .. NormOf(after)];

    /// <summary>Floats per token of its input and of its norms.</summary>
    public long StreamFloats => config.HiddenSize * (1L + NormOf(before).Length + NormOf(after).Length);

    /// <summary>Whether its gradient needs the block's result.</summary>
    public bool NeedsResult => after is not null;

    public Tensor Forward(LayerPass pass, Tensor x, BlockTape? kept)
    {
        var normed = before is null ? x : pass.Norm(before, x);
        if (before is not null)
            kept?.Keep(Normed, normed);
        var residual = block.MixesTokens ? LayerPass.RowsOf(x, pass.Rows) : x;
        // The block's last product then adds to the stream, in one pass over it.
        if (after is null && _scale == 1 || kept is { SkipsResult: true })
            return block.Forward(pass, normed, residual, kept);
        var y = block.Forward(pass, normed, null, kept);
        if (after is not null)
        {
            kept?.Keep(Result, y);
            y = pass.Norm(after, y);
        }
        if (_scale != 1)
            Ops.ScaleInto(y, _scale);
        Ops.AddInto(y, residual);
        return y;
    }

    /// <summary>The same as a script, for an <see cref="IScriptedBlock"/>.</summary>
    public string Script(StepScript script, string x)
    {
        var (normed, addsResidual) = (before is null ? x : script.Norm(before, x), after is null && _scale == 1);
        var y = ((IScriptedBlock)block).Script(script, normed, addsResidual ? x : null);
        if (addsResidual)
            return y;
        y = after is null ? y : script.Norm(after, y);
        script.Scale(y, _scale);
        return script.Let($"{y}.add_({x})");
    }

    /// <param name="dX">The gradient of its output on entry, and of its input on return.</param>
    public void Backward(LayerPass pass, Tensor x, BlockTape kept, Tensor dX)
    {
        using var scope = Ops.Scope();
        var dY = _scale == 1 ? dX : Ops.Affine(dX, _scale, 0);
        if (after is not null)
        {
            var dResult = Ops.ZerosLike(dX);
            pass.NormBackward(after, dY, kept[Result], dResult);
            dY = dResult;
        }
        if (before is null)
            Ops.AddInto(dX, block.Backward(pass, dY, x, kept));
        else
            pass.NormBackward(before, block.Backward(pass, dY, kept[Normed], kept), x, dX);
    }

    private DeclaredParameter[] NormOf(string? name) => name is null ? [] : [new(name, ParameterRole.Norm, config.HiddenSize)];
}
