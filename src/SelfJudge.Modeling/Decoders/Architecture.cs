using System.Collections.ObjectModel;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// A Hugging Face decoder family: how its layers differ from other families', which configuration keys control that, and the defaults of
/// those keys. Anything not specified here is as in Llama (Touvron et al. 2023).
/// </summary>
public sealed partial record Architecture
{
    /// <summary><c>model_type</c> of a configuration.</summary>
    public required string ModelType { get; init; }

    /// <summary>The prefix of its class names, before <c>ForCausalLM</c> and <c>ForSequenceClassification</c>.</summary>
    public required string ClassName { get; init; }

    /// <summary>Class name prefixes of equivalent families, which a checkpoint of this family may use instead.</summary>
    public IReadOnlyList<string> KindredClasses { get; init; } = [];

    /// <summary>Whether queries, keys and values have biases.</summary>
    public Presence QkvBias { get; init; }

    /// <summary>Whether the output projection of attention has a bias.</summary>
    public Presence OutputBias { get; init; }

    /// <summary>Whether queries and keys are normed, head by head, before they are rotated.</summary>
    public bool NormsQueriesAndKeys { get; init; }

    /// <summary>The configuration keys that control the sliding window.</summary>
    public WindowKeys Window { get; init; }

    /// <summary>The default of <c>max_position_embeddings</c>.</summary>
    public required int DefaultPositions { get; init; }

    /// <summary>The default of <c>sliding_window</c>.</summary>
    public int? DefaultWindow { get; init; }

    /// <summary>The default of <c>num_key_value_heads</c>; null means the number of query heads.</summary>
    public int? DefaultKeyValueHeads { get; init; }

    /// <summary>The default of <c>head_dim</c>; null means the hidden size divided by the number of heads.</summary>
    public int? DefaultHeadDim { get; init; }

    /// <summary>The default of <c>rms_norm_eps</c>.</summary>
    public float DefaultEps { get; init; } = 1e-6f;

    /// <summary>The default of <c>rope_theta</c>.</summary>
    public double DefaultRopeTheta { get; init; } = 10_000;

    /// <summary>The default of <c>tie_word_embeddings</c>.</summary>
    public bool IsTiedByDefault { get; init; }

    /// <summary>With <see cref="WindowKeys.Patterned"/>, the default interval between layers that attend to all tokens.</summary>
    public int DefaultWindowPattern { get; init; } = 1;

    /// <summary>The default rotary base of sliding-window layers; null if they use the same base as the others.</summary>
    public double? DefaultLocalRopeTheta { get; init; }

    /// <summary>The default interval between layers without rotary embeddings; null if all layers have them.</summary>
    public int? DefaultNoRopeInterval { get; init; }

    /// <summary>Whether its configurations may ask for LongRoPE (Ding et al. 2024).</summary>
    public bool HasLongRope { get; init; }

    public LayerNorms Norms { get; init; } = LayerNorms.Before;

    /// <summary>Whether the norms of queries and keys span all heads, and not each head by itself.</summary>
    public bool NormsAllHeadsTogether { get; init; }

    /// <summary>Whether a norm multiplies by one plus its stored weight.</summary>
    public bool NormsAddOne { get; init; }

    /// <summary>Whether embeddings are multiplied by the square root of the hidden size.</summary>
    public bool ScalesEmbeddings { get; init; }

    public Activation Activation { get; init; }

    /// <summary>The names that its checkpoints use for the modules common to all families.</summary>
    public ModuleNames Names { get; init; } = ModuleNames.Usual;

    public AttentionKind Attention { get; init; }

    /// <summary>The kind of block that replaces attention in some of its layers.</summary>
    public RecurrenceKind Recurrence { get; init; }

    /// <summary>Whether each layer multiplies its output by a stored number.</summary>
    public bool ScalesLayers { get; init; }

    /// <summary>Whether checkpoints have <c>qkv_proj</c> in place of its parts.</summary>
    public bool FusesProjections { get; init; }

    /// <summary>Null for a family without mixtures of experts.</summary>
    public ExpertStyle? Experts { get; init; }

    /// <summary>The <see cref="FactorKeys"/> that the family reads, each with its default.</summary>
    public IReadOnlyDictionary<string, double?> Factors { get; init; } = ReadOnlyDictionary<string, double?>.Empty;

    /// <summary>Configuration keys that enable features of this family that are not implemented.</summary>
    public IReadOnlyList<string> Unsupported { get; init; } = [];
}

/// <summary>Whether the models of a family have an optional parameter, such as a bias.</summary>
public enum Presence
{
    Never,

    /// <summary>Only if <c>attention_bias</c> is true.</summary>
    ByKey,

    Always,
}

/// <summary>How a family's configuration specifies a sliding window.</summary>
public enum WindowKeys
{
    /// <summary>No sliding window, regardless of the keys.</summary>
    None,

    /// <summary><c>sliding_window</c>, in all layers or those that <c>layer_types</c> names.</summary>
    Always,

    /// <summary>
    /// <c>sliding_window</c> where <c>use_sliding_window</c> is true, in the layers that <c>layer_types</c> names, else in those from
    /// <c>max_window_layers</c> on.
    /// </summary>
    Switched,

    /// <summary><c>sliding_window</c>, in the layers that <c>layer_types</c> names, else in all but every n-th layer.</summary>
    Patterned,
}
