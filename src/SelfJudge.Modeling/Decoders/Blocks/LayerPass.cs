using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// What the rows of a layer, or some of them, make of the tokens that they see, from queries, keys and values [T, RowWidth] after
/// rotation: the heads' outputs and, where a gradient may be taken, what that needs besides.
/// </summary>
internal delegate (Tensor Out, Tensor? Kept) Attend(IKernels kernels, int layer, HeadLayout heads, Tensor qkv, int[]? rows);

/// <summary>One batch on its way through the layers: it gives blocks their weights, with the adapter beside them.</summary>
internal sealed record LayerPass(DecoderWeights Weights, LoraAdapter? Adapter, IKernels Kernels, Func<int, RotaryTable?> RotaryOf,
    PackedBatch Batch, Attend Attend, PassTensors Tensors)
{
    /// <summary>The only rows whose results are wanted; null is all.</summary>
    public int[]? Rows { get; init; }

    /// <summary>Where the gradient of the base weights is added; null where they are not trained. So with the adapter's.</summary>
    public DecoderWeights? Gradient { get; init; }
    public LoraAdapter? AdapterGradient { get; init; }

    /// <summary>Each sequence's state, which recurrent blocks continue and update; null if all sequences begin here.</summary>
    public RecurrentState[]? States { get; init; }

    /// <summary>Null for a model whose layers read only the residual stream. So with the gradient.</summary>
    public SideStreams? Side { get; init; }
    public SideStreams? SideGradient { get; init; }

    public float Eps => Weights.Config.RmsNormEps;

    public static Tensor RowsOf(Tensor x, int[]? rows) => rows is null ? x : Ops.Rows(x, Ops.FromArray(rows, x.device));

    public Tensor NormWeight(string name) => Weights.NormFactors(name, Kernels.ActivationType(Weights.Type));

    public Tensor Norm(string name, Tensor x) => Kernels.RmsNorm(x, NormWeight(name), Eps);

    /// <summary>Adds the gradient of <see cref="Norm"/> to <paramref name="dX"/>.</summary>
    public void NormBackward(string name, Tensor dOut, Tensor x, Tensor dX) =>
        Kernels.RmsNormBackward(dOut, x, NormWeight(name), Eps, dX, Gradient?[name]);

    /// <summary>Norms each stretch of a row that is as long as the weight, such as each head.</summary>
    public Tensor NormEach(Tensor x, Tensor weight, float eps) =>
        Kernels.RmsNorm(x.contiguous().view(-1, weight.size(0)), weight, eps).view(x.size(0), -1);

    /// <summary>The gradient of <see cref="NormEach"/> with respect to x. That of the weight is added where it is given.</summary>
    public Tensor NormEachBackward(Tensor dOut, Tensor x, Tensor weight, float eps, Tensor? dWeight)
    {
        var parts = x.contiguous().view(-1, weight.size(0));
        var dX = Ops.ZerosLike(parts);
        Kernels.RmsNormBackward(dOut.contiguous().view(-1, weight.size(0)), parts, weight, eps, dX, dWeight);
        return dX.view(x.size(0), -1);
    }

    /// <summary>A vector of equal elements, in the type and place of another tensor. It lasts as long as the pass.</summary>
    public Tensor Constant(float value, int length, Tensor like) => Tensors.Once((value, length, like.dtype),
        () => [Ops.To(Ops.FromArray([.. Enumerable.Repeat(value, length)], like.device), like.dtype)])[0];

    /// <summary>The rows of a table for the batch's tokens, in the type of activations.</summary>
    public Tensor Embed(WeightMatrix table)
    {
        if (table.Quantized is { } quantized)
            return quantized.Embed(Batch.Tokens);
        if (!Weights.IsNarrow)
            return Kernels.Embed(table.Weight, Batch.Tokens);
        IndexCheck.Rows(Batch.Tokens, Weights.Config.VocabSize, "token");
        return Ops.To(Ops.Rows(table.Weight, Ops.FromArray(Batch.Tokens, table.Weight.device)), Kernels.ActivationType(Weights.Type));
    }

    /// <summary>x·Wᵀ, plus the bias, the adapter's part and <paramref name="residual"/> where there are any.</summary>
    public Tensor Project(Linear linear, Tensor x, BlockTape? kept, Tensor? residual = null)
    {
        var (matrix, bias) = Weights[linear];
        var y = Kernels.Times(x, matrix, residual);
        if (bias is not null)
            Kernels.AddBias(y, Ops.To(bias, y.dtype));
        foreach (var part in Adapter?.PartsOf(linear) ?? [])
        {
            var xA = Kernels.Times(x, part.A);
            Kernels.AddTimes(Columns(y, part), xA, part.B, part.Scale);
            kept?.Down.Add(part, xA);
        }
        return y;
    }

    /// <summary>The same for a block's last product. It is left out where nobody reads its result.</summary>
    public Tensor ProjectLast(Linear linear, Tensor x, BlockTape? kept, Tensor? residual)
    {
        if (kept is not { SkipsResult: true })
            return Project(linear, x, kept, residual);
        foreach (var part in Adapter?.PartsOf(linear) ?? [])
            kept.Down.Add(part, Kernels.Times(x, part.A));
        return x;
    }

    /// <summary>The gradient of <see cref="Project"/> with respect to x; adds that of what is trained of the matrices and biases.</summary>
    public Tensor ProjectBackward(Linear linear, Tensor dY, Tensor x, BlockTape kept)
    {
        var dX = Kernels.TimesBackward(dY, Weights[linear].Matrix);
        if (Gradient?[linear] is var (dMatrix, dBias))
        {
            Kernels.AddWeightGradient(dMatrix.Weight, dY, x);
            if (dBias is not null)
                Kernels.AddBiasGradient(dBias, dY);
        }
        if (Adapter is null)
            return dX;
        foreach (var (part, gradient) in Adapter.PartsOf(linear).Zip((AdapterGradient ?? Adapter).PartsOf(linear)))
        {
            var dPart = Columns(dY, part);
            var dDown = Kernels.TimesBackward(dPart, part.B);
            if (AdapterGradient is not null)
            {
                Kernels.AddWeightGradient(gradient.B.Weight, dPart, kept.Down[part], part.Scale);
                Kernels.AddWeightGradient(gradient.A.Weight, dDown, x, part.Scale);
            }
            Kernels.AddTimesBackward(dX, dDown, part.A, part.Scale);
        }
        return dX;
    }

    private static Tensor Columns(Tensor y, LoraPart part) => y.narrow(1, part.Projection.Start, part.Projection.Outputs);
}
