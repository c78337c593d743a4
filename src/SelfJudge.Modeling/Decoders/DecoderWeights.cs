using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Randomness;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>The weights of a decoder, or a gradient of the same shape.</summary>
public sealed class DecoderWeights : IDisposable
{
    private readonly Dictionary<string, (WeightMatrix Matrix, Tensor? Bias)> _linears;
    private readonly Dictionary<string, Tensor> _others;
    private readonly Dictionary<string, PackedWeights> _packed;

    public DecoderWeights(DecoderConfig config, Device device, ScalarType type = ScalarType.Float32)
        : this(config, device, type, [])
    {
    }

    /// <param name="quantized">The matrices that are not in the buffer, by name.</param>
    /// <param name="packed">Those that are held in 16 bits instead. The matrices of one product have the same.</param>
    internal DecoderWeights(DecoderConfig config, Device device, ScalarType type, Dictionary<string, QuantizedMatrix> quantized,
        bool isZeroed = true, Dictionary<string, PackedWeights>? packed = null)
    {
        _packed = packed ?? [];
        var layout = ParameterLayout.Of(config).Without(name => quantized.ContainsKey(name) || _packed.ContainsKey(name));
        var buffer = new FlatBuffer(layout, device, type, isZeroed);
        WeightMatrix Matrix(string[] names, int rows) =>
            quantized.ContainsKey(names[0]) ? new(new QuantizedWeights([.. names.Select(name => quantized[name])]))
                : _packed.TryGetValue(names[0], out var halves) ? new(halves) : new(buffer.View(names[0], rows));
        Config = config;
        Buffer = buffer;
        QuantizedBytes = quantized.Values.Sum(matrix => matrix.Bytes);
        Type = type;
        EmbeddingMatrix = Matrix([TensorNames.Embedding], config.VocabSize);
        Layers = Layer.All(config);
        _linears = Layers.SelectMany(layer => layer.Linears).ToDictionary(linear => linear.Name, linear => (
            Matrix(linear.MatrixNames, linear.Outputs),
            linear.HasBias ? buffer.View(TensorNames.Bias(linear.Layer, linear.Parts[0]), linear.Outputs) : null));
        _others = buffer.Layout.Parameters.Where(p => p.Role is ParameterRole.Norm or ParameterRole.Bias or ParameterRole.Filter)
            .Select(p => p.Name).Union(LayerEmbeddings.Parameters(config).Select(p => p.Name)).Except(_packed.Keys)
            .ToDictionary(name => name, buffer.View);
        Score = config.ScalarHead ? buffer.View(TensorNames.Score) : null;
        Head = config.TieWordEmbeddings ? EmbeddingMatrix : Matrix([TensorNames.Head], config.VocabSize);
    }

    public DecoderConfig Config { get; }

    /// <summary>All weights but the quantized and the packed matrices.</summary>
    public FlatBuffer Buffer { get; }

    /// <summary>Whether some matrices are held quantized: then only an adapter can be trained.</summary>
    public bool IsQuantized => QuantizedBytes > 0;

    /// <summary>Whether the weights have fewer bits than float32. Such weights can be used, but not trained.</summary>
    public bool IsNarrow => Type != ScalarType.Float32;

    /// <summary>[vocab, hidden]</summary>
    public Tensor Embedding => EmbeddingMatrix.Weight;

    /// <summary>The norm after the last layer: [hidden].</summary>
    public Tensor Norm => _others[TensorNames.FinalNorm(Config)];

    /// <summary>The scalar head [1, hidden], where the model has one.</summary>
    public Tensor? Score { get; }

    /// <summary>[vocab, hidden]; the embedding itself where the two are tied.</summary>
    public WeightMatrix Head { get; }

    internal ScalarType Type { get; }
    internal WeightMatrix EmbeddingMatrix { get; }
    internal long QuantizedBytes { get; }

    internal bool IsPacked => _packed.Count > 0;
    internal IReadOnlyList<Layer> Layers { get; }

    /// <summary>The fused matrices of all layers.</summary>
    internal IEnumerable<WeightMatrix> Matrices => _linears.Values.Select(linear => linear.Matrix);

    internal (WeightMatrix Matrix, Tensor? Bias) this[Linear linear] => _linears[linear.Name];

    /// <summary>Gives frozen matrices their copies in eight bits. Weights in float32 may be trained, and get none.</summary>
    internal void CopyToEightBits()
    {
        foreach (var matrix in Matrices.Append(Head).Where(m => IsNarrow && m is { Quantized: null, EightBits: null }))
            if (EightBitProduct.Quantize(MatrixView.Of(matrix.Weight)) is { } copy)
                matrix.EightBits = new QuantizedWeights([copy]);
    }

