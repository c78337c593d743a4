namespace SelfJudge.ChatTemplates;

/// <summary>What may stand behind <c>is</c>.</summary>
internal static class ValueTests
{
    private static readonly Dictionary<string, Func<object?, Arguments, Operators, bool>> Known = new()
    {
        ["defined"] = (v, _, _) => v is not Undefined,
        ["undefined"] = (v, _, _) => v is Undefined,
        ["none"] = (v, _, _) => v is null,
        ["boolean"] = (v, _, _) => v is bool,
        ["true"] = (v, _, _) => v is true,
        ["false"] = (v, _, _) => v is false,
        ["integer"] = (v, _, _) => v is long,
        ["float"] = (v, _, _) => v is double,
        ["number"] = (v, _, _) => v is long or double or bool,
        ["string"] = (v, _, _) => v is MarkedText,
        ["mapping"] = (v, _, _) => v is Mapping,
        ["iterable"] = (v, _, _) => v is Undefined or Sequence or Mapping or MarkedText or Stream,
        ["sequence"] = (v, _, _) => v is Undefined or Sequence { Kind: not SequenceKind.View } or Mapping or MarkedText,
        ["callable"] = (v, _, _) => v is Undefined or Function,
        ["odd"] = (v, _, o) => o.AreEqual(o.Binary("%", v, 2L), 1L),
        ["even"] = (v, _, o) => o.AreEqual(o.Binary("%", v, 2L), 0L),
        ["divisibleby"] = (v, a, o) => o.AreEqual(o.Binary("%", v, a.Take("num")), 0L),
        ["lower"] = (v, _, o) => IsCase("islower", v, o),
        ["upper"] = (v, _, o) => IsCase("isupper", v, o),
        ["in"] = (v, a, o) => o.Contains(a.Take("seq"), v),
        ["sameas"] = (v, a, _) => a.Take("other") is var other && (ReferenceEquals(v, other) || v is bool or long && v.Equals(other)),
        ["filter"] = (v, _, _) => v is MarkedText name && Filters.Find(name.Value) is not null,
        ["test"] = (v, _, _) => v is MarkedText name && Find(name.Value) is not null,
        ["=="] = ComparisonChain("=="),
        ["eq"] = ComparisonChain("=="),
        ["equalto"] = ComparisonChain("=="),
        ["!="] = ComparisonChain("!="),
        ["ne"] = ComparisonChain("!="),
        [">"] = ComparisonChain(">"),
        ["gt"] = ComparisonChain(">"),
        ["greaterthan"] = ComparisonChain(">"),
        [">="] = ComparisonChain(">="),
        ["ge"] = ComparisonChain(">="),
        ["<"] = ComparisonChain("<"),
        ["lt"] = ComparisonChain("<"),
        ["lessthan"] = ComparisonChain("<"),
        ["<="] = ComparisonChain("<="),
        ["le"] = ComparisonChain("<="),
    };

    public static Func<object?, Arguments, Operators, bool>? Find(string name) => Known.GetValueOrDefault(name);

    private static Func<object?, Arguments, Operators, bool> ComparisonChain(string symbol) =>
        (v, a, o) => o.Compare(symbol, v, a.Take("other"));

    private static bool IsCase(string method, object? value, Operators operators) =>
        TextMethods.Find(method)!(Filters.Text(value, operators), Arguments.None(method), operators) is true;
}
