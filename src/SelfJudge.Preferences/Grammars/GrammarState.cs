namespace SelfJudge.Preferences.Grammars;

/// <summary>
/// The position of a partial text in a grammar. States and transitions are built lazily, so trying a token costs one lookup per byte. Only
/// one thread at a time may use the states of a grammar.
/// </summary>
public sealed class GrammarState
{
    // An ambiguous schema could make these grow without end. Leaving readings out only narrows the texts that are allowed.
    private const int MostReadings = 1024, MostVisited = 20_000;

    private readonly Known _known;
    private readonly List<Reading> _readings;
    private readonly (bool IsKnown, GrammarState? State)[] _next = new (bool, GrammarState?)[256];

    private GrammarState(Known known, List<Reading> readings, bool isComplete)
    {
        _known = known;
        _readings = readings;
        IsComplete = isComplete;
    }

    /// <summary>Whether the text may end here.</summary>
    public bool IsComplete { get; }

    /// <summary>The state after the given bytes; null if the grammar does not allow them.</summary>
    public GrammarState? After(ReadOnlySpan<byte> bytes)
    {
        var state = this;
        for (var i = 0; state is not null && i < bytes.Length; i++)
            state = state._next[bytes[i]] is (true, var known) ? known : state.Learn(bytes[i]);
        return state;
    }

    internal static GrammarState Start(GrammarNode rule) => Reached(new Known(), [new Reading(rule, null)])!;

    private GrammarState? Learn(byte next) => (_next[next] = (true, Reached(_known,
        [.. _readings.Where(reading => reading.At.Reads!(next)).Select(reading => reading with { At = reading.At.Next[0] })]))).State;

    // Follows calls, returns and choices to the nodes that read a byte.
    private static GrammarState? Reached(Known known, List<Reading> from)
    {
        var left = new Stack<Reading>(from);
        var seen = new HashSet<Reading>();
        var readings = new List<Reading>();
        var isComplete = false;
        while (readings.Count < MostReadings && seen.Count < MostVisited && left.TryPop(out var reading))
        {
            if (!seen.Add(reading))
                continue;
            var (node, caller) = reading;
            if (node.Reads is not null)
                readings.Add(reading);
            else if (node.Calls is { } rule)
                left.Push(new Reading(rule, known.FrameOf(new Reading(node.Next[0], caller))));
            else if (node.Next.Count > 0)
                node.Next.ForEach(next => left.Push(reading with { At = next }));
            else if (caller is not null)
                left.Push(caller.Return);
            else
                isComplete = true;
        }
        return readings.Count > 0 || isComplete ? known.StateOf(readings, isComplete) : null;
    }

    /// <summary>One way to read the text so far: a node, and the calls that wait for its rule to end.</summary>
    private readonly record struct Reading(GrammarNode At, Frame? Caller);

    private sealed class Frame(Reading to)
    {
        public Reading Return => to;
    }

    // Equal stacks and equal states are one object, so that a loop comes back to steps that are known.
    private sealed class Known
    {
        private readonly Dictionary<Reading, Frame> _frames = [];
        private readonly Dictionary<HashSet<Reading>, GrammarState> _states = new(HashSet<Reading>.CreateSetComparer());

        public Frame FrameOf(Reading to) => _frames.TryGetValue(to, out var frame) ? frame : _frames[to] = new Frame(to);

        public GrammarState StateOf(List<Reading> readings, bool isComplete)
        {
            HashSet<Reading> key = isComplete ? [.. readings, default] : [.. readings];
            return _states.TryGetValue(key, out var state) ? state : _states[key] = new GrammarState(this, readings, isComplete);
        }
    }
}
