namespace SelfJudge.Preferences.Grammars;

/// <summary>
/// Regular expressions with intersection and complement, and their derivatives (Brzozowski 1964). A term is a number, and equal terms
/// have the same, so the derivatives of a term are the finitely many states of its automaton.
/// </summary>
/// <param name="spend">Is told of each step, and throws when there are too many.</param>
internal sealed class RegularTerms(Action spend)
{
    public const int Nothing = 0, Empty = 1, Anything = 2;

    private readonly List<(Term Term, bool MayEnd)> _terms =
        [(new(Kind.Nothing), false), (new(Kind.Nothing), true), (new(Kind.Not, Nothing), true)];

    private readonly Dictionary<Term, int> _numbers = new() { [new(Kind.Not, Nothing)] = Anything };
    private readonly Dictionary<(int Term, bool[] Character), int> _derivatives = [];

    private enum Kind { Nothing, Character, Concat, Repeat, Or, And, Not }

    /// <summary>Whether a term matches the empty text.</summary>
    public bool MayEnd(int term) => _terms[term].MayEnd;

    /// <summary>One character of a numbered set.</summary>
    public int Character(int set) => Add(new(Kind.Character, set), mayEnd: false);

    public int Concat(int a, int b) => a == Nothing || b == Nothing ? Nothing : a == Empty ? b : b == Empty ? a
        : Add(new(Kind.Concat, a, b), MayEnd(a) && MayEnd(b));

    public int Repeat(int a, int least, int? most) => most == 0 ? Empty : Add(new(Kind.Repeat, a, least, most), least == 0 || MayEnd(a));

    public int Not(int a) => _terms[a].Term is (Kind.Not, var inner, _, _) ? inner : Add(new(Kind.Not, a), !MayEnd(a));

    public int Or(int a, int b) => Join(Kind.Or, a, b, neutral: Nothing, absorbing: Anything);

    public int And(int a, int b) => Join(Kind.And, a, b, neutral: Anything, absorbing: Nothing);

    /// <summary>What may follow a character.</summary>
    /// <param name="character">For each set, whether it has the character.</param>
    public int After(int term, bool[] character)
    {
        if (_derivatives.TryGetValue((term, character), out var known))
            return known;
        spend();
        var (kind, a, b, most) = _terms[term].Term;
        return _derivatives[(term, character)] = kind switch
        {
            Kind.Character when character[a] => Empty,
            Kind.Concat => Or(Concat(After(a, character), b), MayEnd(a) ? After(b, character) : Nothing),
            Kind.Repeat => Concat(After(a, character), Repeat(a, Math.Max(0, b - 1), most - 1)),
            Kind.Or => Or(After(a, character), After(b, character)),
            Kind.And => And(After(a, character), After(b, character)),
            Kind.Not => Not(After(a, character)),
            _ => Nothing,
        };
    }

    // The operands form a sorted list without repetitions, so that their order and grouping make no new term.
    private int Join(Kind kind, int a, int b, int neutral, int absorbing)
    {
        if (a == absorbing || b == absorbing)
            return absorbing;
        if (a == neutral || b == neutral || a == b)
            return a == neutral ? b : a;
        spend();
        var (left, right) = (Split(a), Split(b));
        var first = Math.Min(left.First, right.First);
        var rest = Join(kind, left.First == first ? left.Others : a, right.First == first ? right.Others : b, neutral, absorbing);
        return Add(new(kind, first, rest), kind == Kind.Or ? MayEnd(a) || MayEnd(b) : MayEnd(a) && MayEnd(b));

        (int First, int Others) Split(int list) => _terms[list].Term is var term && term.Kind == kind ? (term.A, term.B) : (list, neutral);
    }

    private int Add(Term term, bool mayEnd)
    {
        if (_numbers.TryAdd(term, _terms.Count))
            _terms.Add((term, mayEnd));
        return _numbers[term];
    }

    private readonly record struct Term(Kind Kind, int A = 0, int B = 0, int? Most = null);
}
