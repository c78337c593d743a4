namespace SelfJudge.ChatTemplates;

/// <summary>Carries a template out, statement by statement.</summary>
internal sealed class Interpreter
{
    private enum Flow { On, Break, Continue }

    private readonly Operators _operators;
    private readonly Evaluator _evaluator;

    public Interpreter(Operators operators) => (_operators, _evaluator) = (operators, new Evaluator(operators));

    /// <summary>Where it is, for messages.</summary>
    public int Line => _evaluator.Line;

    public MarkedText Run(Body template, Scope variables)
    {
        var output = new MarkedTextBuilder(_operators.Limit);
        Run(template, Enter(template, variables), output);
        return output.ToText();
    }

    // A body's own variables; see Scoping for those that have no value yet.
    private static Scope Enter(Body body, Scope around)
    {
        var scope = new Scope(around, body);
        foreach (var name in body.SetFirst.Where(n => !around.Mentions(n)))
            scope[name] = new Undefined($"'{name}'");
        return scope;
    }

    private Flow Run(Body body, Scope scope, MarkedTextBuilder output) => Run(body.Statements, scope, output);

    private Flow Run(IReadOnlyList<Statement> statements, Scope scope, MarkedTextBuilder output)
    {
        using var level = Nesting.Enter();
        foreach (var statement in statements)
        {
            _operators.Limit.Spend(1);
            _evaluator.Line = statement.Line;
            var flow = Run(statement, scope, output);
            if (flow != Flow.On)
                return flow;
        }
        return Flow.On;
    }

    private Flow Run(Statement statement, Scope scope, MarkedTextBuilder output)
    {
        switch (statement)
        {
            case Text text:
                output.Append(text.Value);
                return Flow.On;
            case Print print:
                // Text that is safe in HTML is printed as it is, like any other here.
                var value = print.Value is Filter { Name: "safe", Target: { } safe } ? safe : print.Value;
                output.Append(PythonText.Of(_evaluator.Evaluate(value, scope), _operators.Limit));
                return Flow.On;
            case If choice:
                foreach (var (condition, body) in choice.Branches)
                    if (Operators.IsTrue(_evaluator.Evaluate(condition, scope)))
                        return Run(body, scope, output);
                return Run(choice.Else, scope, output);
            case For loop:
                return Repeat(loop, scope, output);
            case Leave leave:
                return leave.Continues ? Flow.Continue : Flow.Break;
            case Set set:
                Assign(set.Target, _evaluator.Evaluate(set.Value, scope), scope);
                return Flow.On;
            case SetBlock set:
                Assign(set.Target, Filtered(set.Filter, TextOf(set.Body, scope), scope), scope);
                return Flow.On;
            case FilterBlock block:
                output.Append(PythonText.Of(Filtered(block.Filter, TextOf(block.Body, scope), scope), _operators.Limit));
                return Flow.On;
            case Generation block:
                output.Append(TextOf(block.Body, scope), TextMarks.Generation);
                return Flow.On;
            case With with:
                var inner = Enter(with.Body, scope);
                foreach (var (target, given) in with.Variables)
                    Assign(target, _evaluator.Evaluate(given, scope), inner);
                return Run(with.Body, inner, output);
            case MacroDefinition macro:
                scope[macro.Name] = new Function(macro.Name, arguments =>
                    Call(macro.Signature, macro.Body, arguments, scope, macro.TakesMore, macro.TakesNamed));
                return Flow.On;
            case CallBlock block:
                var caller = new Function("caller", arguments => Call(block.Signature, block.Body, arguments, scope));
                output.Append(PythonText.Of(_evaluator.Call(block.Call, scope, caller), _operators.Limit));
                return Flow.On;
            default:
                throw new InvalidOperationException($"no rule for {statement.GetType().Name}");
        }
    }

    private MarkedText TextOf(Body body, Scope around)
    {
        var text = new MarkedTextBuilder(_operators.Limit);
        Run(body, Enter(body, around), text);
        return text.ToText();
    }

    private object? Filtered(Filter? filter, MarkedText text, Scope scope) =>
        filter is null ? text : _evaluator.Evaluate(filter, scope, text);

    private Flow Repeat(For loop, Scope scope, MarkedTextBuilder output)
    {
        var items = new List<object?>();
        foreach (var item in _operators.ItemsOf(_evaluator.Evaluate(loop.Items, scope)))
        {
            if (loop.Condition is not null)
            {
                var trial = new Scope(scope, loop.Body);
                Assign(loop.Target, item, trial);
                if (!Operators.IsTrue(_evaluator.Evaluate(loop.Condition, trial)))
                    continue;
            }
            items.Add(item);
        }
        var (state, isThrough) = (new LoopState(items), false);
        for (; state.Index < items.Count; state.Index++)
        {
            var inner = Enter(loop.Body, scope);
            inner["loop"] = state;
            Assign(loop.Target, items[state.Index], inner);
            var flow = Run(loop.Body, inner, output);
            if (flow == Flow.Break)
                break;
            isThrough |= flow == Flow.On;
        }
        // As Jinja has it, this is for loops of which no item was gone through to the end.
        return isThrough ? Flow.On : Run(loop.Else, Enter(loop.Else, scope), output);
    }

    private void Assign(Expression target, object? value, Scope scope)
    {
        switch (target)
        {
            case Name name:
                scope[name.Identifier] = value;
                break;
            case Attribute { Target: Name { Identifier: var name }, Name: var attribute }:
                if (!scope.TryGet(name, out var held) || held is not Namespace space)
                    throw new OperationException($"'{name}.{attribute}' can be set only if '{name}' is a namespace");
                space.Attributes[attribute] = value;
                break;
            case ListLiteral names:
                var values = _operators.ItemsOf(value).ToList();
                if (values.Count != names.Items.Count)
                    throw new OperationException($"there are {values.Count} values for {names.Items.Count} names");
                foreach (var (own, item) in names.Items.Zip(values))
                    Assign(own, item, scope);
                break;
        }
    }

    private MarkedText Call(Signature signature, Body body, Arguments arguments, Scope around, bool takesMore = false,
        bool takesNamed = false)
    {
        var scope = Enter(body, around);
        foreach (var (name, otherwise) in signature.Parameters)
            scope[name] = arguments.Has(name) ? arguments.Take(name)
                : otherwise is null ? new Undefined($"the parameter '{name}'") : _evaluator.Evaluate(otherwise, scope);
        scope["caller"] = arguments.Take("caller", new Undefined("'caller'"));
        if (takesMore)
            scope["varargs"] = new Sequence(arguments.Rest(), SequenceKind.Tuple);
        if (takesNamed)
            scope["kwargs"] = Mapping.Of(arguments.RestNamed());
        arguments.End();
        var text = new MarkedTextBuilder(_operators.Limit);
        Run(body, scope, text);
        return text.ToText();
    }
}
