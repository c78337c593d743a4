namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Names, shapes and places of parameters in one flat buffer. With all of them in one buffer, gradients, optimizer
/// state, clipping, cloning and saving are single operations.
/// </summary>
public sealed class ParameterLayout
{
    private readonly List<Parameter> _parameters = [];
    private readonly Dictionary<string, Parameter> _byName = new(StringComparer.Ordinal);

    public IReadOnlyList<Parameter> Parameters => _parameters;

    public Parameter this[string name] => _byName[name];

    /// <summary>Elements of the flat buffer: the parameter count.</summary>
    public long Size { get; private set; }

    /// <summary>All parameters of a model, as its blocks declare them.</summary>
    public static ParameterLayout Of(DecoderConfig config)
    {
        var layout = new ParameterLayout();
        long hidden = config.HiddenSize;
        layout.Add(TensorNames.Embedding, ParameterRole.Embedding, config.VocabSize, hidden);
        foreach (var (name, role, shape) in LayerEmbeddings.Parameters(config).Concat(Layer.All(config).SelectMany(l => l.Parameters)))
            layout.Add(name, role, shape);
        layout.Add(TensorNames.FinalNorm(config), ParameterRole.Norm, hidden);
        if (!config.TieWordEmbeddings)
            layout.Add(TensorNames.Head, ParameterRole.Head, config.VocabSize, hidden);
        if (config.ScalarHead)
            layout.Add(TensorNames.Score, ParameterRole.ScalarHead, 1, hidden);
        return layout;
    }

    /// <summary>The A and B matrices of an adapter, layer by layer, with PEFT's names; then its scalar head, where it has one.</summary>
    /// <exception cref="ArgumentException">The adapter would do nothing, or one of its targets is not in the model.</exception>
    public static ParameterLayout Of(DecoderConfig config, LoraConfig lora)
    {
        var layout = new ParameterLayout();
        if (lora.Rank < 1 || !(lora.Alpha > 0 && float.IsFinite(lora.Scale)))
            throw new ArgumentException($"an adapter of rank {lora.Rank} and alpha {lora.Alpha} does nothing: both must be more than 0");
        var projections = Projection.InLayers(config).ToList();
        if (lora.TargetModules.FirstOrDefault(t => !projections.Exists(p => p.Projection.IsNamed(p.Layer, t))) is { } nothing)
            throw new ArgumentException(
                $"the adapter's target {nothing} is no projection of the model; they are "
                + string.Join(", ", Projection.All(config).Select(p => p.Module)));
        CheckLayers(config, lora);
        foreach (var (i, projection) in projections.Where(p => lora.Targets(p.Layer, p.Projection)))
        {
            var rank = lora.RankOf(i, projection);
            layout.Add(TensorNames.Adapter(i, projection, "A"), ParameterRole.AdapterDown, rank, projection.Inputs);
            layout.Add(TensorNames.Adapter(i, projection, "B"), ParameterRole.AdapterUp, projection.Outputs, rank);
        }
        if (lora.ScalarHead)
            layout.Add(TensorNames.AdapterScore, ParameterRole.ScalarHead, 1, config.HiddenSize);
        return layout;
    }

    /// <summary>The layout of a buffer for the other parameters.</summary>
    internal ParameterLayout Without(Predicate<string> isLeftOut)
    {
        var layout = new ParameterLayout();
        foreach (var p in _parameters.Where(p => !isLeftOut(p.Name)))
            layout.Add(p.Name, p.Role, p.Shape);
        return layout;
    }

    /// <summary>The ranges of the buffer to which weight decay applies. Adjacent ranges are merged.</summary>
    public IReadOnlyList<(long Start, long Length)> DecayRanges()
    {
        var ranges = new List<(long Start, long Length)>();
        foreach (var p in _parameters.Where(p => p.Decays))
            if (ranges.Count > 0 && ranges[^1].Start + ranges[^1].Length == p.Offset)
                ranges[^1] = (ranges[^1].Start, ranges[^1].Length + p.Size);
            else
                ranges.Add((p.Offset, p.Size));
        return ranges;
    }

    private static void CheckLayers(DecoderConfig config, LoraConfig lora)
    {
        if (lora.Layers is not { } layers)
            return;
        var count = config.NumHiddenLayers;
        if (layers.Where(layer => layer < 0 || layer >= count).ToList() is [var missing, ..])
            throw new ArgumentException($"the model has no layer {missing}: name layers from 0 to {count - 1}");
        if (lora.LayersBelow(config) == count)
            throw new ArgumentException("the adapter's layers have none of its targets: name other layers or targets");
    }

    private void Add(string name, ParameterRole role, params long[] shape)
    {
        var parameter = new Parameter(name, role, shape, Size);
        _parameters.Add(parameter);
        _byName.Add(name, parameter);
        Size += parameter.Size;
    }
}
