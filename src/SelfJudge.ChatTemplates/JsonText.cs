using System.Globalization;

namespace SelfJudge.ChatTemplates;

/// <summary>What <c>tojson</c> gives in chat templates: Python's <c>json.dumps</c>, without the escapes that HTML needs.</summary>
internal sealed class JsonText(MarkedTextBuilder to, string? indent, string comma, string colon, bool isAscii, bool isSorted,
    Operators operators)
{
    public static MarkedText Of(object? value, Arguments arguments, Operators operators)
    {
        var isAscii = arguments.Flag("ensure_ascii");
        var indent = arguments.Take("indent", null) switch
        {
            null => null,
            MarkedText text => text.Value,
            long width => new string(' ', (int)Math.Clamp(width, 0, 1000)),
            _ => throw new OperationException("tojson takes text or a whole number as 'indent'"),
        };
        var (comma, colon) = arguments.Take("separators", null) switch
        {
            null => (indent is null ? ", " : ",", ": "),
            Sequence { Items: [MarkedText item, MarkedText key] } => (item.Value, key.Value),
            _ => throw new OperationException("tojson takes two texts as 'separators'"),
        };
        var built = new MarkedTextBuilder(operators.Limit);
        new JsonText(built, indent, comma, colon, isAscii, arguments.Flag("sort_keys"), operators).Write(value, 1);
        return built.ToText();
    }

    private void Write(object? value, int depth)
    {
        using var level = Nesting.Enter();
        switch (value)
        {
            case null:
                to.Append("null");
                break;
            case bool flag:
                to.Append(flag ? "true" : "false");
                break;
            case long number:
                to.Append(number.ToString(CultureInfo.InvariantCulture));
                break;
            case double number:
                to.Append(double.IsNaN(number) ? "NaN" : double.IsInfinity(number) ? number > 0 ? "Infinity" : "-Infinity"
                    : PythonText.OfFloat(number));
                break;
            case MarkedText text:
                WriteQuoted(text);
                break;
            case Sequence { Kind: SequenceKind.List or SequenceKind.Tuple } list:
                WriteAll("[", list.Items, "]", depth, item => Write(item, depth + 1));
                break;
            case Mapping mapping:
                var items = isSorted ? operators.Sort(mapping.Items, i => i.Key) : mapping.Items;
                WriteAll("{", [.. items], "}", depth, item =>
                {
                    if (item.Key is MarkedText key)
                        WriteQuoted(key);
                    else
                    {
                        to.Append("\"");
                        Write(item.Key, depth);
                        to.Append("\"");
                    }
                    to.Append(colon);
                    Write(item.Value, depth + 1);
                });
                break;
            default:
                throw new OperationException($"{Operators.Describe(value)} has no form in JSON");
        }
    }

    private void WriteAll<T>(string open, IReadOnlyList<T> items, string close, int depth, Action<T> write)
    {
        to.Append(open);
        if (items.Count > 0)
        {
            NewLine(depth);
            foreach (var (i, item) in items.Index())
            {
                if (i > 0)
                {
                    to.Append(comma);
                    NewLine(depth);
                }
                write(item);
            }
            NewLine(depth - 1);
        }
        to.Append(close);
    }

    private void NewLine(int depth)
    {
        if (indent is null)
            return;
        to.Append("\n");
        for (var i = 0; i < depth; i++)
            to.Append(indent);
    }

    private void WriteQuoted(MarkedText text)
    {
        to.Append("\"");
        PythonText.WriteEscaped(to, text, rune => rune.Value switch
        {
            '"' => "\\\"",
            '\\' => @"\\",
            '\n' => @"\n",
            '\r' => @"\r",
            '\t' => @"\t",
            '\f' => @"\f",
            '\b' => @"\b",
            < ' ' => $@"\u{rune.Value:x4}",
            > '~' when isAscii => string.Concat(rune.ToString().Select(c => $@"\u{(int)c:x4}")),
            _ => null,
        });
        to.Append("\"");
    }
}
