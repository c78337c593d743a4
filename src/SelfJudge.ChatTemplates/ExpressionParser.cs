using System.Globalization;
using System.Numerics;

namespace SelfJudge.ChatTemplates;

/// <summary>Expressions of Jinja, by its precedence.</summary>
internal class ExpressionParser(IReadOnlyList<Token> tokens)
{
    private static readonly string[] Comparisons = ["==", "!=", "<", "<=", ">", ">="];
    private static readonly string[] Sums = ["+", "-"];
    private static readonly string[] Products = ["*", "/", "//", "%"];
    private static readonly string[] Joins = ["~"];
    private static readonly string[] Powers = ["**"];

    private int _at;

    /// <summary>Every variable so far, as often as it stands in the template.</summary>
    protected List<string> Mentioned { get; } = [];

    protected Token Current => tokens[_at];

    protected Token Next() => tokens[_at].Kind == TokenKind.End ? tokens[_at] : tokens[_at++];

    protected ChatTemplateException Unexpected(string expected) => new(Current.Line, $"expected {expected}, not {Current}");

    protected bool Skip(string symbol) => Current.Is(symbol) && Next() != default;

    protected bool SkipName(string name) => Current.IsName(name) && Next() != default;

    protected void Expect(string symbol)
    {
        if (!Skip(symbol))
            throw Unexpected($"'{symbol}'");
    }

    protected void Expect(TokenKind kind)
    {
        if (Current.Kind != kind)
            throw Unexpected(new Token(kind, "", 0).ToString());
        Next();
    }

    protected string ExpectName() => Current.Kind == TokenKind.Name ? Next().Value : throw Unexpected("a name");

    // Names of filters and tests may have dots. None does here, but to use one is an error only where it is reached.
    private string ExpectPath()
    {
        var path = ExpectName();
        while (Skip("."))
            path += "." + ExpectName();
        return path;
    }

    /// <summary>One expression, or several with commas between them, which make a tuple.</summary>
    /// <param name="condition">Whether <c>a if b else c</c> may stand there.</param>
    protected Expression ParseTuple(bool condition = true, bool isInParentheses = false)
    {
        var line = Current.Line;
        var items = new List<Expression>();
        var isTuple = false;
        while (!IsTupleEnd())
        {
            items.Add(condition ? ParseExpression() : ParseOr());
            if (!Skip(","))
                break;
            isTuple = true;
        }
        return isTuple || items.Count == 0 && isInParentheses ? new ListLiteral(line, items, IsTuple: true)
            : items.Count == 0 ? throw Unexpected("an expression") : items[0];
    }

    private bool IsTupleEnd() => Current.Kind is TokenKind.VariableEnd or TokenKind.BlockEnd || Current.Is(")");

    protected Expression ParseExpression()
    {
        using var level = Nesting.Enter();
        var value = ParseOr();
        while (Current.IsName("if"))
        {
            var line = Next().Line;
            var condition = ParseOr();
            value = new Conditional(line, condition, value, SkipName("else") ? ParseExpression() : null);
        }
        return value;
    }

    private Expression ParseOr()
    {
        var left = ParseAnd();
        while (Current.IsName("or"))
            left = new Binary(Next().Line, "or", left, ParseAnd());
        return left;
    }

    private Expression ParseAnd()
    {
        var left = ParseNot();
        while (Current.IsName("and"))
            left = new Binary(Next().Line, "and", left, ParseNot());
        return left;
    }

    private Expression ParseNot()
    {
        using var level = Nesting.Enter();
        return Current.IsName("not") ? new Unary(Next().Line, "not", ParseNot()) : ParseComparison();
    }

    private Expression ParseComparison()
    {
        var first = ParseSum();
        var rest = new List<(string, Expression)>();
        while (true)
        {
            if (Current.Kind == TokenKind.Symbol && Comparisons.Contains(Current.Value))
                rest.Add((Next().Value, ParseSum()));
            else if (SkipName("in"))
                rest.Add(("in", ParseSum()));
            else if (Current.IsName("not") && tokens[_at + 1].IsName("in"))
            {
                _at += 2;
                rest.Add(("not in", ParseSum()));
            }
            else
                return rest.Count == 0 ? first : new ComparisonChain(first.Line, first, rest);
        }
    }

    private Expression ParseSum() => ParseBinary(Sums, ParseJoin);

    private Expression ParseJoin() => ParseBinary(Joins, ParseProduct);

    private Expression ParseProduct() => ParseBinary(Products, ParsePower);

    private Expression ParsePower() => ParseBinary(Powers, () => ParseUnary());

    private Expression ParseBinary(string[] operators, Func<Expression> operand)
    {
        var left = operand();
        while (Current.Kind == TokenKind.Symbol && operators.Contains(Current.Value))
        {
            var symbol = Next();
            left = new Binary(symbol.Line, symbol.Value, left, operand());
        }
        return left;
    }

    private Expression ParseUnary(bool withFilters = true)
    {
        using var level = Nesting.Enter();
        var value = ParsePostfix(Current.Is("-") || Current.Is("+")
            ? new Unary(Current.Line, Next().Value, ParseUnary(withFilters: false)) : ParsePrimary());
        while (withFilters)
        {
            if (Current.Is("|"))
                value = ParseFilters(value);
            else if (SkipName("is"))
                value = ParseTest(value);
            else if (Current.Is("("))
                value = new Call(Current.Line, value, ParseArguments());
            else
                break;
        }
        return value;
    }

