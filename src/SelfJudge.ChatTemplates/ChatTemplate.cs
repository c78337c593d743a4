using System.Collections;

namespace SelfJudge.ChatTemplates;

/// <summary>
/// The Jinja template that formats a model's dialogues (<c>chat_template</c>). It renders as in transformers, using an interpreter that has
/// no access to files or reflection and that limits work, depth and memory.
/// </summary>
public sealed class ChatTemplate
{
    private readonly Body _template;
    private readonly int _length;

    private ChatTemplate(Body template, bool hasGeneration, int length)
    {
        _template = template;
        HasGeneration = hasGeneration;
        _length = length;
    }

    /// <summary>Whether the template marks the assistant's text with <c>generation</c> blocks.</summary>
    public bool HasGeneration { get; }

    /// <exception cref="ChatTemplateException">The source is not a valid template; the message names the line.</exception>
    public static ChatTemplate Parse(string source)
    {
        try
        {
            var (template, hasGeneration) = TemplateParser.Parse(source);
            return new ChatTemplate(template, hasGeneration, source.Length);
        }
        catch (InsufficientExecutionStackException)
        {
            throw new ChatTemplateException(1, Nesting.Refusal);
        }
    }

    /// <param name="variables">
    /// The template's variables: <c>messages</c>, <c>add_generation_prompt</c>, <c>bos_token</c> and the like. Values are null, booleans,
    /// numbers, strings, lists, and maps with string keys. Text counts as part of the template unless it is
    /// <see cref="MarkedText.Content">marked</see> as dialogue content.
    /// </param>
    /// <param name="now">The time that <c>strftime_now</c> formats.</param>
    /// <exception cref="ChatTemplateException">It cannot be rendered, or refuses the dialogue; the message names the line.</exception>
    public MarkedText Render(IReadOnlyDictionary<string, object?> variables, DateTimeOffset now)
    {
        var input = 0L;
        var given = variables.ToDictionary(v => v.Key, v => ValueOf(v.Value, ref input));
        var operators = new Operators(new WorkLimit(_length, input));
        var scope = new Scope(null, null);
        foreach (var function in Globals.All(operators, now))
            scope[function.Name] = function;
        foreach (var (name, value) in given)
            scope[name] = value;
        var interpreter = new Interpreter(operators);
        try
        {
            return interpreter.Run(_template, scope);
        }
        catch (OperationException e)
        {
            throw new ChatTemplateException(interpreter.Line, e.Message, e.IsRaised);
        }
        catch (InsufficientExecutionStackException)
        {
            throw new ChatTemplateException(interpreter.Line, Nesting.Refusal);
        }
    }

    private static object? ValueOf(object? value, ref long size)
    {
        size++;
        switch (value)
        {
            case null or bool or long or double:
                return value;
            case int number:
                return (long)number;
            case string text:
                size += text.Length;
                return (MarkedText)text;
            case MarkedText text:
                size += text.Value.Length;
                return text;
            case IReadOnlyDictionary<string, object?> items:
                return ValueOf(items.Select(item => KeyValuePair.Create((MarkedText)item.Key, item.Value)), ref size);
            case IEnumerable<KeyValuePair<MarkedText, object?>> items:
                var mapping = new Mapping();
                foreach (var (name, item) in items)
                    mapping[name] = ValueOf(item, ref size);
                return mapping;
            case IEnumerable items:
                var list = new List<object?>();
                foreach (var item in items)
                    list.Add(ValueOf(item, ref size));
                return new Sequence(list);
            default:
                throw new ArgumentException($"a template knows no {value.GetType().Name}");
        }
    }
}
