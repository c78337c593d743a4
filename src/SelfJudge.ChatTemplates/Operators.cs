namespace SelfJudge.ChatTemplates;

/// <summary>Python's operators on the values of a template.</summary>
internal sealed class Operators(WorkLimit limit)
{
    public WorkLimit Limit => limit;

    public static bool IsTrue(object? value) => value switch
    {
        null or Undefined => false,
        bool flag => flag,
        long number => number != 0,
        double number => number != 0,
        MarkedText text => text.Value.Length > 0,
        Sequence list => list.Items.Count > 0,
        Mapping mapping => mapping.Count > 0,
        _ => true,
    };

    public object? Binary(string symbol, object? left, object? right)
    {
        if (symbol == "%" && left is MarkedText format)
            return TextFormat.Percent(format, right is Sequence { Kind: SequenceKind.Tuple } all ? all.Items : [right], right, limit);
        if (Number(left) is { } a && Number(right) is { } b)
            return a is long x && b is long y && Integers(symbol, x, y) is { } whole ? (object)whole
                : Floats(symbol, Convert.ToDouble(a), Convert.ToDouble(b));
        return symbol switch
        {
            "+" when left is MarkedText one && right is MarkedText other =>
                new MarkedTextBuilder(limit).Append(one).Append(other).ToText(),
            "+" when left is Sequence one && right is Sequence other && one.Kind == other.Kind && one.Kind <= SequenceKind.Tuple =>
                new Sequence([.. Paid(one.Items), .. Paid(other.Items)], one.Kind),
            "*" when Number(right) is long times && left is MarkedText or Sequence { Kind: <= SequenceKind.Tuple } => Repeat(left, times),
            "*" when Number(left) is long times && right is MarkedText or Sequence { Kind: <= SequenceKind.Tuple } => Repeat(right, times),
            _ => throw new OperationException($"'{symbol}' cannot join {Describe(left)} and {Describe(right)}"),
        };
    }

    public static object Unary(string symbol, object? value) => Number(value) switch
    {
        double number => symbol == "-" ? -number : number,
        long number => (object)(symbol == "-" ? -number : number),
        _ => throw new OperationException($"'{symbol}' cannot stand before {Describe(value)}"),
    };

    public static bool IsNegative(object? value) => Number(value) is < 0L or < 0.0;

    public bool AreEqual(object? left, object? right)
    {
        using var level = Nesting.Enter();
        limit.Spend(1);
        if (ReferenceEquals(left, right))
            return true;
        if (Number(left) is { } a && Number(right) is { } b)
            return Numbers(a, b) == 0;
        switch (left, right)
        {
            case (MarkedText one, MarkedText other):
                limit.SpendReading(one);
                return one.Value == other.Value;
            case (Sequence one, Sequence other):
                return one.Kind == other.Kind && one.Items.Count == other.Items.Count
                    && one.Items.Zip(other.Items).All(p => AreEqual(p.First, p.Second));
            case (Mapping one, Mapping other):
                return one.Count == other.Count && one.Items.All(i => other.TryGet(i.Key, out var value) && AreEqual(i.Value, value));
            default:
                return left is Undefined && right is Undefined;
        }
    }

    public bool Compare(string symbol, object? left, object? right) => symbol switch
    {
        "==" => AreEqual(left, right),
        "!=" => !AreEqual(left, right),
        "in" => Contains(right, left),
        "not in" => !Contains(right, left),
        _ when left is double.NaN || right is double.NaN => false,
        "<" => Order(left, right) < 0,
        "<=" => Order(left, right) <= 0,
        ">" => Order(left, right) > 0,
        _ => Order(left, right) >= 0,
    };

    /// <summary>Less than zero where the left one comes first.</summary>
    public int Order(object? left, object? right)
    {
        using var level = Nesting.Enter();
        limit.Spend(1);
        if (Number(left) is { } a && Number(right) is { } b)
            return Numbers(a, b);
        switch (left, right)
        {
            case (MarkedText one, MarkedText other):
                limit.SpendReading(one);
                return CodePoints.Compare(one.Value, other.Value);
            case (Sequence one, Sequence other) when one.Kind == other.Kind && one.Kind <= SequenceKind.Tuple:
                foreach (var (x, y) in one.Items.Zip(other.Items))
                    if (!AreEqual(x, y))
                        return Order(x, y);
                return one.Items.Count.CompareTo(other.Items.Count);
            default:
                throw new OperationException($"{Describe(left)} and {Describe(right)} have no order");
        }
    }

    /// <summary>Items in the order of their keys; what is equal stays as it stood.</summary>
    public List<T> Sort<T>(IEnumerable<T> items, Func<T, object?> key, bool descending = false)
    {
        var order = Comparer<object?>.Create(Order);
        try
        {
            return [.. descending ? items.OrderByDescending(key, order) : items.OrderBy(key, order)];
        }
        // What a comparison throws comes wrapped.
        catch (InvalidOperationException e) when (e.InnerException is OperationException inner)
        {
            throw new OperationException(inner.Message);
        }
    }

