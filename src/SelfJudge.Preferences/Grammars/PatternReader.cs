using System.Globalization;
using System.Text.RegularExpressions;
using Piece = System.Func<int, int>;

namespace SelfJudge.Preferences.Grammars;

/// <summary>
/// Reads a regular expression of ECMAScript. A piece takes the term that follows it, since a lookahead constrains that one too.
/// </summary>
/// <param name="character">Gives the term of an expression for one character.</param>
/// <param name="isAtStart">Whether the match begins where the text does.</param>
internal sealed partial class PatternReader(string pattern, RegularTerms terms, Func<string, int> character, bool isAtStart)
{
    private const int Deepest = 50;

    private int _at, _assertions;
    private bool _hasRead; // whether a character may stand before this place

    /// <summary>The texts that begin with a match.</summary>
    /// <exception cref="NotSupportedException">It is malformed, or has a backreference, a lookbehind or a word boundary.</exception>
    public int Read() => Alternatives(0) is var all && _at == pattern.Length ? all(RegularTerms.Anything) : throw Unsupported();

    private static NotSupportedException Unsupported() => new("the pattern is not regular");

    [GeneratedRegex(@"\G(\[(\\.|[^\]\\])+\]|\\[pP]\{\w+\}|\\u[0-9a-fA-F]{4}|\\x[0-9a-fA-F]{2}|\\[dDwWsStnrfv\W]|[^\\\[*+?])")]
    private static partial Regex OneCharacter();

    [GeneratedRegex(@"\G\((\?(:|=|!|P?<\w+>))?")]
    private static partial Regex GroupOpening();

    [GeneratedRegex(@"\G([*+?]|\{(?<least>[0-9]{1,9})(?<comma>,(?<most>[0-9]{1,9})?)?\})\??")]
    private static partial Regex Quantifier();

    private Piece Alternatives(int depth)
    {
        var ways = new List<Stack<Piece>>();
        bool before = _hasRead, after = _hasRead;
        do
        {
            _hasRead = before;
            ways.Add([]);
            while (_at < pattern.Length && pattern[_at] is not ('|' or ')'))
                ways[^1].Push(Repeated(depth));
            after |= _hasRead;
        }
        while (Takes('|'));
        _hasRead = after;
        return next => ways.Select(way => way.Aggregate(next, (rest, piece) => piece(rest))).Aggregate(terms.Or);
    }

    private Piece Repeated(int depth)
    {
        var before = _assertions;
        var atom = Atom(depth);
        if (Take(Quantifier()) is not { } found)
            return atom;
        var (least, most) = found.Value[0] switch
        {
            '*' => (0, null),
            '+' => (1, null),
            '?' => (0, 1),
            _ => (Number("least")!.Value, Number(found.Groups["comma"].Success ? "most" : "least")),
        };
        if (most == 1 && least == 0)
            return next => terms.Or(atom(next), next);
        return _assertions > before || least > most ? throw Unsupported()
            : next => terms.Concat(terms.Repeat(atom(RegularTerms.Empty), least, most), next);

        int? Number(string name) => found.Groups[name] is { Success: true } g ? int.Parse(g.Value, CultureInfo.InvariantCulture) : null;
    }

    private Piece Atom(int depth)
    {
        if (Takes('^'))
            return _hasRead ? throw Unsupported() : Assertion(isAtStart ? RegularTerms.Anything : RegularTerms.Nothing);
        if (Takes('$'))
            return Assertion(RegularTerms.Empty);
        if (Take(GroupOpening())?.Value is not { } opening)
        {
            var one = character(Take(OneCharacter())?.Value ?? throw Unsupported());
            _hasRead = true;
            return next => terms.Concat(one, next);
        }

        var before = _hasRead;
        var inner = depth < Deepest && Alternatives(depth + 1) is var group && Takes(')') ? group : throw Unsupported();
        if (opening is not ("(?=" or "(?!"))
            return inner;
        _hasRead = before;
        return Assertion(opening == "(?=" ? inner(RegularTerms.Anything) : terms.Not(inner(RegularTerms.Anything)));
    }

    private Piece Assertion(int rest)
    {
        _assertions++;
        return next => terms.And(rest, next);
    }

    private bool Takes(char expected) => _at < pattern.Length && pattern[_at] == expected && ++_at > 0;

    private Match? Take(Regex token)
    {
        var match = token.Match(pattern, _at);
        _at += match.Length;
        return match.Success ? match : null;
    }
}
