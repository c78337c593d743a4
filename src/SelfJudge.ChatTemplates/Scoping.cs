namespace SelfJudge.ChatTemplates;

/// <summary>
/// Which variables belong to a body. As in Jinja, a name that a body sets, and has not read before, has no value there until
/// then, even if the dialogue brings one: a loop or macro in the body that reads it earlier finds nothing.
/// </summary>
internal sealed class Scoping
{
    private readonly HashSet<string> _names = [];
    private readonly List<string> _setFirst = [];

    /// <param name="targets">What has a value from the beginning: a loop's variables, a macro's parameters.</param>
    public static Body BodyOf(IReadOnlyList<Statement> statements, params IEnumerable<Expression> targets)
    {
        var scoping = new Scoping();
        foreach (var target in targets)
            scoping.Read(target);
        scoping.Visit(statements, isCertain: true);
        return new Body(statements, scoping._names, scoping._setFirst);
    }

    private void Visit(IEnumerable<Statement> statements, bool isCertain)
    {
        using var level = Nesting.Enter();
        foreach (var statement in statements)
            switch (statement)
            {
                case Print print:
                    Read(print.Value);
                    break;
                case If choice:
                    foreach (var (condition, body) in choice.Branches)
                    {
                        Read(condition);
                        Visit(body, isCertain: false);
                    }
                    Visit(choice.Else, isCertain: false);
                    break;
                case For loop:
                    Read(loop.Items);
                    break;
                case Set set:
                    Read(set.Value);
                    Write(set.Target, isCertain);
                    break;
                case SetBlock set:
                    Write(set.Target, isCertain);
                    break;
                case MacroDefinition macro:
                    Write(macro.Name, isCertain);
                    break;
                case CallBlock block:
                    Read(block.Call);
                    break;
                case FilterBlock block:
                    Read(block.Filter);
                    break;
                case With with:
                    foreach (var (_, value) in with.Variables)
                        Read(value);
                    break;
            }
    }

    private void Write(Expression target, bool isCertain)
    {
        if (target is Name name)
            Write(name.Identifier, isCertain);
        else if (target is ListLiteral names)
            foreach (var item in names.Items)
                Write(item, isCertain);
        else
            Read(target);
    }

    private void Write(string name, bool isCertain)
    {
        if (_names.Add(name) && isCertain)
            _setFirst.Add(name);
    }

    private void Read(Expression? expression)
    {
        using var level = Nesting.Enter();
        if (expression is Name name)
            _names.Add(name.Identifier);
        foreach (var part in expression is null ? [] : PartsOf(expression))
            Read(part);
    }

    private static IReadOnlyList<Expression?> PartsOf(Expression expression) => expression switch
    {
        ListLiteral list => [.. list.Items],
        MapLiteral map => [.. map.Items.SelectMany(i => new[] { i.Key, i.Value })],
        Attribute attribute => [attribute.Target],
        Item item => [item.Target, item.Index],
        Slice slice => [slice.Target, slice.Start, slice.Stop, slice.Step],
        Call call => [call.Function, .. PartsOf(call.Arguments)],
        Filter filter => [filter.Target, .. PartsOf(filter.Arguments)],
        Test test => [test.Target, .. PartsOf(test.Arguments)],
        Unary unary => [unary.Operand],
        Binary binary => [binary.Left, binary.Right],
        ComparisonChain comparison => [comparison.First, .. comparison.Rest.Select(r => r.Operand)],
        Conditional conditional => [conditional.Condition, conditional.Then, conditional.Else],
        _ => [],
    };

    private static IReadOnlyList<Expression?> PartsOf(CallArguments arguments) =>
        [.. arguments.Positional, .. arguments.Named.Select(n => n.Value), arguments.Spread, arguments.SpreadNamed];
}