    public bool Contains(object? whole, object? part)
    {
        switch (whole)
        {
            case MarkedText text:
                limit.SpendReading(text);
                return text.Value.Contains((part as MarkedText
                    ?? throw new OperationException($"text cannot hold {Describe(part)}")).Value, StringComparison.Ordinal);
            case Mapping mapping:
                return mapping.TryGet(part, out _);
            case Undefined:
                return false;
            default:
                return ItemsOf(whole).Any(item => AreEqual(item, part));
        }
    }

    /// <summary>What a loop goes through, paid for.</summary>
    public IEnumerable<object?> ItemsOf(object? value) => value switch
    {
        Undefined => [],
        Sequence list => Paid(list.Items),
        Stream stream => Paid(stream),
        Mapping mapping => Paid(mapping.Items.Select(i => i.Key)),
        MarkedText text => Paid(CodePoints.Split(text)),
        _ => throw new OperationException($"{Describe(value)} has no items to go through"),
    };

    private IEnumerable<object?> Paid(IEnumerable<object?> items) => items.Select(item =>
    {
        limit.Spend(1);
        return item;
    });

    private object Repeat(object value, long times)
    {
        times = Math.Max(0, times);
        if (value is Sequence list)
        {
            if (times > int.MaxValue)
                limit.Spend(times);
            return new Sequence([.. Enumerable.Repeat(list.Items, list.Items.Count == 0 ? 0 : (int)times).SelectMany(Paid)], list.Kind);
        }
        var text = new MarkedTextBuilder(limit);
        for (var i = 0L; i < times && ((MarkedText)value).Value.Length > 0; i++)
            text.Append((MarkedText)value);
        return text.ToText();
    }

    // Null where the result is no whole number.
    private static long? Integers(string symbol, long a, long b)
    {
        try
        {
            return symbol switch
            {
                "+" => checked(a + b),
                "-" => checked(a - b),
                "*" => checked(a * b),
                "**" when b >= 0 => Power(a, b),
                "//" when b != 0 => checked(a / b) - (a % b != 0 && a < 0 != b < 0 ? 1 : 0),
                "%" when b != 0 => b == -1 ? 0L : (a % b + b) % b,
                _ => null,
            };
        }
        catch (OverflowException)
        {
            throw new OperationException($"the result of {a} {symbol} {b} is too large a number");
        }
    }

    private static long Power(long a, long b)
    {
        var power = 1L;
        for (; b > 0 && (power != 1 || a != 1); b--)
        {
            if (a is 0 or -1)
                return a == 0 ? 0 : b % 2 == 0 ? power : -power;
            power = checked(power * a);
        }
        return power;
    }

    // 0 ** -1, a root of a negative number, and what is too large.
    private static double Power(double a, double b) =>
        Math.Pow(a, b) is var power && (double.IsFinite(power) || !double.IsFinite(a) || !double.IsFinite(b)) ? power
            : throw new OperationException($"{PythonText.OfFloat(a)} ** {PythonText.OfFloat(b)} is no number that a template can have");

    private static double Floats(string symbol, double a, double b) => symbol switch
    {
        "+" => a + b,
        "-" => a - b,
        "*" => a * b,
        "**" => Power(a, b),
        _ when b == 0 => throw new OperationException("division by zero"),
        "/" => a / b,
        "//" => Divided(a, b).Quotient,
        _ => Divided(a, b).Remainder,
    };

    // As Python divides: the remainder has the sign of the divisor, also where it is zero.
    private static (double Quotient, double Remainder) Divided(double a, double b)
    {
        var remainder = a % b;
        var quotient = (a - remainder) / b;
        if (remainder == 0)
            remainder = Math.CopySign(0, b);
        else if (remainder < 0 != b < 0)
            (quotient, remainder) = (quotient - 1, remainder + b);
        return (quotient == 0 ? Math.CopySign(0, a / b) : Math.Round(quotient), remainder);
    }

    private static int Numbers(object a, object b) =>
        a is long x && b is long y ? x.CompareTo(y) : Convert.ToDouble(a).CompareTo(Convert.ToDouble(b));

    /// <summary>A number as long or double; null for anything else.</summary>
    public static object? Number(object? value) => value switch
    {
        bool flag => flag ? 1L : 0L,
        long or double => value,
        _ => null,
    };

    public static string Describe(object? value) => value switch
    {
        Undefined undefined => $"{undefined.Name}, which is undefined,",
        null => "none",
        bool or long or double => "a number",
        MarkedText => "text",
        Sequence { Kind: SequenceKind.Tuple } => "a tuple",
        Sequence => "a list",
        Mapping => "a mapping",
        Stream => "what a filter gives once",
        Function => "a function",
        _ => "a namespace",
    };
}
