using System.Collections.ObjectModel;
using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Decoders;

/// <summary>The shape of a decoder, in the words of a Hugging Face <c>config.json</c>.</summary>
public sealed record DecoderConfig
{
    /// <summary>The family that it is of, which decides what its layers have besides.</summary>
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

    /// <summary>The rotary base of the layers with a window; null where they rotate like the others.</summary>
    public double? LocalRopeTheta { get; init; }

    /// <summary>Per layer whether it rotates queries and keys; null where all do.</summary>
    public IReadOnlyList<bool>? RotatedLayers { get; init; }

    /// <summary>Null for a model without mixtures of experts.</summary>
    public ExpertsConfig? Experts { get; init; }

    /// <summary>Its numbers by their <see cref="FactorKeys"/>. One that is not there changes nothing.</summary>
    public IReadOnlyDictionary<string, double> Factors { get; init; } = ReadOnlyDictionary<string, double>.Empty;

    /// <summary>Whether projections have the biases that their family leaves to <c>attention_bias</c>.</summary>
    public bool AttentionBias { get; init; }

    public bool TieWordEmbeddings { get; init; }

    /// <summary>How many tokens one attends to, itself and those before it; null where to all.</summary>
    public int? SlidingWindow { get; init; }

    /// <summary>Per layer whether the window holds for it; null where it holds for all.</summary>
    public IReadOnlyList<bool>? SlidingLayers { get; init; }

    /// <summary>Whether a linear head [1, hidden] reads one number off every hidden state: a reward, or a value.</summary>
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
        Heads with { Window = SlidingLayers?[layer] == false ? null : SlidingWindow, ScoreCap = Cap(FactorKeys.ScoreCap) };

    /// <summary>The elements at the beginning of a head that are rotated.</summary>
    internal int RotaryDim => (int)(HeadDim * Factor(FactorKeys.RotaryShare));

    internal float EmbeddingScale => (float)((Architecture.ScalesEmbeddings ? Math.Sqrt(HiddenSize) : 1) * Factor(FactorKeys.Embedding));

    internal float ResidualScale => (float)Factor(FactorKeys.Residual);

    /// <summary>The factor on queries that turns the kernels' scale of scores, 1/√(head dim), into this model's.</summary>
    internal float QueryScale => (float)(Factors.TryGetValue(FactorKeys.Attention, out var scale) ? scale * Math.Sqrt(HeadDim)
        : Math.Sqrt(HeadDim / Factors.GetValueOrDefault(FactorKeys.QueryScalar, HeadDim)));

    internal float LogitScale => (float)(1 / Factor(FactorKeys.LogitDivisor));

    internal float? LogitCap => Cap(FactorKeys.LogitCap);

    private double Factor(string key) => Factors.GetValueOrDefault(key, 1);

    private float? Cap(string key) => Factors.TryGetValue(key, out var cap) ? (float)cap : null;
}

/// <summary>How rotary frequencies are stretched for contexts longer than the model was trained on.</summary>
/// <param name="Type"><c>linear</c>, <c>llama3</c>, <c>yarn</c> or <c>longrope</c>.</param>
public sealed record RopeScaling(string Type, double Factor, double LowFreqFactor = 1, double HighFreqFactor = 4,
    int OriginalMaxPositionEmbeddings = 8192)
{
    /// <summary>LongRoPE's divisor of each frequency, for sequences within the original positions.</summary>
    public IReadOnlyList<double>? ShortFactors { get; init; }

    /// <summary>The same for longer sequences.</summary>
    public IReadOnlyList<double>? LongFactors { get; init; }

    /// <summary>YaRN leaves a frequency alone that turns more often than this within the original positions.</summary>
    public double BetaFast { get; init; } = 32;

    /// <summary>It divides one that turns less often than this by the whole factor.</summary>
    public double BetaSlow { get; init; } = 1;

    /// <summary>The factor on what is rotated.</summary>
    public double Magnitude { get; init; } = 1;
}