    private Expression ParsePostfix(Expression value)
    {
        while (true)
        {
            var line = Current.Line;
            if (Skip("."))
                value = Current.Kind == TokenKind.Integer ? new Item(line, value, ParsePrimary())
                    : new Attribute(line, value, ExpectName());
            else if (Skip("["))
                value = ParseIndex(line, value);
            else if (Current.Is("("))
                value = new Call(line, value, ParseArguments());
            else
                return value;
        }
    }

    private Expression ParseIndex(int line, Expression target)
    {
        Expression? Bound() => Current.Is(":") || Current.Is("]") ? null : ParseExpression();
        var start = Bound();
        if (Skip("]"))
            return new Item(line, target, start ?? throw Unexpected("an index"));
        Expect(":");
        var stop = Bound();
        var step = Skip(":") ? Bound() : null;
        Expect("]");
        return new Slice(line, target, start, stop, step);
    }

    /// <summary>Filters behind a value, or behind the word of a block, which has none yet.</summary>
    protected Filter ParseFilters(Expression? value)
    {
        Filter? filter = null;
        while (filter is null && value is null && !Current.Is("|") || Skip("|"))
        {
            var line = Current.Line;
            var name = ExpectPath();
            value = filter = new Filter(line, value, name, Current.Is("(") ? ParseArguments() : CallArguments.None);
        }
        return filter!;
    }

    private Expression ParseTest(Expression value)
    {
        var line = Current.Line;
        var isNegated = SkipName("not");
        var name = ExpectPath();
        var arguments = Current.Is("(") ? ParseArguments()
            : BeginsOperand() ? new CallArguments([ParsePostfix(ParsePrimary())], []) : CallArguments.None;
        var test = new Test(line, value, name, arguments);
        return isNegated ? new Unary(line, "not", test) : test;
    }

    private bool BeginsOperand() => Current.Kind switch
    {
        TokenKind.Name => Current.Value is "is" ? throw new ChatTemplateException(Current.Line, "a test behind a test needs parentheses")
            : Current.Value is not ("else" or "or" or "and"),
        TokenKind.Text or TokenKind.Integer or TokenKind.Float => true,
        _ => Current.Is("[") || Current.Is("{"),
    };

    private CallArguments ParseArguments()
    {
        Expect("(");
        var (positional, named) = (new List<Expression>(), new List<(string, Expression)>());
        Expression? spread = null, spreadNamed = null;
        while (!Skip(")"))
        {
            if (positional.Count + named.Count > 0 || spread is not null || spreadNamed is not null)
            {
                Expect(",");
                if (Skip(")"))
                    break;
            }
            if (spread is null && spreadNamed is null && Skip("*"))
                spread = ParseExpression();
            else if (spreadNamed is null && Skip("**"))
                spreadNamed = ParseExpression();
            else if (Current.Kind == TokenKind.Name && tokens[_at + 1].Is("=") && spreadNamed is null)
            {
                var name = Next().Value;
                Next();
                named.Add((name, ParseExpression()));
            }
            else if (named.Count == 0 && spread is null && spreadNamed is null)
                positional.Add(ParseExpression());
            else
                throw Unexpected("a named argument");
        }
        return new CallArguments(positional, named, spread, spreadNamed);
    }

    private Expression ParsePrimary()
    {
        var token = Current;
        switch (token.Kind)
        {
            case TokenKind.Name:
                Next();
                Mentioned.Add(token.Value);
                return token.Value switch
                {
                    "true" or "True" => new Constant(token.Line, true),
                    "false" or "False" => new Constant(token.Line, false),
                    "none" or "None" => new Constant(token.Line, null),
                    _ => new Name(token.Line, token.Value),
                };
            case TokenKind.Text:
                var text = "";
                while (Current.Kind == TokenKind.Text)
                    text += Next().Value;
                return new Constant(token.Line, (MarkedText)text);
            case TokenKind.Integer:
                return new Constant(token.Line, Integer(Next()));
            case TokenKind.Float:
                return new Constant(token.Line, double.Parse(Next().Value, CultureInfo.InvariantCulture));
        }
        if (Skip("("))
        {
            var inner = ParseTuple(isInParentheses: true);
            Expect(")");
            return inner;
        }
        if (Skip("["))
            return new ListLiteral(token.Line, ParseItems("]", ParseExpression), IsTuple: false);
        return Skip("{") ? new MapLiteral(token.Line, ParseItems("}", ParsePair)) : throw Unexpected("an expression");
    }

    private (Expression, Expression) ParsePair()
    {
        var key = ParseExpression();
        Expect(":");
        return (key, ParseExpression());
    }

    private List<T> ParseItems<T>(string end, Func<T> item)
    {
        var items = new List<T>();
        while (!Skip(end))
        {
            if (items.Count > 0)
            {
                Expect(",");
                if (Skip(end))
                    break;
            }
            items.Add(item());
        }
        return items;
    }

    private static long Integer(Token token)
    {
        var digits = token.Value;
        var isPrefixed = digits.Length > 1 && char.IsLetter(digits[1]);
        var value = !isPrefixed ? BigInteger.Parse(digits, CultureInfo.InvariantCulture)
            : digits[2..].Aggregate(BigInteger.Zero, (sum, digit) =>
                sum * (digits[1] is 'x' or 'X' ? 16 : digits[1] is 'o' or 'O' ? 8 : 2) + Convert.ToInt32(digit.ToString(), 16));
        return value <= long.MaxValue ? (long)value : throw new ChatTemplateException(token.Line, $"{digits} is too large a number");
    }
}
