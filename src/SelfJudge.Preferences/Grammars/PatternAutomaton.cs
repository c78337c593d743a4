using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Grammars;

/// <summary>The texts that match several patterns at once, as an automaton in which every state leads to an end.</summary>
internal sealed class PatternAutomaton
{
    private const int MostSteps = 250_000, StepsOfSet = 400, LongestPattern = 4000;

    // Engines disagree on unusual white space and on characters beyond 16 bits, and .NET's \w has İ. A text with a pattern has none.
    private const string Unusual =
        @"\u0130\x00-\x08\x0b-\x1f\x85\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff\ud800-\udfff";

    private static readonly string AllCharacters = new([.. Enumerable.Range(0, char.MaxValue + 1).Select(code => (char)code)]);

    // Each set as the characters at which it begins and ends, in turns. The first is the alphabet.
    private readonly OrderedDictionary<string, int[]> _sets = [];
    private readonly RegularTerms _terms;
    private readonly GrammarBuilder _nodes;
    private int _steps;

    /// <param name="excluded">Characters that no text has.</param>
    /// <exception cref="NotSupportedException">A pattern cannot be read, or the automaton is too large.</exception>
    public PatternAutomaton(IEnumerable<string> patterns, string excluded, GrammarBuilder nodes)
    {
        _nodes = nodes;
        _terms = new RegularTerms(() => Spend(1));
        var some = _terms.Repeat(Character($"[^{excluded}{Unusual}]"), 1, null);
        Start = patterns.Select(pattern => _terms.Or(Read(pattern, true), _terms.Concat(some, Read(pattern, false)))).Aggregate(_terms.And);
        Explore();
    }

    public int Start { get; }

    /// <summary>For each state, where ranges of characters lead. It is empty if no text matches.</summary>
    public Dictionary<int, List<(Range[] Characters, int State)>> Steps { get; } = [];

    public bool MayEnd(int state) => _terms.MayEnd(state);

    private int Read(string pattern, bool isAtStart) => pattern.Length > LongestPattern
        ? throw new NotSupportedException("the pattern is too long") : new PatternReader(pattern, _terms, Character, isAtStart).Read();

    private int Character(string expression)
    {
        if (!_sets.ContainsKey(expression))
        {
            Spend(StepsOfSet);
            try
            {
                _sets[expression] = [.. new Regex($"(?:{expression})+", RegexOptions.ECMAScript).Matches(AllCharacters)
                    .SelectMany(run => new[] { run.Index, run.Index + run.Length })];
            }
            catch (RegexParseException e)
            {
                throw new NotSupportedException(e.Message);
            }
        }

        return _terms.Character(_sets.IndexOf(expression));
    }

    // Characters that are in the same sets act alike, and are tried once.
    private List<(bool[] Sets, Range[] Characters)> Classes()
    {
        var borders = _sets.Values.SelectMany(set => set).Distinct().Order().ToList();
        return [.. from range in borders.Zip(borders.Skip(1), (first, end) => first..end)
            let sets = _sets.Values.Select(set => Array.BinarySearch(set, range.Start.Value)).Select(at => (at < 0 ? ~at : at + 1) % 2)
            group range by string.Concat(sets) into alike
            where alike.Key[0] == '1'
            select (alike.Key.Select(has => has == '1').ToArray(), alike.ToArray())];
    }

    private void Explore()
    {
        var classes = Classes();
        var all = new Dictionary<int, List<(Range[] Characters, int State)>>();
        for (var left = new Stack<int>([Start]); left.TryPop(out var state);)
            if (!all.ContainsKey(state))
                (all[state] = classes.ConvertAll(c => (c.Characters, _terms.After(state, c.Sets)))).ForEach(step => left.Push(step.State));
        var sources = all.SelectMany(from => from.Value, (from, step) => (from.Key, step.State)).ToLookup(e => e.State, e => e.Key);
        for (var left = new Stack<int>(all.Keys.Where(MayEnd)); left.TryPop(out var state);)
            if (Steps.TryAdd(state, all[state]))
                foreach (var source in sources[state])
                    left.Push(source);
        foreach (var steps in Steps.Values)
            steps.RemoveAll(step => !Steps.ContainsKey(step.State));
    }

    private void Spend(int steps)
    {
        _nodes.Spend(steps);
        if ((_steps += steps) > MostSteps || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new NotSupportedException("the pattern has too many states");
    }
}
