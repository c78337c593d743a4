using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>A layer of a decoder: the blocks that its family and configuration give it, in order.</summary>
internal sealed class Layer
{
    private readonly Sublayer[] _sublayers;

    // The name of the factor on its output. transformers keeps that as a buffer, so it is not trained.
    private readonly string? _scale;

    public Layer(DecoderConfig config, int index)
    {
        string? Norm(string? name) => name is null ? null : TensorNames.Norm(index, name);
        var norms = config.Architecture.Norms;
        _sublayers =
        [
            new(config, Norm(norms.BeforeAttention), MixerOf(config, index), Norm(norms.AfterAttention)),
            new(config, Norm(norms.BeforeMlp), FeedForwardOf(config, index), Norm(norms.AfterMlp)),
        ];
        if (config.LayerEmbeddingSize > 0)
            _sublayers = [.. _sublayers, new(config, null, new LayerEmbeddingGate(config, index), Norm("post_per_layer_input_norm"))];
        _scale = config.Architecture.ScalesLayers ? TensorNames.In(index, "layer_scalar") : null;
    }

    public IEnumerable<Block> Blocks => _sublayers.Select(sublayer => sublayer.Block);

    public IEnumerable<Linear> Linears => Blocks.SelectMany(block => block.Linears);

    public IEnumerable<DeclaredParameter> Parameters =>
        _sublayers.SelectMany(sublayer => sublayer.Parameters).Concat(_scale is null ? [] : [new(_scale, ParameterRole.Norm, 1)]);

    /// <summary>Floats per token that it has outside of its blocks, its input among them.</summary>
    public long StreamFloats => _sublayers.Sum(sublayer => sublayer.StreamFloats);

    public static IReadOnlyList<Layer> All(DecoderConfig config) =>
        [.. Enumerable.Range(0, config.NumHiddenLayers).Select(index => new Layer(config, index))];

    /// <summary>Whether all blocks of a model are <see cref="IScriptedBlock"/>s.</summary>
    public static bool HaveScripts(DecoderConfig config) => All(config).SelectMany(layer => layer.Blocks).All(b => b is IScriptedBlock);

    /// <summary><see cref="Forward"/> as a script.</summary>
    public string Script(StepScript script, string x) => _sublayers.Aggregate(x, (input, sublayer) => sublayer.Script(script, input));

    /// <param name="kept">Takes what <see cref="Backward"/> needs; null where no gradient will be taken.</param>
    public Tensor Forward(LayerPass pass, Tensor x, LayerTape? kept)
    {
        foreach (var sublayer in _sublayers)
            x = sublayer.Forward(pass, x, kept?.Add(x, skipsResult: false));
        Scale(pass, x);
        return x;
    }

    /// <summary>What <see cref="Forward"/> would have kept: the same operations on the same numbers, hence the same bits.</summary>
    public LayerTape Recompute(LayerPass pass, Tensor x)
    {
        var kept = new LayerTape();
        foreach (var sublayer in _sublayers)
            x = sublayer.Forward(pass, x, kept.Add(x, skipsResult: sublayer == _sublayers[^1] && !sublayer.NeedsResult));
        return kept;
    }

    /// <param name="dX">The gradient of its output on entry, and of its input on return.</param>
    public void Backward(LayerPass pass, LayerTape kept, Tensor dX)
    {
        Scale(pass, dX);
        for (var i = _sublayers.Length - 1; i >= 0; i--)
            _sublayers[i].Backward(pass, kept.Sublayers[i].Input, kept.Sublayers[i].Kept, dX);
    }

    private static Block MixerOf(DecoderConfig config, int index) => config.Recurrent?.Layers[index] == true
        ? config.Recurrent.Heads is null ? new ShortConvolution(config, index) : new GatedDeltaNet(config, index)
        : config.Architecture.Attention switch
        {
            AttentionKind.Gated => new GatedAttention(config, index),
            AttentionKind.SharedKeys => new SharedKeyAttention(config, index),
            _ => new SelfAttention(config, index),
        };

    private static Block FeedForwardOf(DecoderConfig config, int index)
    {
        if (config.Experts is { } experts && !experts.DenseLayers.Contains(index))
            return new ExpertMixture(config, index);
        var (names, isDoubled) = (config.Architecture.Names, config.Sharing is { DoublesMlp: true } && config.KeySourceOf(index) != index);
        return new GatedMlp(config, index, names.MlpPath, config.IntermediateSize * (isDoubled ? 2 : 1), names.Mlp);
    }

    private void Scale(LayerPass pass, Tensor x)
    {
        if (_scale is not null)
            Ops.MultiplyInto(x, Ops.To(pass.Weights[_scale], x.dtype));
    }
}
