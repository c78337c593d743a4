using System.Text;
using static SelfJudge.Modeling.Tokenizers.Patterns.PatternNode;

namespace SelfJudge.Modeling.Tokenizers.Patterns;

/// <summary>
/// A regular expression as Hugging Face's tokenizers understand it, that is Oniguruma, which takes every character for one, also those that
/// UTF-16 writes as two. The first alternative that matches counts. A match takes back what it tried in memory of its own, never on
/// the stack, and gives up after many tries, so that no pattern and no text can end or hold up the process.
/// </summary>
internal sealed class Pattern
{
    private const int MostSteps = 20_000_000, MostStepsForCharacter = 500;

    private readonly string _text;
    private readonly string? _literal;
    private readonly Instruction[] _program;

    /// <exception cref="InvalidDataException">The pattern is wrong, or has something that is not supported.</exception>
    public Pattern(string text)
    {
        _text = text;
        try
        {
            _program = PatternCompiler.Compile(PatternParser.Parse(text));
        }
        catch (FormatException e)
        {
            throw new InvalidDataException($"the pattern {text} is not supported: {e.Message}", e);
        }
    }

    private Pattern(PatternNode node, string? literal = null)
    {
        _text = literal ?? "";
        _literal = literal;
        _program = PatternCompiler.Compile(node);
    }

    /// <summary>The pattern of one character.</summary>
    public static Pattern OfOne(CharacterSet set) => new(new One(set));

    /// <summary>The pattern of runs of characters, each run of one set.</summary>
    public static Pattern OfRuns(params IEnumerable<CharacterSet> sets) =>
        new(new Any([.. sets.Select(s => new Repeat(new One(s), 1, int.MaxValue, IsLazy: false))]));

    /// <summary>The pattern of a text as it stands.</summary>
    public static Pattern OfText(string text) => new(new All([]), text);

    /// <summary>A text in which something else stands for each match.</summary>
    public string Replace(string text, string content)
    {
        if (_literal is not null)
            return text.Replace(_literal, content, StringComparison.Ordinal);
        var (result, from) = (new StringBuilder(), 0);
        foreach (var (start, end) in Matches(text))
        {
            result.Append(text, from, start - from).Append(content);
            from = end;
        }
        return from == 0 ? text : result.Append(text, from, text.Length - from).ToString();
    }

    /// <summary>All of a text in order: matches, and what stands between them.</summary>
    public IEnumerable<(int Start, int End, bool IsMatch)> Parts(string text)
    {
        var from = 0;
        foreach (var (start, end) in Matches(text))
        {
            if (start > from)
                yield return (from, start, false);
            yield return (start, end, true);
            from = end;
        }
        if (from < text.Length)
            yield return (from, text.Length, false);
    }

    /// <summary>Where the pattern matches, from left to right; matches of no characters are left out.</summary>
    /// <exception cref="InvalidDataException">There are too many ways to match this text.</exception>
    public IEnumerable<(int Start, int End)> Matches(string text)
    {
        if (_literal is not null)
        {
            var begin = 0;
            for (int at; (at = text.IndexOf(_literal, begin, StringComparison.Ordinal)) >= 0; begin = at + _literal.Length)
                yield return (at, at + _literal.Length);
            yield break;
        }
        var ways = new Stack<Way>();
        var steps = MostSteps + MostStepsForCharacter * (long)text.Length;
        for (var start = 0; start < text.Length;)
        {
            var end = Run(text, start, 0, ways, ref steps);
            if (end > start)
                yield return (start, end);
            else
            {
                _ = CharacterAt(text, start, out var length);
                end = start + length;
            }
            start = end;
        }
    }

    // Where a match that begins with an instruction ends; -1 if there is none.
    private int Run(string text, int at, int instruction, Stack<Way> ways, ref long steps)
    {
        var others = ways.Count;
        while (true)
        {
            if (--steps < 0)
                throw new InvalidDataException($"the pattern {_text} has too many ways to match a text");
            var next = _program[instruction];
            var (goesOn, length) = (true, 0);
            switch (next.Operation)
            {
                case Operation.One:
                    if (goesOn = at < text.Length && next.Set!.Contains(CharacterAt(text, at, out length)))
                        at += length;
                    break;
                case Operation.Loop:
                    var (begin, left) = (at, next.Other);
                    while (left-- > 0 && at < text.Length && next.Set!.Contains(CharacterAt(text, at, out length)))
                        at += length;
                    steps -= at - begin;
                    if (at > begin)
                        ways.Push(new Way(instruction + 1, begin, at));
                    break;
                case Operation.Split:
                    ways.Push(new Way(next.Other, at, at));
                    break;
                case Operation.Jump:
                    instruction = next.Other - 1;
                    break;
                case Operation.Atomic:
                    var end = Run(text, at, instruction + 1, ways, ref steps);
                    goesOn = end >= 0;
                    at = end;
                    instruction = next.Other - 1;
                    break;
                case Operation.Ahead or Operation.NotAhead:
                    goesOn = Run(text, at, instruction + 1, ways, ref steps) >= 0 == (next.Operation == Operation.Ahead);
                    instruction = next.Other - 1;
                    break;
                case Operation.Behind or Operation.NotBehind:
                    var stands = at > 0 && next.Set!.Contains(CharacterAt(text, at - LengthBefore(text, at), out _));
                    goesOn = stands == (next.Operation == Operation.Behind);
                    break;
                default:
                    while (ways.Count > others)
                        ways.Pop();
                    return at;
            }
            instruction++;
            if (goesOn)
                continue;
            if (ways.Count == others)
                return -1;
            var way = ways.Pop();
            (instruction, at) = (way.Instruction, way.At);
            // A loop gives back one character after another.
            if (way.At > way.Least && (at -= LengthBefore(text, at)) > way.Least)
                ways.Push(way with { At = at });
        }
    }

    private static int CharacterAt(string text, int at, out int length)
    {
        var isPair = char.IsHighSurrogate(text[at]) && at + 1 < text.Length && char.IsLowSurrogate(text[at + 1]);
        length = isPair ? 2 : 1;
        return isPair ? char.ConvertToUtf32(text[at], text[at + 1]) : text[at];
    }

    private static int LengthBefore(string text, int at) =>
        at > 1 && char.IsLowSurrogate(text[at - 1]) && char.IsHighSurrogate(text[at - 2]) ? 2 : 1;

    // Where to go on if this way ends, and from which characters: At, then all before it down to Least.
    private readonly record struct Way(int Instruction, int Least, int At);
}
