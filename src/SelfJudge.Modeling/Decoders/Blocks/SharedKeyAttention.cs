using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Gemma 4's attention. Values are normed, and may come from the keys' projection. The last layers project only queries, and take their
/// keys and values from an earlier layer through <see cref="SideStreams"/>.
/// </summary>
internal sealed class SharedKeyAttention(DecoderConfig config, int layer)
    : AttentionBlock(config, layer, PartsOf(config, layer), hasKeys: config.KeySourceOf(layer) == layer)
{
    private readonly int _source = config.KeySourceOf(layer);

    public override long ForwardFloats => base.ForwardFloats + Input.Outputs;

    public override long KeptFloats => base.ForwardFloats + (_source == Index ? Heads.RowWidth : Heads.QueryWidth);

    public override long BackwardFloats => base.BackwardFloats + 2L * Input.Outputs;

    private HeadLayout QueriesAlone => Heads with { KeyValueHeads = 0 };

    private bool KeysAreValues => Input.Parts.Count == 2;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var rows = pass.Project(Input, x, kept);
        if (KeysAreValues)
            rows = Ops.Concatenate(1, rows, Keys(rows));
        kept?.Keep(Unnormed, Ops.Copy(rows));
        Norm(pass, rows);
        Turn(pass, rows, _source == Index ? Heads : QueriesAlone, inverse: false);
        if (_source != Index)
            rows = Ops.Concatenate(1, rows, pass.Side!.KeysValues[_source]);
        else
        {
            Ops.CopyInto(Values(rows), pass.NormEach(Values(rows), pass.Constant(1, Heads.HeadDim, rows), pass.Eps));
            if (pass.Side?.KeysValues.GetValueOrDefault(Index) is { } shared)
                Ops.CopyInto(shared, KeysAndValues(rows));
        }
        return pass.ProjectLast(Output, Attend(pass, rows, kept), kept, residual);
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var dRows = AttendBackward(pass, pass.ProjectBackward(Output, dY, kept[Attended], kept), kept);
        if (_source != Index)
        {
            Ops.AddInto(pass.SideGradient!.KeysValues[_source], KeysAndValues(dRows));
            dRows = Ops.Copy(dRows.narrow(1, 0, Heads.QueryWidth));
        }
        else
        {
            if (pass.SideGradient?.KeysValues.GetValueOrDefault(Index) is { } ofLaterLayers)
                Ops.AddInto(KeysAndValues(dRows), ofLaterLayers);
            Ops.CopyInto(Values(dRows),
                pass.NormEachBackward(Values(dRows), Values(kept[Unnormed]), pass.Constant(1, Heads.HeadDim, dRows), pass.Eps, null));
        }
        Turn(pass, dRows, _source == Index ? Heads : QueriesAlone, inverse: true);
        NormBackward(pass, dRows, kept[Unnormed]);
        if (KeysAreValues)
            Ops.AddInto(Keys(dRows), Values(dRows));
        return pass.ProjectBackward(Input, dRows.narrow(1, 0, Input.Outputs).contiguous(), x, kept);
    }

    private static (string, int)[] PartsOf(DecoderConfig config, int layer)
    {
        var heads = config.HeadsOf(layer);
        (string, int)[] all = [("q_proj", heads.QueryWidth), ("k_proj", heads.KeyValueWidth), ("v_proj", heads.KeyValueWidth)];
        return config.KeySourceOf(layer) != layer ? all[..1]
            : config.Sharing is { GlobalKeysAreValues: true } && config.SlidingLayers?[layer] == false ? all[..2] : all;
    }

    private Tensor Keys(Tensor rows) => rows.narrow(1, Heads.QueryWidth, Heads.KeyValueWidth);

    private Tensor Values(Tensor rows) => rows.narrow(1, Heads.QueryWidth + Heads.KeyValueWidth, Heads.KeyValueWidth);

    private Tensor KeysAndValues(Tensor rows) => rows.narrow(1, Heads.QueryWidth, 2L * Heads.KeyValueWidth);
}
