namespace SelfJudge.ChatTemplates;

/// <summary>Computes expressions.</summary>
internal sealed class Evaluator(Operators operators)
{
    /// <summary>The line of what was computed last.</summary>
    public int Line { get; set; }

    /// <param name="input">What a block's filter is applied to.</param>
    public object? Evaluate(Expression expression, Scope scope, MarkedText? input = null)
    {
        using var level = Nesting.Enter();
        operators.Limit.Spend(1);
        Line = expression.Line;
        switch (expression)
        {
            case Constant constant:
                return constant.Value;
            case Name name:
                return scope.TryGet(name.Identifier, out var value) ? value : new Undefined($"'{name.Identifier}'");
            case Attribute attribute:
                return Members.Attribute(Evaluate(attribute.Target, scope), attribute.Name, operators);
            case Item item:
                return Members.Item(Evaluate(item.Target, scope), Evaluate(item.Index, scope), operators);
            case Slice slice:
                return Members.Slice(Evaluate(slice.Target, scope), Optional(slice.Start, scope), Optional(slice.Stop, scope),
                    Optional(slice.Step, scope), operators);
            case ListLiteral list:
                return new Sequence([.. list.Items.Select(i => Evaluate(i, scope))], list.IsTuple ? SequenceKind.Tuple : SequenceKind.List);
            case MapLiteral literal:
                var mapping = new Mapping();
                foreach (var (key, held) in literal.Items)
                    mapping[Evaluate(key, scope)] = Evaluate(held, scope);
                return mapping;
            case Call call:
                return Call(call, scope);
            case Filter filter:
                return Apply(filter, scope, input);
            case Test test:
                return Apply(test, scope);
            case Unary unary:
                var operand = Evaluate(unary.Operand, scope);
                return unary.Operator == "not" ? !Operators.IsTrue(operand) : Operators.Unary(unary.Operator, operand);
            case Binary binary:
                return Evaluate(binary, scope);
            case ComparisonChain comparison:
                return Evaluate(comparison, scope);
            case Conditional choice:
                return Operators.IsTrue(Evaluate(choice.Condition, scope)) ? Evaluate(choice.Then, scope)
                    : choice.Else is null ? new Undefined("an if without else") : Evaluate(choice.Else, scope);
            default:
                throw new InvalidOperationException($"no rule for {expression.GetType().Name}");
        }
    }

    /// <param name="caller">What a call block hands over.</param>
    public object? Call(Call call, Scope scope, Function? caller = null)
    {
        var function = Evaluate(call.Function, scope) switch
        {
            Function own => own,
            Undefined undefined => throw new OperationException($"{undefined.Name} is undefined, so it cannot be called"),
            var other => throw new OperationException($"{Operators.Describe(other)} cannot be called"),
        };
        var arguments = Evaluate(function.Name, call.Arguments, scope, caller);
        var value = function.Call(arguments);
        arguments.End();
        return value;
    }

    private object? Apply(Filter filter, Scope scope, MarkedText? input)
    {
        var target = filter.Target is null ? input : Evaluate(filter.Target, scope, input);
        var apply = Filters.Find(filter.Name) ?? throw new OperationException(filter.Name == "safe"
            ? "the filter 'safe' can only stand last in what is printed" : $"the filter '{filter.Name}' is not supported");
        var arguments = Evaluate(filter.Name, filter.Arguments, scope);
        var value = apply(target, arguments, operators);
        arguments.End();
        return value;
    }

    private bool Apply(Test test, Scope scope)
    {
        var target = Evaluate(test.Target, scope);
        var holds = ValueTests.Find(test.Name) ?? throw new OperationException($"the test '{test.Name}' is not supported");
        var arguments = Evaluate(test.Name, test.Arguments, scope);
        var value = holds(target, arguments, operators);
        arguments.End();
        return value;
    }

    private Arguments Evaluate(string function, CallArguments arguments, Scope scope, Function? caller = null)
    {
        var positional = arguments.Positional.Select(a => Evaluate(a, scope)).ToList();
        var named = new Dictionary<string, object?>();
        void Add(string name, object? value)
        {
            if (!named.TryAdd(name, value))
                throw new OperationException($"{function} is given '{name}' twice");
        }
        foreach (var (name, value) in arguments.Named)
            Add(name, Evaluate(value, scope));
        if (arguments.Spread is not null)
            positional.AddRange(operators.ItemsOf(Evaluate(arguments.Spread, scope)));
        if (arguments.SpreadNamed is not null)
            foreach (var (key, value) in (Evaluate(arguments.SpreadNamed, scope) as Mapping
                ?? throw new OperationException("behind '**' stands a mapping")).Items)
                Add($"{key}", value);
        if (caller is not null)
            Add("caller", caller);
        return new Arguments(function, positional, named);
    }

    private object? Evaluate(Binary binary, Scope scope)
    {
        var left = Evaluate(binary.Left, scope);
        if (binary.Operator is "and" or "or")
            return Operators.IsTrue(left) == (binary.Operator == "or") ? left : Evaluate(binary.Right, scope);
        var right = Evaluate(binary.Right, scope);
        Line = binary.Line;
        // Jinja writes a base that it knows beforehand into Python's source, where a sign before it counts after the power.
        if (binary.Operator == "**" && Operators.IsNegative(left) && binary.Left.IsConstant && !binary.Right.IsConstant)
            return Operators.Unary("-", operators.Binary("**", Operators.Unary("-", left), right));
        return binary.Operator != "~" ? operators.Binary(binary.Operator, left, right)
            : new MarkedTextBuilder(operators.Limit).Append(Filters.Text(left, operators)).Append(Filters.Text(right, operators)).ToText();
    }

    private bool Evaluate(ComparisonChain comparison, Scope scope)
    {
        var left = Evaluate(comparison.First, scope);
        foreach (var (symbol, operand) in comparison.Rest)
        {
            var right = Evaluate(operand, scope);
            if (!operators.Compare(symbol, left, right))
                return false;
            left = right;
        }
        return true;
    }

    private object? Optional(Expression? expression, Scope scope) => expression is null ? null : Evaluate(expression, scope);
}
