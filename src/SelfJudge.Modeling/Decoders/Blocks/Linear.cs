namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// One matrix product of a layer. Projections that share an input follow each other in the buffer, so that one view is their fused
/// matrix and one product serves them; so do their biases.
/// </summary>
internal sealed class Linear
{
    /// <param name="block">The path of its block within a layer, such as <c>self_attn</c>.</param>
    /// <param name="parts">The projections, each by its name in a checkpoint.</param>
    public Linear(int layer, string block, int inputs, params (string Module, int Outputs)[] parts)
    {
        Parts = [.. parts.Select((part, i) => new Projection(part.Module, block, parts[..i].Sum(p => p.Outputs), part.Outputs, inputs))];
        Layer = layer;
        Inputs = inputs;
        Outputs = parts.Sum(part => part.Outputs);
        Name = Parts[0].NameIn(layer);
    }

    /// <summary>The name of its first projection, which is unique in a model.</summary>
    public string Name { get; }

    public int Layer { get; }
    public IReadOnlyList<Projection> Parts { get; }
    public int Inputs { get; }
    public int Outputs { get; }
    public ParameterRole Role { get; init; } = ParameterRole.Matrix;
    public bool HasBias { get; init; }

    /// <summary>Whether an adapter may stand beside it.</summary>
    public bool IsAdaptable { get; init; } = true;

    public string[] MatrixNames => [.. Parts.Select(part => TensorNames.Matrix(Layer, part))];

    public IEnumerable<DeclaredParameter> Parameters =>
    [
        .. Parts.Select(part => new DeclaredParameter(TensorNames.Matrix(Layer, part), Role, part.Outputs, Inputs)),
        .. Parts.Where(_ => HasBias).Select(part => new DeclaredParameter(TensorNames.Bias(Layer, part), ParameterRole.Bias, part.Outputs)),
    ];
}
