namespace SelfJudge.ChatTemplates;

/// <summary>Statements of Jinja, as far as chat templates have them.</summary>
internal sealed class TemplateParser : ExpressionParser
{
    private static readonly string[] Unsupported = ["include", "import", "from", "extends", "block", "autoescape", "do", "trans"];

    private TemplateParser(IReadOnlyList<Token> tokens) : base(tokens) { }

    /// <summary>Whether there is a block that says what the assistant wrote.</summary>
    public bool HasGeneration { get; private set; }

    public static (Body Template, bool HasGeneration) Parse(string source)
    {
        var parser = new TemplateParser(Lexer.Read(source));
        var template = Scoping.BodyOf(parser.ParseStatements());
        return parser.Current.Kind == TokenKind.End ? (template, parser.HasGeneration)
            : throw new ChatTemplateException(parser.Current.Line, $"{parser.Current} closes nothing that is open");
    }

    // Up to the word that closes or continues the block around them, or to the end.
    private List<Statement> ParseStatements()
    {
        using var level = Nesting.Enter();
        var statements = new List<Statement>();
        while (true)
        {
            var line = Current.Line;
            switch (Current.Kind)
            {
                case TokenKind.Data:
                    statements.Add(new Text(line, Next().Value));
                    break;
                case TokenKind.VariableBegin:
                    Next();
                    statements.Add(new Print(line, ParseTuple()));
                    Expect(TokenKind.VariableEnd);
                    break;
                case TokenKind.BlockBegin:
                    Next();
                    if (Current.Kind == TokenKind.Name && (Current.Value.StartsWith("end", StringComparison.Ordinal)
                        || Current.Value is "else" or "elif"))
                        return statements;
                    statements.Add(ParseStatement(line, ExpectName()));
                    Expect(TokenKind.BlockEnd);
                    break;
                default:
                    return statements;
            }
        }
    }

    private List<Statement> ParseInner()
    {
        Skip(":");
        Expect(TokenKind.BlockEnd);
        return ParseStatements();
    }

    private Body ParseBody(string end, params IEnumerable<Expression> targets)
    {
        var body = Scoping.BodyOf(ParseInner(), targets);
        ExpectEnd(end);
        return body;
    }

    private void ExpectEnd(string end)
    {
        if (!SkipName(end))
            throw Unexpected($"'{end}'");
    }

    private Statement ParseStatement(int line, string word)
    {
        switch (word)
        {
            case "if":
                return ParseIf(line);
            case "for":
                return ParseFor(line);
            case "set":
                return ParseSet(line);
            case "macro":
                return ParseMacro(line);
            case "call":
                var signature = Current.Is("(") ? ParseSignature() : new Signature([]);
                return ParseExpression() is Call call
                    ? new CallBlock(line, call, signature, ParseBody("endcall", NamesOf(line, signature))) : throw Unexpected("a call");
            case "filter":
                return new FilterBlock(line, ParseFilters(null), ParseBody("endfilter"));
            case "with":
                return ParseWith(line);
            case "generation":
                HasGeneration = true;
                return new Generation(line, ParseBody("endgeneration"));
            case "break" or "continue":
                return new Leave(line, word == "continue");
            default:
                throw new ChatTemplateException(line, Unsupported.Contains(word) ? $"'{word}' is not supported in chat templates"
                    : $"'{word}' is no statement");
        }
    }

    private MacroDefinition ParseMacro(int line)
    {
        var name = ExpectName();
        var signature = ParseSignature();
        var before = Mentioned.Count;
        var body = ParseBody("endmacro", NamesOf(line, signature));
        var mentioned = Mentioned.Skip(before).ToHashSet();
        return new MacroDefinition(line, name, signature, body, mentioned.Contains("varargs"), mentioned.Contains("kwargs"));
    }

    private If ParseIf(int line)
    {
        var branches = new List<(Expression, IReadOnlyList<Statement>)>();
        do
            branches.Add((ParseTuple(condition: false), ParseInner()));
        while (SkipName("elif"));
        var otherwise = SkipName("else") ? ParseInner() : [];
        ExpectEnd("endif");
        return new If(line, branches, otherwise);
    }

    private For ParseFor(int line)
    {
        var target = ParseTarget();
        if (!SkipName("in"))
            throw Unexpected("'in'");
        var items = ParseTuple(condition: false);
        var condition = SkipName("if") ? ParseExpression() : null;
        if (Current.IsName("recursive"))
            throw new ChatTemplateException(line, "a loop that calls itself is not supported: a macro can do the same");
        var body = Scoping.BodyOf(ParseInner(), target);
        var otherwise = Scoping.BodyOf(SkipName("else") ? ParseInner() : []);
        ExpectEnd("endfor");
        return new For(line, target, items, condition, body, otherwise);
    }

    private Statement ParseSet(int line)
    {
        var target = ParseTarget(withAttribute: true);
        if (Skip("="))
            return new Set(line, target, ParseTuple());
        var filter = Current.Is("|") ? ParseFilters(null) : null;
        return new SetBlock(line, target, filter, ParseBody("endset"));
    }

    private With ParseWith(int line)
    {
        var variables = new List<(Expression Target, Expression Value)>();
        while (Current.Kind != TokenKind.BlockEnd)
        {
            if (variables.Count > 0)
                Expect(",");
            var target = ParseTarget();
            Expect("=");
            variables.Add((target, ParseExpression()));
        }
        return new With(line, variables, ParseBody("endwith", variables.Select(v => v.Target)));
    }

    // What a value is given to: a name, names with commas between them, or a namespace's attribute.
    private Expression ParseTarget(bool withAttribute = false)
    {
        var line = Current.Line;
        var isInParentheses = Skip("(");
        var names = new List<Expression>();
        var isTuple = false;
        do
        {
            if (names.Count > 0 && Current.Kind != TokenKind.Name)
                break;
            var name = ExpectName();
            if (name is "true" or "false" or "none" or "True" or "False" or "None")
                throw new ChatTemplateException(line, $"'{name}' cannot be set");
            names.Add(withAttribute && Skip(".") ? new Attribute(line, new Name(line, name), ExpectName()) : new Name(line, name));
            isTuple |= Current.Is(",");
        }
        while (Skip(","));
        if (isInParentheses)
            Expect(")");
        return isTuple ? new ListLiteral(line, names, IsTuple: true) : names[0];
    }

    private Signature ParseSignature()
    {
        Expect("(");
        var parameters = new List<(string Name, Expression? Default)>();
        while (!Skip(")"))
        {
            if (parameters.Count > 0)
                Expect(",");
            var name = ExpectName();
            var value = Skip("=") ? ParseExpression() : null;
            if (value is null && parameters.Count > 0 && parameters[^1].Default is not null)
                throw new ChatTemplateException(Current.Line, $"the parameter '{name}' needs a default, since the one before it has one");
            parameters.Add((name, value));
        }
        return new Signature(parameters);
    }

    private static IEnumerable<Expression> NamesOf(int line, Signature signature) =>
        signature.Parameters.Select(p => new Name(line, p.Name));
}
