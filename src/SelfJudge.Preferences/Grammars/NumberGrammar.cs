using System.Globalization;

namespace SelfJudge.Preferences.Grammars;

/// <summary>The numbers that a schema allows, with no more digits than a double keeps.</summary>
internal sealed class NumberGrammar(GrammarBuilder nodes, GrammarNode next)
{
    private const int MostDigits = 15, MostMultiples = 1000;

    // Larger whole numbers lose digits in JavaScript.
    private const long Largest = (1L << 53) - 1;

    private static readonly string[] Bounds = ["minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum"];

    private readonly Dictionary<(string, string), GrammarNode> _ranges = [];
    private int _decimals;

    public GrammarNode Of(Schema schema, bool isWhole)
    {
        double?[] bounds = [.. Bounds.Select(k => schema[k]?.GetDouble())];
        var step = schema["multipleOf"]?.GetDecimal();
        if (!isWhole && step is null && bounds.All(bound => bound is null))
            return Any();
        var size = bounds.OfType<double>().Select(Math.Abs).Where(bound => bound < Largest).DefaultIfEmpty().Max();
        _decimals = isWhole ? 0 : Math.Clamp(MostDigits - $"{size:0}".Length, 0, Math.Min(12, step?.Scale ?? int.MaxValue));
        var unit = (decimal)Math.Pow(10, _decimals);
        var least = Math.Max(-Largest * unit, Math.Max(Math.Ceiling(Scaled(bounds[0], -1)), Math.Floor(Scaled(bounds[1], -1)) + 1));
        var most = Math.Min(Largest * unit, Math.Min(Math.Floor(Scaled(bounds[2], 1)), Math.Ceiling(Scaled(bounds[3], 1)) - 1));
        if (least > most)
            throw schema.Empty("minimum");
        if (step * unit is not { } stride || stride == 1)
            return Within(least, most);
        if (stride > 0 && decimal.IsInteger(stride) && (most - least) / stride <= MostMultiples)
            return Enumerable.Range(0, MostMultiples + 1).Select(i => (Math.Ceiling(least / stride) + i) * stride).TakeWhile(n => n <= most)
                .Select(n => Within(n, n)).ToList() is [_, ..] multiples ? nodes.Either(multiples) : throw schema.Empty("multipleOf");
        schema.Unenforced("multipleOf");
        return Within(least, most);

        decimal Scaled(double? bound, int sign) => unit * decimal.Parse(
            Math.Clamp(bound ?? sign * 1e16, -1e16, 1e16).ToString("R", CultureInfo.InvariantCulture), NumberStyles.Float,
            CultureInfo.InvariantCulture);
    }

    private GrammarNode Any()
    {
        var digits = Digits(1, 2, next);
        var exponent = nodes.Either(next, nodes.OneOf("eE", nodes.Either(digits, nodes.OneOf("+-", digits))));
        var fraction = nodes.Either(exponent, nodes.Literal(".", Digits(1, MostDigits, exponent)));
        var whole = nodes.Either(nodes.Literal("0", fraction), nodes.Range('1', '9', Digits(0, MostDigits - 1, fraction)));
        return nodes.Either(whole, nodes.Literal("-", whole));
    }

    // The bounds count units of the last decimal place.
    private GrammarNode Within(decimal least, decimal most)
    {
        List<GrammarNode> signs = most >= 0 ? [Unsigned(Math.Max(0, least), most)] : [];
        if (least < 0)
            signs.Add(nodes.Literal("-", Unsigned(Math.Max(1, -most), -least)));
        return nodes.Either(signs);
    }

    private GrammarNode Unsigned(decimal least, decimal most)
    {
        string low = $"{least:0}".PadLeft(_decimals + 1, '0'), high = $"{most:0}".PadLeft(_decimals + 1, '0');
        return nodes.Either(Enumerable.Range(low.Length, high.Length - low.Length + 1).Select(length =>
            Between(length == low.Length ? low : "1".PadRight(length, '0'), length == high.Length ? high : new string('9', length))));
    }

    // Of two numbers with equally many digits. Zeros at the end of a fraction may be left out.
    private GrammarNode Between(string low, string high)
    {
        if (low == "" || _ranges.ContainsKey((low, high)))
            return _ranges.GetValueOrDefault((low, high), next);
        string zeros = new('0', low.Length - 1), nines = new('9', low.Length - 1);
        var digits = low[0] == high[0] ? nodes.Literal(low[..1], Between(low[1..], high[1..]))
            : nodes.Either(nodes.Literal(low[..1], Between(low[1..], nines)), nodes.Range(low[0] + 1, high[0] - 1, Between(zeros, nines)),
                nodes.Literal(high[..1], Between(zeros, high[1..])));
        digits = nodes.Literal(low.Length == _decimals ? "." : "", digits);
        return _ranges[(low, high)] = low.Length <= _decimals && low == "0" + zeros ? nodes.Either(next, digits) : digits;
    }

    private GrammarNode Digits(int least, int most, GrammarNode end) =>
        nodes.Repeated(after => nodes.Range('0', '9', after), least, most, end);
}
