using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// A small embedding of each token for each layer: a row of a table, plus a normed projection of the token's ordinary embedding.
/// <see cref="LayerEmbeddingGate"/> brings it into the residual stream.
/// </summary>
internal static class LayerEmbeddings
{
    public const string Table = "model.embed_tokens_per_layer.weight";

    private const string Projection = "model.per_layer_model_projection.weight", Norm = "model.per_layer_projection_norm.weight";

    private static readonly float OfSum = MathF.Sqrt(0.5f);

    public static DeclaredParameter[] Parameters(DecoderConfig config) =>
        (long)config.NumHiddenLayers * config.LayerEmbeddingSize is > 0 and var width
            ?
            [
                new(Table, ParameterRole.Embedding, config.VocabSize, width),
                new(Projection, ParameterRole.Matrix, width, config.HiddenSize),
                new(Norm, ParameterRole.Norm, config.LayerEmbeddingSize),
            ]
            : [];

    /// <summary>[T, layers · size]; null for a model without them.</summary>
    public static Tensor? Forward(LayerPass pass, Tensor embedded)
    {
        if (pass.Weights.Config.LayerEmbeddingSize is not (> 0 and var size))
            return null;
        using var scope = Ops.Scope();
        var sum = pass.Embed(pass.Weights.Table(Table));
        Ops.ScaleInto(sum, MathF.Sqrt(size));
        Ops.AddInto(sum, pass.NormEach(Projected(pass, embedded), pass.NormWeight(Norm), pass.Eps));
        Ops.ScaleInto(sum, OfSum);
        return scope.MoveToOuter(sum);
    }

    /// <summary>Adds the gradients of its parameters to the pass's, and that of the ordinary embeddings to the last argument.</summary>
    public static void Backward(LayerPass pass, Tensor embedded, Tensor dEmbedded)
    {
        if (pass is not { SideGradient.LayerInputs: { } dSum, Gradient: { } gradient, Weights.Config: var config })
            return;
        using var scope = Ops.Scope();
        Ops.ScaleInto(dSum, OfSum);
        var dProjected = pass.NormEachBackward(dSum, Projected(pass, embedded), pass.NormWeight(Norm), pass.Eps, gradient[Norm]);
        Ops.ScaleInto(dProjected, 1 / MathF.Sqrt(config.HiddenSize));
        pass.Kernels.AddWeightGradient(gradient[Projection], dProjected, embedded);
        Ops.AddInto(dEmbedded, pass.Kernels.TimesBackward(dProjected, new WeightMatrix(pass.Weights[Projection])));
        Ops.ScaleInto(dSum, MathF.Sqrt(config.LayerEmbeddingSize));
        pass.Kernels.EmbedBackward(pass.Batch.Tokens, dSum, gradient[Table]);
    }

    private static Tensor Projected(LayerPass pass, Tensor embedded)
    {
        var projected = pass.Kernels.Times(embedded, new WeightMatrix(pass.Weights[Projection]));
        Ops.ScaleInto(projected, 1 / MathF.Sqrt(pass.Weights.Config.HiddenSize));
        return projected;
    }
}
