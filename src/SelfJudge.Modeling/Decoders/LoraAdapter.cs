using System.Text.Json.Serialization;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Randomness;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>The shape of a low-rank adapter (Hu et al. 2021), in PEFT's terms.</summary>
/// <param name="TargetModules">The projections to adapt, by full name (<c>model.layers.0.mlp.up_proj</c>) or by suffix (<c>mlp.up_proj</c>,
/// or any of <see cref="Projection.Modules"/>).</param>
/// <param name="RankStabilized">Scale by alpha/sqrt(rank) (rsLoRA) instead of alpha/rank.</param>
/// <param name="ScalarHead">Whether the adapter includes a full scalar head besides the low-rank matrices.</param>
public sealed record LoraConfig(int Rank, float Alpha, IReadOnlyList<string> TargetModules, bool RankStabilized = false,
    bool ScalarHead = false)
{
    /// <summary>Overrides of <see cref="Rank"/>, by module name pattern. The first match applies.</summary>
    public IReadOnlyDictionary<string, int>? RankPattern { get; init; }

    /// <summary>Overrides of <see cref="Alpha"/>, by module name pattern. The first match applies.</summary>
    public IReadOnlyDictionary<string, float>? AlphaPattern { get; init; }

    /// <summary>PEFT's <c>layers_to_transform</c>: the only adapted layers, counted from 0; null is all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? Layers { get; init; }

    /// <summary>Whether the adapter is for the text part of a multimodal model, and is saved under that model's module names.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfTextPart { get; init; }

    /// <summary>The factor of B·A for modules that match no pattern.</summary>
    public float Scale => ScaleBy(Rank, Alpha);

    /// <summary>Whether a projection of a layer is adapted. One that is named in full always is.</summary>
    public bool Targets(int layer, Projection projection) => Layers?.Contains(layer) == false
        ? TargetModules.Contains(projection.NameIn(layer))
        : TargetModules.Any(t => projection.IsNamed(layer, t));

    public int RankOf(int layer, Projection projection) => ModulePattern.Find(RankPattern, projection.NameIn(layer), Rank);

    public float ScaleOf(int layer, Projection projection) =>
        ScaleBy(RankOf(layer, projection), ModulePattern.Find(AlphaPattern, projection.NameIn(layer), Alpha));

    /// <summary>
    /// Resolves a recipe's targets for a model. Naming all seven standard targets selects every projection. Otherwise each maps to the
    /// family's corresponding projection, fused or not, and a model with experts is adapted in attention only.
    /// </summary>
    public LoraConfig For(DecoderConfig model)
    {
        List<string> known = [.. Projection.All(model).Select(projection => projection.Module)];
        List<string> named = [.. TargetModules.Select(target => NameIn(model.Architecture, target)).Distinct()];
        if (!Projection.Modules.Except(TargetModules).Any())
            named = [.. named.Where(name => known.Contains(name) || !Projection.Modules.Contains(name)).Union(known)];
        // If nothing would be left, the targets stay, and the layout says what is wrong with them.
        else if (model.Experts is not null && named.Except(["gate_proj", "up_proj", "down_proj"]).ToList() is [_, ..] attention)
            named = attention;
        return this with { TargetModules = named.SequenceEqual(TargetModules) ? TargetModules : named, IsOfTextPart = model.IsTextPart };
    }

    /// <summary>How many of a model's layers lie below the first adapted one.</summary>
    internal int LayersBelow(DecoderConfig model) => Projection.InLayers(model)
        .Where(found => Targets(found.Layer, found.Projection))
        .Select(found => found.Layer)
        .FirstOrDefault(model.NumHiddenLayers);

    private static string NameIn(Architecture family, string target) => target switch
    {
        "q_proj" or "k_proj" or "v_proj" when family.FusesProjections => "qkv_proj",
        "o_proj" => family.Names.Output,
        "gate_proj" => family.Names.Mlp.Gate,
        "up_proj" => family.Names.Mlp.Up,
        "down_proj" => family.Names.Mlp.Down,
        _ => target,
    };

    private float ScaleBy(int rank, float alpha) => alpha / (RankStabilized ? MathF.Sqrt(rank) : rank);
}

