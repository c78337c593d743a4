using System.Collections.ObjectModel;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// A family of decoders as Hugging Face names it: what of a layer differs between families, which keys of a configuration
/// say so, and what is meant where a key is left out. Whatever it does not say is as in Llama (Touvron et al. 2023).
/// </summary>
public sealed partial record Architecture
{
    /// <summary><c>model_type</c> of a configuration.</summary>
    public required string ModelType { get; init; }

    /// <summary>What its classes are called by, before <c>ForCausalLM</c> and <c>ForSequenceClassification</c>.</summary>
    public required string ClassName { get; init; }

    /// <summary>Families that compute the same. A checkpoint of one of them may name the other's class.</summary>
    public IReadOnlyList<string> KindredClasses { get; init; } = [];

    /// <summary>Whether queries, keys and values have biases.</summary>
    public Presence QkvBias { get; init; }

    /// <summary>Whether the output projection of attention has a bias.</summary>
    public Presence OutputBias { get; init; }

    /// <summary>Whether queries and keys are normed, head by head, before they are rotated.</summary>
    public bool NormsQueriesAndKeys { get; init; }

    /// <summary>Which keys decide about a sliding window.</summary>
    public WindowKeys Window { get; init; }

    /// <summary><c>max_position_embeddings</c> where it is left out.</summary>
    public required int DefaultPositions { get; init; }

    /// <summary><c>sliding_window</c> where it is left out.</summary>
    public int? DefaultWindow { get; init; }

    /// <summary><c>num_key_value_heads</c> where it is left out; null for as many as there are heads.</summary>
    public int? DefaultKeyValueHeads { get; init; }

    /// <summary><c>head_dim</c> where it is left out; null for the hidden size divided by the heads.</summary>
    public int? DefaultHeadDim { get; init; }

    /// <summary><c>rms_norm_eps</c> where it is left out.</summary>
    public float DefaultEps { get; init; } = 1e-6f;

    /// <summary><c>rope_theta</c> where it is left out.</summary>
    public double DefaultRopeTheta { get; init; } = 10_000;

    /// <summary><c>tie_word_embeddings</c> where it is left out.</summary>
    public bool IsTiedByDefault { get; init; }

    /// <summary>With <see cref="WindowKeys.Patterned"/>, every so many layers one sees all tokens.</summary>
    public int DefaultWindowPattern { get; init; } = 1;

    /// <summary>The rotary base of layers with a window, where it is left out; null if they rotate like the others.</summary>
    public double? DefaultLocalRopeTheta { get; init; }

    /// <summary>Every so many layers one does not rotate, where that is left out; null if all rotate.</summary>
    public int? DefaultNoRopeInterval { get; init; }

    /// <summary>Whether its configurations may ask for LongRoPE (Ding et al. 2024).</summary>
    public bool HasLongRope { get; init; }

    public LayerNorms Norms { get; init; } = LayerNorms.Before;

    /// <summary>Whether the norms of queries and keys span all heads, and not each head by itself.</summary>
    public bool NormsAllHeadsTogether { get; init; }

    /// <summary>Whether a norm multiplies by one plus its stored weight.</summary>
    public bool NormsAddOne { get; init; }

    /// <summary>Whether embeddings are multiplied by the root of the hidden size.</summary>
    public bool ScalesEmbeddings { get; init; }

    public Activation Activation { get; init; }

    /// <summary>What its checkpoints call the parts that all families have.</summary>
    public ModuleNames Names { get; init; } = ModuleNames.Usual;

    public AttentionKind Attention { get; init; }

    /// <summary>What stands in the place of attention in some of its layers.</summary>
    public RecurrenceKind Recurrence { get; init; }

    /// <summary>Whether each layer multiplies its output by a stored number.</summary>
    public bool ScalesLayers { get; init; }

    /// <summary>Whether checkpoints have <c>qkv_proj</c> in place of its parts.</summary>
    public bool FusesProjections { get; init; }

    /// <summary>Null for a family without mixtures of experts.</summary>
    public ExpertStyle? Experts { get; init; }

    /// <summary>The <see cref="FactorKeys"/> that it reads, each with its value where it is left out.</summary>
    public IReadOnlyDictionary<string, double?> Factors { get; init; } = ReadOnlyDictionary<string, double?>.Empty;

    /// <summary>Keys that switch on something of this family's own that is not computed here.</summary>
    public IReadOnlyList<string> Unsupported { get; init; } = [];
}

/// <summary>Whether the models of a family have some parameters.</summary>
public enum Presence
{
    Never,

    /// <summary>Where <c>attention_bias</c> is true.</summary>
    ByKey,

    Always,
}

/// <summary>How the configurations of a family speak of a sliding window.</summary>
public enum WindowKeys
{
    /// <summary>There is none, whatever the keys say.</summary>
    None,

    /// <summary><c>sliding_window</c>, in all layers or those that <c>layer_types</c> names.</summary>
    Always,

    /// <summary>
    /// <c>sliding_window</c> where <c>use_sliding_window</c> is true, in the layers that <c>layer_types</c> names, else in those from
    /// <c>max_window_layers</c> on.
    /// </summary>
    Switched,

    /// <summary><c>sliding_window</c>, in the layers that <c>layer_types</c> names, else in all but every so many.</summary>
    Patterned,
}
