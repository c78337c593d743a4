namespace SelfJudge.ChatTemplates;

/// <summary>An expression of a template.</summary>
internal abstract record Expression(int Line)
{
    /// <summary>Whether its value is known before the template is rendered.</summary>
    public bool IsConstant => this switch
    {
        Constant => true,
        ListLiteral list => list.Items.All(i => i.IsConstant),
        Item item => item.Target.IsConstant && item.Index.IsConstant,
        Unary unary => unary.Operand.IsConstant,
        Binary binary => binary.Left.IsConstant && binary.Right.IsConstant,
        Conditional { Else: { } other } choice => choice.Condition.IsConstant && choice.Then.IsConstant && other.IsConstant,
        Filter { Target: { } target, Arguments: { Positional: [], Named: [] } } filter => filter.Name != "random" && target.IsConstant,
        _ => false,
    };
}

internal sealed record Constant(int Line, object? Value) : Expression(Line);
internal sealed record Name(int Line, string Identifier) : Expression(Line);
internal sealed record ListLiteral(int Line, IReadOnlyList<Expression> Items, bool IsTuple) : Expression(Line);
internal sealed record MapLiteral(int Line, IReadOnlyList<(Expression Key, Expression Value)> Items) : Expression(Line);
internal sealed record Attribute(int Line, Expression Target, string Name) : Expression(Line);
internal sealed record Item(int Line, Expression Target, Expression Index) : Expression(Line);
internal sealed record Slice(int Line, Expression Target, Expression? Start, Expression? Stop, Expression? Step) : Expression(Line);
internal sealed record Call(int Line, Expression Function, CallArguments Arguments) : Expression(Line);

/// <param name="Target">What it is applied to; null for the text of a block.</param>
internal sealed record Filter(int Line, Expression? Target, string Name, CallArguments Arguments) : Expression(Line);
internal sealed record Test(int Line, Expression Target, string Name, CallArguments Arguments) : Expression(Line);
internal sealed record Unary(int Line, string Operator, Expression Operand) : Expression(Line);

/// <summary>Arithmetic, <c>and</c>, <c>or</c>, and <c>~</c>.</summary>
internal sealed record Binary(int Line, string Operator, Expression Left, Expression Right) : Expression(Line);
internal sealed record ComparisonChain(int Line, Expression First, IReadOnlyList<(string Operator, Expression Operand)> Rest)
    : Expression(Line);
internal sealed record Conditional(int Line, Expression Condition, Expression Then, Expression? Else) : Expression(Line);

/// <param name="Spread">The list behind <c>*</c>.</param>
/// <param name="SpreadNamed">The mapping behind <c>**</c>.</param>
internal sealed record CallArguments(IReadOnlyList<Expression> Positional, IReadOnlyList<(string Name, Expression Value)> Named,
    Expression? Spread = null, Expression? SpreadNamed = null)
{
    public static CallArguments None { get; } = new([], []);
}

/// <summary>A statement of a template, or text between them.</summary>
internal abstract record Statement(int Line);

internal sealed record Text(int Line, MarkedText Value) : Statement(Line);
internal sealed record Print(int Line, Expression Value) : Statement(Line);
internal sealed record If(int Line, IReadOnlyList<(Expression Condition, IReadOnlyList<Statement> Body)> Branches,
    IReadOnlyList<Statement> Else) : Statement(Line);

/// <param name="Target">A name, or a tuple of names.</param>
internal sealed record For(int Line, Expression Target, Expression Items, Expression? Condition, Body Body, Body Else) : Statement(Line);

/// <param name="Target">A name, a tuple of names, or a namespace's attribute.</param>
internal sealed record Set(int Line, Expression Target, Expression Value) : Statement(Line);

/// <param name="Filter">What the text goes through; null where it stays as it is.</param>
internal sealed record SetBlock(int Line, Expression Target, Filter? Filter, Body Body) : Statement(Line);

/// <param name="TakesMore">Whether it asks for <c>varargs</c>: arguments beyond its parameters.</param>
/// <param name="TakesNamed">Whether it asks for <c>kwargs</c>: arguments by names that it has no parameter for.</param>
internal sealed record MacroDefinition(int Line, string Name, Signature Signature, Body Body, bool TakesMore, bool TakesNamed)
    : Statement(Line);

/// <summary>A call to which the block's text is handed as <c>caller</c>.</summary>
internal sealed record CallBlock(int Line, Call Call, Signature Signature, Body Body) : Statement(Line);
internal sealed record FilterBlock(int Line, Filter Filter, Body Body) : Statement(Line);
internal sealed record With(int Line, IReadOnlyList<(Expression Target, Expression Value)> Variables, Body Body) : Statement(Line);

/// <summary>What the assistant says: the text that a model learns.</summary>
internal sealed record Generation(int Line, Body Body) : Statement(Line);
internal sealed record Leave(int Line, bool Continues) : Statement(Line);

/// <summary>Parameters in order, with what they are where a call leaves them out.</summary>
internal sealed record Signature(IReadOnlyList<(string Name, Expression? Default)> Parameters);

/// <summary>Statements with variables of their own.</summary>
/// <param name="Names">The variables that it reads or sets itself, not in a body within it.</param>
/// <param name="SetFirst">Those of them that it sets before it reads them, whatever the conditions.</param>
internal sealed record Body(IReadOnlyList<Statement> Statements, IReadOnlySet<string> Names, IReadOnlyList<string> SetFirst);
