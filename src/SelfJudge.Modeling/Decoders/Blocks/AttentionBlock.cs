using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>What all kinds of causal grouped-query attention share: norms of heads, rotary positions, and the output projection.</summary>
internal abstract class AttentionBlock : Block
{
    protected const string Path = "self_attn", Unnormed = "unnormed", Attended = "attended";
    private const string Qkv = "qkv", Kept = "kept";

    private readonly bool _normsHeads;

    /// <param name="parts">The projections of its input.</param>
    /// <param name="hasKeys">Whether it makes keys of its own.</param>
    protected AttentionBlock(DecoderConfig config, int layer, (string Module, int Outputs)[] parts, bool hasKeys = true)
    {
        var (family, names) = (config.Architecture, config.Architecture.Names);
        Index = layer;
        Heads = config.HeadsOf(layer);
        QueryScale = config.QueryScaleOf(layer);
        _normsHeads = !family.NormsAllHeadsTogether;
        Input = new Linear(layer, Path, config.HiddenSize, parts) { HasBias = config.HasBias(FusedProjection.Qkv) };
        Output = new Linear(layer, Path, Heads.QueryWidth, (names.Output, config.HiddenSize))
        {
            Role = ParameterRole.ResidualMatrix,
            HasBias = config.HasBias(FusedProjection.Output),
        };
        NormedPart query = new(TensorNames.Norm(layer, $"{Path}.{names.QueryNorm}"), 0, Heads.QueryWidth);
        NormedPart key = new(TensorNames.Norm(layer, $"{Path}.{names.KeyNorm}"), Heads.QueryWidth, Heads.KeyValueWidth);
        Norms = !family.NormsQueriesAndKeys ? [] : hasKeys ? [query, key] : [query];
        if (config.Factors.TryGetValue(FactorKeys.QueryGrowth, out var rate) && config.RopeScaling is { } scaling)
            Growth = (rate, scaling.OriginalMaxPositionEmbeddings);
    }

    public override IReadOnlyList<Linear> Linears => [Input, Output];

    public override IEnumerable<DeclaredParameter> Parameters =>
    [
        .. Input.Parameters, .. Norms.Select(norm => new DeclaredParameter(norm.Name, ParameterRole.Norm, SizeOf(norm))),
        .. Output.Parameters,
    ];

    public override bool MixesTokens => true;

    public override long ForwardFloats => (long)Heads.RowWidth + Heads.QueryWidth + Heads.Heads;

    public override long BackwardFloats => (long)Heads.QueryWidth + Heads.RowWidth;

    protected int Index { get; }
    protected HeadLayout Heads { get; }
    protected Linear Input { get; }
    protected Linear Output { get; }
    protected NormedPart[] Norms { get; }
    protected float QueryScale { get; }

    /// <summary>Queries are multiplied by 1 + rate · ln(1 + the whole periods before their position); null where they are not.</summary>
    protected (double Rate, int Period)? Growth { get; }

    protected int SizeOf(NormedPart norm) => _normsHeads ? Heads.HeadDim : norm.Width;

    /// <summary>The heads' outputs for the rows that the pass asks for.</summary>
    protected Tensor Attend(LayerPass pass, Tensor qkv, BlockTape? kept)
    {
        var (attended, forGradient) = pass.Attend(pass.Kernels, Index, Heads, qkv, pass.Rows);
        kept?.Keep(Qkv, qkv).Keep(Attended, attended).Keep(Kept, forGradient!);
        return attended;
    }

    protected Tensor AttendBackward(LayerPass pass, Tensor dAttended, BlockTape kept) =>
        pass.Kernels.AttendBackward(dAttended, kept[Qkv], kept[Attended], kept[Kept], Heads, pass.Batch.Offsets, pass.Batch.Shared);

    /// <summary>Rotates and scales in place. Both are linear, so the inverse rotation makes this its own gradient.</summary>
    protected void Turn(LayerPass pass, Tensor rows, HeadLayout heads, bool inverse)
    {
        var positions = pass.Batch.Positions;
        if (pass.RotaryOf(Index) is { } table)
            pass.Kernels.Rotate(rows, heads, positions, table, inverse);
        if (QueryScale != 1)
            Ops.ScaleInto(rows.narrow(1, 0, heads.QueryWidth), QueryScale);
        if (Growth is var (rate, period) && positions.Any(position => position >= period))
            Ops.MultiplyInto(rows.narrow(1, 0, heads.QueryWidth),
                Ops.FromArray(Array.ConvertAll(positions, p => (float)(1 + rate * Math.Log(1 + p / period))), rows.device, -1, 1));
    }

    /// <summary>Norms queries and keys in place.</summary>
    protected void Norm(LayerPass pass, Tensor rows)
    {
        if (_normsHeads && Norms is [var query, var key])
            pass.Kernels.NormHeads(rows, Heads, pass.NormWeight(query.Name), pass.NormWeight(key.Name), pass.Eps);
        else
            foreach (var (name, start, width) in Norms)
                Ops.CopyInto(rows.narrow(1, start, width), pass.NormEach(rows.narrow(1, start, width), pass.NormWeight(name), pass.Eps));
    }

    /// <summary>The gradient of <see cref="Norm"/>, in place.</summary>
    protected void NormBackward(LayerPass pass, Tensor dRows, Tensor unnormed)
    {
        if (_normsHeads && Norms is [var query, var key])
            pass.Kernels.NormHeadsBackward(dRows, unnormed.narrow(1, 0, query.Width + key.Width).contiguous(), Heads,
                pass.NormWeight(query.Name), pass.NormWeight(key.Name), pass.Eps, pass.Gradient?[query.Name], pass.Gradient?[key.Name]);
        else
            foreach (var (name, start, width) in Norms)
                Ops.CopyInto(dRows.narrow(1, start, width), pass.NormEachBackward(dRows.narrow(1, start, width),
                    unnormed.narrow(1, start, width), pass.NormWeight(name), pass.Eps, pass.Gradient?[name]));
    }

    /// <summary>The columns of a row that a norm's weight is for.</summary>
    protected sealed record NormedPart(string Name, int Start, int Width);
}
