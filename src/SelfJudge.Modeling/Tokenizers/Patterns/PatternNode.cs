namespace SelfJudge.Modeling.Tokenizers.Patterns;

/// <summary>A part of a pattern as it is written.</summary>
internal abstract record PatternNode
{
    /// <summary>One character.</summary>
    public sealed record One(CharacterSet Set) : PatternNode;

    /// <summary>One part after another; none is nothing.</summary>
    public sealed record All(IReadOnlyList<PatternNode> Parts) : PatternNode;

    /// <summary>The first alternative with which the whole matches.</summary>
    public sealed record Any(IReadOnlyList<PatternNode> Alternatives) : PatternNode;

    /// <summary>A part several times, as often as possible or as seldom.</summary>
    public sealed record Repeat(PatternNode Part, int Least, int Most, bool IsLazy) : PatternNode;

    /// <summary>A part that is not tried another way once it has matched.</summary>
    public sealed record Atomic(PatternNode Part) : PatternNode;

    /// <summary>Asserts that a part follows, or does not, without consuming it.</summary>
    public sealed record Ahead(PatternNode Part, bool IsNegative) : PatternNode;

    /// <summary>Asserts that a character precedes, or does not.</summary>
    public sealed record Behind(CharacterSet Set, bool IsNegative) : PatternNode;

    /// <summary>Whether this can match without taking a character.</summary>
    public bool MayBeEmpty => this switch
    {
        One => false,
        All all => all.Parts.All(p => p.MayBeEmpty),
        Any any => any.Alternatives.Any(p => p.MayBeEmpty),
        Repeat repeat => repeat.Least == 0 || repeat.Part.MayBeEmpty,
        Atomic atomic => atomic.Part.MayBeEmpty,
        _ => true,
    };
}
