namespace SelfJudge.Preferences.Grammars;

/// <summary>
/// A place in a grammar of bytes. It reads one byte, calls a rule, or offers several ways on. With none of these it ends its rule.
/// </summary>
internal sealed class GrammarNode
{
    /// <summary>The bytes that it reads, if any.</summary>
    public Predicate<byte>? Reads { get; init; }

    /// <summary>The rule that is matched before it goes on, if any.</summary>
    public GrammarNode? Calls { get; init; }

    /// <summary>Where it goes on. A loop or a recursive rule is closed by adding to this later.</summary>
    public List<GrammarNode> Next { get => field ??= Expand is null ? [] : [Expand()]; init; }

    /// <summary>Makes what follows when a text first gets here, where all possibilities would be too many.</summary>
    public Func<GrammarNode>? Expand { get; init; }
}
