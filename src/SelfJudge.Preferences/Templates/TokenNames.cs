using System.Buffers;

namespace SelfJudge.Preferences.Templates;

/// <summary>The special tokens of a tokenizer, as they are spelled.</summary>
public sealed class TokenNames
{
    private readonly string[] _longestFirst;
    private readonly SearchValues<string> _any;

    /// <param name="names">All special tokens.</param>
    /// <param name="end">The end-of-text token; empty if there is none.</param>
    public TokenNames(IEnumerable<string> names, string end)
    {
        _longestFirst = [.. names.Where(n => n.Length > 0).OrderByDescending(n => n.Length)];
        _any = SearchValues.Create(_longestFirst, StringComparison.Ordinal);
        End = end;
    }

    /// <summary>An empty set of special tokens.</summary>
    public static TokenNames None { get; } = new([], "");

    public string End { get; }

    /// <summary>The first special token in a text from an index on, preferring the longest match; null if there is none.</summary>
    public (int At, string Name)? FindIn(string text, int from = 0)
    {
        var offset = text.AsSpan(from).IndexOfAny(_any);
        if (offset < 0)
            return null;
        var at = from + offset;
        return (at, _longestFirst.First(n => text.AsSpan(at).StartsWith(n, StringComparison.Ordinal)));
    }
}