/// <summary>
/// A low-rank adapter: y = x·Wᵀ + scale·(x·Aᵀ)·Bᵀ for its target projections. It is applied beside the base weights and
/// never merged into them, so that one set of base weights serves policy, reference and judge without drift.
/// </summary>
public sealed class LoraAdapter : IDisposable
{
    private readonly ILookup<string, LoraPart> _parts;

    public LoraAdapter(DecoderConfig model, LoraConfig config, Device device)
        : this(model, config, new FlatBuffer(ParameterLayout.Of(model, config), device))
    {
    }

    private LoraAdapter(DecoderConfig model, LoraConfig config, FlatBuffer buffer)
    {
        Model = model;
        Config = config;
        Buffer = buffer;
        Score = config.ScalarHead ? buffer.View(TensorNames.AdapterScore) : null;
        _parts = (from linear in Layer.All(model).SelectMany(layer => layer.Linears)
                  from projection in linear.Parts
                  where linear.IsAdaptable && config.Targets(linear.Layer, projection)
                  select (linear.Name, Part: new LoraPart(projection, buffer, linear.Layer, config.ScaleOf(linear.Layer, projection))))
                 .ToLookup(x => x.Name, x => x.Part);
    }

    public DecoderConfig Model { get; }
    public LoraConfig Config { get; }
    public FlatBuffer Buffer { get; }

    /// <summary>The scalar head [1, hidden], if the adapter has one.</summary>
    public Tensor? Score { get; }

    /// <summary>All adapted projections.</summary>
    public IEnumerable<LoraPart> Parts => _parts.SelectMany(p => p);

    /// <summary>The adapted projections within one fused matrix of a layer.</summary>
    internal IEnumerable<LoraPart> PartsOf(Linear linear) => _parts[linear.Name];

    /// <summary>A new adapter that changes nothing yet: A uniform in ±1/sqrt(inputs) as PEFT draws it, B and a scalar head zero.</summary>
    public static LoraAdapter Random(DecoderConfig model, LoraConfig config, Device device, ulong seed)
    {
        var adapter = new LoraAdapter(model, config.For(model), device);
        using var scope = Ops.Scope();
        foreach (var p in adapter.Buffer.Layout.Parameters.Where(p => p.Role == ParameterRole.AdapterDown))
            Ops.CopyInto(adapter.Buffer.View(p.Name), Ops.FromArray(InitialValues(p, seed), device, p.Shape));
        return adapter;
    }

    /// <summary>Random for A, and zero for all else.</summary>
    internal static float[] InitialValues(Parameter part, ulong seed)
    {
        var values = new float[part.Size];
        if (part.Role == ParameterRole.AdapterDown)
            CounterRandom.FillUniform(values, Seeds.Derive(seed, part.Name), 1f / MathF.Sqrt(part.Shape[1]));
        return values;
    }

    /// <summary>A deep copy.</summary>
    public LoraAdapter Clone()
    {
        var copy = NewLike();
        using var scope = Ops.Scope();
        Ops.CopyInto(copy.Buffer.Flat, Buffer.Flat);
        return copy;
    }

    public LoraAdapter NewLike() => new(Model, Config, Buffer.NewLike());

    public void Dispose() => Buffer.Dispose();
}

/// <summary>The two matrices of one adapted projection: A [rank, inputs], B [outputs, rank].</summary>
public sealed class LoraPart
{
    internal LoraPart(Projection projection, FlatBuffer buffer, int layer, float scale)
    {
        (Projection, Scale) = (projection, scale);
        A = new WeightMatrix(buffer.View(TensorNames.Adapter(layer, projection, "A")));
        B = new WeightMatrix(buffer.View(TensorNames.Adapter(layer, projection, "B")));
    }

    public Projection Projection { get; }

    /// <summary>The factor of B·A.</summary>
    public float Scale { get; }
    public WeightMatrix A { get; }
    public WeightMatrix B { get; }
}
