using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace SelfJudge.Preferences.Data;

/// <summary>Counts the pairs that repeat or reverse an earlier one. It keeps only a hash of each.</summary>
internal sealed class PairCensus
{
    private const int Quoted = 50;

    private readonly HashSet<UInt128> _seen = [];
    private string? _firstCopy, _firstContradiction;

    public int Distinct => _seen.Count;

    public int Copies { get; private set; }

    public int Contradictions { get; private set; }

    public string? CopiesWarning => Copies == 0 ? null
        : $"copies of earlier pairs: {Copies:N0}, which leaves {Distinct:N0} distinct; "
            + $"the first is for \"{_firstCopy}\"";

    public string? ContradictionsWarning => Contradictions == 0 ? null
        : $"contradictory pairs, which also occur with chosen and rejected swapped: {Contradictions:N0}; "
            + $"the first is for \"{_firstContradiction}\"";

    public static PairCensus Of(IEnumerable<PreferenceExample> pairs)
    {
        var census = new PairCensus();
        foreach (var pair in pairs)
            census.Add(pair);
        return census;
    }

    /// <summary>The same for copies of a pair.</summary>
    public static UInt128 KeyOf(PreferenceExample pair)
    {
        var turns = pair.Prompt.Select(turn => $"{turn.Role}\0{turn.Content}");
        var text = string.Join('\0', turns.Concat([pair.Principle, pair.Chosen, pair.Rejected]));
        return XxHash128.HashToUInt128(MemoryMarshal.AsBytes(text.AsSpan()));
    }

    public void Add(PreferenceExample pair)
    {
        if (pair.IsAnswer)
            return;
        var isReversed = _seen.Contains(KeyOf(pair with { Chosen = pair.Rejected, Rejected = pair.Chosen }));
        if (!_seen.Add(KeyOf(pair)))
        {
            Copies++;
            _firstCopy ??= Beginning(pair);
        }
        else if (isReversed)
        {
            Contradictions++;
            _firstContradiction ??= Beginning(pair);
        }
    }

    private static string Beginning(PreferenceExample pair)
    {
        var prompt = pair.Prompt[^1].Content.ReplaceLineEndings(" ");
        var shown = string.Concat(prompt.EnumerateRunes().Take(Quoted));
        return shown.Length < prompt.Length ? $"{shown}…" : shown;
    }
}
