using System.Collections;

namespace SelfJudge.ChatTemplates;

/// <summary>
/// The Jinja template by which a model was taught dialogues (<c>chat_template</c>). It is rendered as transformers does it, by an
/// interpreter that has neither files nor reflection, and limits for work, depth and memory.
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

    /// <summary>Whether it says, by <c>generation</c> blocks, what of a dialogue the assistant wrote.</summary>
    public bool HasGeneration { get; }

    /// <exception cref="ChatTemplateException">It is not one; the message names the line.</exception>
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
    /// What the template can ask for: <c>messages</c>, <c>add_generation_prompt</c>, <c>bos_token</c> and the like. Values are null,
    /// flags, numbers, texts, lists, and mappings from names. Text is the template's own unless it is
    /// <see cref="MarkedText.Content">marked</see> as written by someone.
    /// </param>
    /// <param name="now">What <c>strftime_now</c> tells.</param>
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
