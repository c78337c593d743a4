using System.Text;

namespace SelfJudge.Preferences.Grammars;

/// <summary>Makes the nodes of one grammar, within a limit. Each method takes the node that follows, and returns its own first.</summary>
internal sealed class GrammarBuilder
{
    private const int MostSteps = 1_000_000, MostIndent = 16;

    private long _stepsLeft = MostSteps;

    public bool IsSpent => _stepsLeft < 0;

    // White space is bounded, so that a model cannot go on with it for ever.
    private GrammarNode SpaceRule => field ??= Rule(end =>
        Either(end, Literal(" ", end), Literal("\n", Repeated(next => Literal(" ", next), 0, MostIndent, end))));

    public static GrammarNode Rule(Func<GrammarNode, GrammarNode> body) => body(new GrammarNode());

    /// <summary>Ends the building. Nodes that are made later are bounded by the length of the text.</summary>
    public GrammarState Start(GrammarNode rule)
    {
        _stepsLeft = long.MaxValue;
        return GrammarState.Start(rule);
    }

    public void Spend(int steps)
    {
        if ((_stepsLeft -= steps) < 0)
            throw new ArgumentException($"the schema is too large: its grammar takes more than {MostSteps:N0} steps to build");
    }

    public GrammarNode Call(GrammarNode rule, GrammarNode next) => Counted(new GrammarNode { Calls = rule, Next = [next] });

    public GrammarNode Either(params IEnumerable<GrammarNode> ways) => Counted(new GrammarNode { Next = [.. ways] });

    public GrammarNode Later(Func<GrammarNode> make) => Counted(new GrammarNode { Expand = make });

    public GrammarNode Byte(Predicate<byte> reads, GrammarNode next) => Counted(new GrammarNode { Reads = reads, Next = [next] });

    public GrammarNode OneOf(string characters, GrammarNode next) => Byte(b => characters.Contains((char)b), next);

    public GrammarNode Range(int first, int last, GrammarNode next) => Byte(b => b >= first && b <= last, next);

    public GrammarNode Literal(string text, GrammarNode next) =>
        Encoding.UTF8.GetBytes(text).AsEnumerable().Reverse().Aggregate(next, (after, b) => Range(b, b, after));

    public GrammarNode Space(GrammarNode next) => Call(SpaceRule, next);

    /// <summary>Texts with optional white space after each. Empty ones are left out.</summary>
    public GrammarNode Spaced(IEnumerable<string> texts, GrammarNode next) =>
        texts.Where(text => text != "").Reverse().Aggregate(next, (after, text) => Literal(text, Space(after)));

    /// <param name="most">Null if there is no limit.</param>
    public GrammarNode Repeated(Func<GrammarNode, GrammarNode> piece, int least, int? most, GrammarNode next)
    {
        if (most == 0)
            return next;
        if (least <= 0 && most is null)
        {
            var loop = Either(next);
            loop.Next.Add(piece(loop));
            return loop;
        }

        var more = piece(Later(() => Repeated(piece, least - 1, most - 1, next)));
        return least > 0 ? more : Either(next, more);
    }

    /// <summary>Any bytes up to the end of the first occurrence of an ASCII mark.</summary>
    public GrammarNode Through(string mark, GrammarNode next)
    {
        GrammarNode[] matched = [.. mark.Select(_ => Either()), next];
        for (var i = 0; i < mark.Length; i++)
        {
            matched[i].Next.Add(Byte(b => !mark.Contains((char)b), matched[0]));
            foreach (var read in mark.Distinct().Select(c => mark[..i] + c))
                matched[i].Next.Add(Literal(read[^1..],
                    matched[Enumerable.Range(0, i + 2).Last(n => read.EndsWith(mark[..n], StringComparison.Ordinal))]));
        }

        return matched[0];
    }

    private GrammarNode Counted(GrammarNode node)
    {
        Spend(1);
        return node;
    }
}
