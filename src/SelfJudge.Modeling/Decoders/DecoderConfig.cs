using System.Collections.ObjectModel;
using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Decoders;

/// <summary>The shape of a decoder, in the terms of a Hugging Face <c>config.json</c>.</summary>
public sealed record DecoderConfig
{
    /// <summary>The model's family, which determines the remaining structure of its layers.</summary>
    public Architecture Architecture { get; init; } = Architecture.Llama;

    public required int VocabSize { get; init; }
    public required int HiddenSize { get; init; }
    public required int IntermediateSize { get; init; }
    public required int NumHiddenLayers { get; init; }
    public required int NumAttentionHeads { get; init; }
    public required int NumKeyValueHeads { get; init; }
    public required int HeadDim { get; init; }
    public required int MaxPositionEmbeddings { get; init; }
    public float RmsNormEps { get; init; } = 1e-5f;
    public double RopeTheta { get; init; } = 10_000;
    public RopeScaling? RopeScaling { get; init; }

    /// <summary>The rotary base of sliding-window layers; null if they use the same base as the others.</summary>
    public double? LocalRopeTheta { get; init; }

    /// <summary>For each layer, whether it applies rotary embeddings; null if all do.</summary>
    public IReadOnlyList<bool>? RotatedLayers { get; init; }

    /// <summary>Null for a model without mixtures of experts.</summary>
    public ExpertsConfig? Experts { get; init; }

    /// <summary>Null for a model that has attention in every layer.</summary>
    public RecurrentConfig? Recurrent { get; init; }

    /// <summary>Null if all layers have the same head size and their own keys and values.</summary>
    public KeySharing? Sharing { get; init; }

    /// <summary>The size of a token's per-layer embedding; 0 if the model has none.</summary>
    public int LayerEmbeddingSize { get; init; }

    /// <summary>Whether this is the text part of a multimodal checkpoint.</summary>
    public bool IsTextPart { get; init; }

    /// <summary>Scale factors and caps, indexed by <see cref="FactorKeys"/>. A missing entry has no effect.</summary>
    public IReadOnlyDictionary<string, double> Factors { get; init; } = ReadOnlyDictionary<string, double>.Empty;

    /// <summary>Whether projections have the biases that <c>attention_bias</c> controls in this family.</summary>
    public bool AttentionBias { get; init; }

    public bool TieWordEmbeddings { get; init; }

    /// <summary>The number of tokens that a token attends to, including itself; null for no limit.</summary>
    public int? SlidingWindow { get; init; }

    /// <summary>For each layer, whether it uses the sliding window; null if all do.</summary>
    public IReadOnlyList<bool>? SlidingLayers { get; init; }

    /// <summary>Whether a linear head [1, hidden] maps every hidden state to one number: a reward or a value.</summary>
    public bool ScalarHead { get; init; }

    public int? BosTokenId { get; init; }

    /// <summary>Every id that ends a response; some checkpoints name several.</summary>
    public IReadOnlyList<int> EosTokenIds { get; init; } = [];

    /// <summary>Standard deviation of the normal distribution that random initialisation draws matrices from.</summary>
    public float InitializerRange { get; init; } = 0.02f;

    /// <summary>Whether a bias is added to the products of a fused matrix.</summary>
    public bool HasBias(FusedProjection fused) => BiasOf(fused) switch
    {
        Presence.Always => true,
        Presence.ByKey => AttentionBias,
        _ => false,
    };

    private Presence BiasOf(FusedProjection fused) => fused switch
    {
        FusedProjection.Qkv => Architecture.QkvBias,
        FusedProjection.Output => Architecture.OutputBias,
        _ => Presence.Never,
    };

    public HeadLayout Heads => new(NumAttentionHeads, NumKeyValueHeads, HeadDim);

    /// <summary>The heads of one layer, with its window.</summary>
    public HeadLayout HeadsOf(int layer) =>
        (SlidingLayers?[layer] == false ? GlobalHeads : Heads with { Window = SlidingWindow }) with { ScoreCap = Cap(FactorKeys.ScoreCap) };

    /// <summary>The heads of the layers without a window.</summary>
    internal HeadLayout GlobalHeads => Sharing is { } own ? new(NumAttentionHeads, own.GlobalKeyValueHeads, own.GlobalHeadDim) : Heads;

    /// <summary>The layers that have keys and values.</summary>
    internal IEnumerable<int> AttentionLayers => Enumerable.Range(0, NumHiddenLayers).Where(layer => Recurrent?.Layers[layer] != true);

    /// <summary>The layer whose keys and values a layer attends to: itself, or the last of its kind that has any.</summary>
    internal int KeySourceOf(int layer) => NumHiddenLayers - (Sharing?.Layers ?? 0) is var owners && layer < owners ? layer
        : Enumerable.Range(0, owners).Last(source => SlidingLayers?[source] == SlidingLayers?[layer]);

    /// <summary>The elements at the beginning of a head that are rotated.</summary>
    internal int RotaryDim => (int)(HeadDim * Factor(FactorKeys.RotaryShare));

    internal float EmbeddingScale => (float)((Architecture.ScalesEmbeddings ? Math.Sqrt(HiddenSize) : 1) * Factor(FactorKeys.Embedding));

    internal float ResidualScale => (float)Factor(FactorKeys.Residual);

    /// <summary>The factor on queries that turns the kernels' scale of scores, 1/√(head dim), into this model's.</summary>
    internal float QueryScaleOf(int layer) => (float)(Sharing is not null ? Math.Sqrt(HeadsOf(layer).HeadDim)
        : Factors.TryGetValue(FactorKeys.Attention, out var scale) ? scale * Math.Sqrt(HeadDim)
        : Math.Sqrt(HeadDim / Factors.GetValueOrDefault(FactorKeys.QueryScalar, HeadDim)));

    internal float LogitScale => (float)(1 / Factor(FactorKeys.LogitDivisor));

    internal float? LogitCap => Cap(FactorKeys.LogitCap);

    private double Factor(string key) => Factors.GetValueOrDefault(key, 1);

    private float? Cap(string key) => Factors.TryGetValue(key, out var cap) ? (float)cap : null;
}

/// <summary>How rotary frequencies are stretched for contexts longer than the model was trained on.</summary>
/// <param name="Type"><c>linear</c>, <c>llama3</c>, <c>yarn</c>, <c>longrope</c> or <c>proportional</c>.</param>
public sealed record RopeScaling(string Type, double Factor, double LowFreqFactor = 1, double HighFreqFactor = 4,
    int OriginalMaxPositionEmbeddings = 8192)
{
    /// <summary>LongRoPE's divisor of each frequency, for sequences within the original context length.</summary>
    public IReadOnlyList<double>? ShortFactors { get; init; }

    /// <summary>LongRoPE's divisor of each frequency, for longer sequences.</summary>
    public IReadOnlyList<double>? LongFactors { get; init; }

    /// <summary>YaRN does not scale frequencies that make more rotations than this within the original context length.</summary>
    public double BetaFast { get; init; } = 32;

    /// <summary>YaRN divides frequencies that make fewer rotations than this by the full factor.</summary>
    public double BetaSlow { get; init; } = 1;

    /// <summary>The type <c>proportional</c> keeps this share of the frequencies, the highest ones. The others become 0.</summary>
    public double Share { get; init; } = 1;

    /// <summary>The factor applied to the rotated parts of queries and keys.</summary>
    public double Magnitude { get; init; } = 1;
}
