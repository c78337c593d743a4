using System.Text;
using System.Text.Json;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Preferences.Grammars;

/// <summary>The texts that a schema allows, with the quotes and escapes of a notation.</summary>
internal sealed class TextGrammar(GrammarBuilder nodes)
{
    // An automaton counts characters by having each of its states once for each length.
    private const int LongestMatch = 256;

    // In place of a quote: a text without escapes. If it is constrained it has no '<', and so cannot hold its closing mark.
    private const char Raw = '<';

    private const string Hex = "0123456789abcdefABCDEF";

    private readonly Dictionary<(object? What, char Quote), GrammarNode> _rules = [];
    private readonly Dictionary<string, PatternAutomaton?> _automata = [];

    public static string Json<T>(T value) => JsonSerializer.Serialize(value, JsonStyle.Unescaped);

    public GrammarNode Constant(string text, Notation notation, GrammarNode next) => Quoted(notation, next, (quote, end) =>
        nodes.Literal(quote == Raw ? text : quote == '"' ? Json(text)[1..^1] : Json(text)[1..^1].Replace("'", @"\'"), end));

    public GrammarNode Of(Schema schema, Notation notation, GrammarNode next) =>
        notation.RawText is var (opening, closing) && !schema.Constrains("string")
            ? nodes.Literal(opening, nodes.Call(Rule(closing, Raw, end => nodes.Through(closing, end)), next))
            : Quoted(notation, next, (quote, end) => Content(schema, quote, end));

    /// <summary>A text without anything around it.</summary>
    public GrammarNode Bare(Schema schema, GrammarNode next) => Content(schema, Raw, next);

    private GrammarNode Quoted(Notation notation, GrammarNode next, Func<char, GrammarNode, GrammarNode> content) =>
        notation.RawText is var (opening, closing) ? nodes.Literal(opening, content(Raw, nodes.Literal(closing, next)))
            : nodes.Either(notation.Quotes.Select(quote => nodes.Literal($"{quote}", content(quote, nodes.Literal($"{quote}", next)))));

    private GrammarNode Content(Schema schema, char quote, GrammarNode next)
    {
        var (least, most) = schema.Counts("minLength", "maxLength");
        string? pattern = schema["pattern"]?.GetString(), name = schema["format"]?.GetString(), format = TextFormats.PatternOf(name);
        if (pattern is null && TextFormats.Unenforced.Contains(name))
            schema.Unenforced("format");
        var length = $@"^[\s\S]{{{least},{(most is { } limit ? Math.Min(limit, least + LongestMatch) : "")}}}$";
        // zod's patterns can contradict its formats, and it validates by the pattern.
        var automaton = pattern is null ? null : Matching(quote, pattern, length, format) ?? Matching(quote, pattern, length);
        if (pattern is not null && automaton is null)
            schema.Unenforced("pattern");
        if (format is not null && (automaton ??= Matching(quote, format, length)) is null)
            schema.Unenforced("format");
        return automaton is not null ? nodes.Call(Rule(automaton, quote, end => States(automaton, quote, end)), next)
            : nodes.Repeated(after => nodes.Call(Rule(null, quote, end => AnyCharacter(quote, end)), after), least, most, next);
    }

    private PatternAutomaton? Matching(char quote, params string?[] patterns)
    {
        var excluded = quote == Raw ? $"{Raw}" : "";
        var key = excluded + Json(patterns);
        try
        {
            if (_automata.TryAdd(key, null) && new PatternAutomaton(patterns.OfType<string>(), excluded, nodes) is { Steps.Count: > 0 } a)
                _automata[key] = a;
            return _automata[key];
        }
        catch (NotSupportedException)
        {
            return null;
        }
    }

    private GrammarNode States(PatternAutomaton automaton, char quote, GrammarNode end)
    {
        var states = new Dictionary<int, GrammarNode>();
        foreach (var (state, steps) in automaton.Steps)
            states[state] = nodes.Later(() => nodes.Either([.. automaton.MayEnd(state) ? new[] { end } : [], .. steps.Select(step =>
                nodes.Call(Rule(step.Characters, quote, after => Character(step.Characters, quote, after)), states[step.State]))]));
        return states[automaton.Start];
    }

    // One code point: well-formed UTF-8, or an escape that is not half of a surrogate pair.
    private GrammarNode AnyCharacter(char quote, GrammarNode end)
    {
        var plain = Character(['\t'..'\v', ' '..0xD800, 0xE000..0x110000], quote, end);
        var hex = nodes.OneOf(Hex, nodes.OneOf(Hex, end));
        var unit = nodes.Either(nodes.OneOf("0123456789abcefABCEF", nodes.OneOf(Hex, hex)), nodes.OneOf("dD", nodes.Range('0', '7', hex)));
        return quote == Raw ? plain
            : nodes.Either(plain, nodes.Literal("\\", nodes.Either(nodes.OneOf("\"/bfr", end), nodes.Literal("u", unit))));
    }

    private GrammarNode Character(Range[] ranges, char quote, GrammarNode end)
    {
        bool Has(int code) => ranges.Any(range => code >= range.Start.Value && code < range.End.Value);
        var escaped = quote == Raw ? "" : $"\t\n\\{quote}";
        return nodes.Either([
            nodes.Byte(b => b < 0x80 && b != quote && !escaped.Contains((char)b) && Has(b), end),
            .. escaped.Where(c => Has(c)).Select(c => nodes.Literal(c switch { '\t' => @"\t", '\n' => @"\n", _ => $@"\{c}" }, end)),
            .. from range in ranges
               from alike in new[] { 0x80..0x800, 0x800..0x10000, 0x10000..0x110000 }
               let first = Math.Max(range.Start.Value, alike.Start.Value)
               let last = Math.Min(range.End.Value, alike.End.Value) - 1
               where first <= last
               select Utf8(Encoding.UTF8.GetBytes(char.ConvertFromUtf32(first)), Encoding.UTF8.GetBytes(char.ConvertFromUtf32(last)), end),
        ]);
    }

    // From one sequence of UTF-8 to another of the same length.
    private GrammarNode Utf8(byte[] low, byte[] high, GrammarNode end)
    {
        if (low.Length == 1 || low[0] == high[0])
            return nodes.Range(low[0], high[0], low.Length == 1 ? end : Utf8(low[1..], high[1..], end));
        byte[] least = [.. low[1..].Select(_ => (byte)0x80)], most = [.. least.Select(_ => (byte)0xBF)];
        return nodes.Either(Utf8(low, [low[0], .. most], end), Utf8([high[0], .. least], high, end),
            nodes.Range(low[0] + 1, high[0] - 1, least.Aggregate(end, (after, _) => nodes.Range(0x80, 0xBF, after))));
    }

    private GrammarNode Rule(object? what, char quote, Func<GrammarNode, GrammarNode> body) =>
        _rules.TryGetValue((what, quote), out var rule) ? rule : _rules[(what, quote)] = GrammarBuilder.Rule(body);
}