    /// <summary>A parameter that is no matrix of a layer's products, by its name.</summary>
    internal Tensor this[string name] => _others[name];

    /// <summary>A further table of embeddings.</summary>
    internal WeightMatrix Table(string name) => _packed.TryGetValue(name, out var packed) ? new(packed) : new(this[name]);

    /// <summary>What a norm multiplies activations of a type by. 1 + w stays float32: rounding it would lose most of w.</summary>
    internal Tensor NormFactors(string name, ScalarType activations) =>
        Config.Architecture.NormsAddOne ? Ops.Affine(Ops.To(this[name], ScalarType.Float32), 1, 1) : Ops.To(this[name], activations);

    /// <summary>A model of random weights: matrices normal with <see cref="DecoderConfig.InitializerRange"/>, those that write to the
    /// residual stream divided by sqrt(2·layers), norms 1, biases 0. The same seed gives the same weights everywhere.</summary>
    public static DecoderWeights Random(DecoderConfig config, ulong seed) => Random(config, seed, Ops.Cpu, ScalarType.Float32);

    /// <summary>Random weights on the given device, rounded to the given type.</summary>
    public static DecoderWeights Random(DecoderConfig config, ulong seed, Device device, ScalarType type)
    {
        var weights = new DecoderWeights(config, device, type);
        foreach (var p in weights.Buffer.Layout.Parameters)
        {
            using var scope = Ops.Scope();
            if (device.type == TorchSharp.DeviceType.CPU || p.Role is ParameterRole.Norm or ParameterRole.Bias)
                weights.Buffer.Fill(p, 0, p.Size, Draw);
            else
                DeviceRandom.FillNormal(weights.Buffer.Flat.narrow(0, p.Offset, p.Size), Seeds.Derive(seed, p.Name), Deviation(p.Role));
        }
        return weights;

        void Draw(Parameter p, long first, Span<float> values)
        {
            if (p.Role is ParameterRole.Norm or ParameterRole.Bias)
                values.Fill(p.Role == ParameterRole.Norm && !config.Architecture.NormsAddOne ? 1f : 0f);
            else
                CounterRandom.FillNormal(values, Seeds.Derive(seed, p.Name), Deviation(p.Role));
        }

        float Deviation(ParameterRole role) =>
            role == ParameterRole.ResidualMatrix ? config.InitializerRange / MathF.Sqrt(2f * config.NumHiddenLayers)
                : config.InitializerRange;
    }

    /// <summary>A zero buffer of the same shape, for gradients.</summary>
    public DecoderWeights NewLike() => new(Config, Buffer.Flat.device, Buffer.Flat.dtype);

    /// <summary>A deep copy, converted to another type if one is given.</summary>
    public DecoderWeights Clone(ScalarType? type = null)
    {
        var copy = type is { } other ? new DecoderWeights(Config, Buffer.Flat.device, other) : NewLike();
        CopyTo(copy.Buffer);
        return copy;
    }

    /// <summary>A float32 copy with a scalar head. A newly added head is zero, so every score starts at 0.</summary>
    public DecoderWeights CloneWithScalarHead() => CloneWithScalarHead(ScalarType.Float32);

    internal DecoderWeights CloneWithScalarHead(ScalarType type)
    {
        if (Config.ScalarHead)
            return Clone(type);
        var copy = new DecoderWeights(Config with { ScalarHead = true }, Buffer.Flat.device, type);
        CopyTo(copy.Buffer);
        return copy;
    }

    public void Dispose()
    {
        Buffer.Dispose();
        foreach (var matrix in _packed.Values)
            matrix.Dispose();
    }

    // A checkpoint holds each parameter in one array.
    private void CopyTo(FlatBuffer target)
    {
        if (IsQuantized)
            throw new ArgumentException("quantized weights cannot be trained themselves: train an adapter on them");
        if (target.Layout.Parameters.FirstOrDefault(p => p.Size > Array.MaxLength) is { } large)
            throw new ArgumentException($"{large.Name} has {large.Size} elements, more than a checkpoint can hold: train an adapter");
        foreach (var own in Buffer.Layout.Parameters)
        {
            using var scope = Ops.Scope();
            Ops.CopyInto(target.Flat.narrow(0, target.Layout[own.Name].Offset, own.Size), Buffer.Flat.narrow(0, own.Offset, own.Size));
        }

        foreach (var product in _packed.GroupBy(named => named.Value, named => target.Layout[named.Key]))
        {
            using var scope = Ops.Scope();
            var rows = product.Key.Embed([.. Enumerable.Range(0, product.Key.Outputs)]).view(-1);
            Ops.CopyInto(target.Flat.narrow(0, product.Min(p => p.Offset), rows.NumberOfElements), rows);
        }
    }
}
