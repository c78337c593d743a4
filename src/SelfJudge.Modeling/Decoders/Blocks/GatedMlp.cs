using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>down(activation(gate(x)) · up(x)): SwiGLU or GeGLU (Shazeer 2020).</summary>
internal sealed class GatedMlp : Block, IScriptedBlock
{
    private const string GateUp = "gate and up", Activated = "activated";

    private readonly Linear _gateUp, _down;
    private readonly bool _isGelu;

    /// <param name="path">Its path within a layer.</param>
    /// <param name="names">What checkpoints call its projections.</param>
    public GatedMlp(DecoderConfig config, int layer, string path, int inner, MlpNames names)
    {
        // PEFT's handling of experts depends on the version of transformers, so models with experts are adapted in attention only.
        var isAdaptable = config.Experts is null;
        _gateUp = new Linear(layer, path, config.HiddenSize,
            names.Gate == names.Up ? [(names.Gate, 2 * inner)] : [(names.Gate, inner), (names.Up, inner)])
        {
            IsAdaptable = isAdaptable,
        };
        _down = new Linear(layer, path, inner, (names.Down, config.HiddenSize))
        {
            Role = ParameterRole.ResidualMatrix,
            IsAdaptable = isAdaptable,
        };
        _isGelu = config.Architecture.Activation == Activation.GeluTanh;
    }

    public override IReadOnlyList<Linear> Linears => [_gateUp, _down];

    public override long ForwardFloats => 3L * _down.Inputs;

    public override long BackwardFloats => 3L * _down.Inputs;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var gateUp = pass.Project(_gateUp, x, kept);
        var activated = _isGelu ? pass.Kernels.GeGlu(gateUp) : pass.Kernels.SwiGlu(gateUp);
        kept?.Keep(GateUp, gateUp).Keep(Activated, activated);
        return pass.ProjectLast(_down, activated, kept, residual);
    }

    public string Script(StepScript script, string x, string? residual) =>
        script.Project(_down, script.Let($"glu({script.Project(_gateUp, x)}, {_isGelu})"), residual);

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var dActivated = pass.ProjectBackward(_down, dY, kept[Activated], kept);
        var dGateUp = _isGelu ? pass.Kernels.GeGluBackward(dActivated, kept[GateUp]) : pass.Kernels.SwiGluBackward(dActivated,
            kept[GateUp]);
        return pass.ProjectBackward(_gateUp, dGateUp, x, kept);
    }
}
