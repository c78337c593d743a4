using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>What layers read beside the residual stream, or the gradient of that. Its tensors lie in the scope of the whole pass.</summary>
/// <param name="LayerInputs">[T, layers · size] Each token's embedding for each layer; null for a model without them.</param>
/// <param name="KeysValues">[T, 2 · key and value width] by layer, for the layers whose keys and values later ones use.</param>
internal sealed record SideStreams(Tensor? LayerInputs, Dictionary<int, Tensor> KeysValues)
{
    /// <summary>Floats per token.</summary>
    public static long Floats(DecoderConfig config) =>
        (long)config.NumHiddenLayers * config.LayerEmbeddingSize + Sources(config).Sum(layer => 2L * config.HeadsOf(layer).KeyValueWidth);

    /// <summary>Those of a pass that begins with these embeddings; null where the model has none.</summary>
    public static SideStreams? Of(LayerPass pass, Tensor embedded) => pass.Weights.Config is { Sharing: not null } config
        ? new(LayerEmbeddings.Forward(pass, embedded), Sources(config).ToDictionary(layer => layer,
            layer => Ops.Empty(embedded.device, embedded.dtype, embedded.size(0), 2L * config.HeadsOf(layer).KeyValueWidth)))
        : null;

    public SideStreams ZerosLike() => new(LayerInputs is null ? null : Ops.ZerosLike(LayerInputs),
        KeysValues.ToDictionary(layer => layer.Key, layer => Ops.ZerosLike(layer.Value)));

    private static IEnumerable<int> Sources(DecoderConfig config) =>
        config.AttentionLayers.TakeLast(config.Sharing?.Layers ?? 0).Select(config.KeySourceOf).Distinct();
}
