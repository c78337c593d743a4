namespace SelfJudge.ChatTemplates;

/// <summary>What is known of a character of rendered text besides what it is.</summary>
[Flags]
public enum TextMarks : byte
{
    /// <summary>It stands in the template.</summary>
    None = 0,

    /// <summary>Someone wrote it in the dialogue: the spelling of a special token in it is text like any other.</summary>
    Content = 1,

    /// <summary>It stands within a <c>generation</c> block: the model is to learn it.</summary>
    Generation = 2,
}

/// <summary>A stretch of text whose characters are marked alike.</summary>
public readonly record struct TextRun(string Text, TextMarks Marks);

/// <summary>Text whose characters keep their marks through everything that a template does with them.</summary>
public sealed class MarkedText
{
    // Where each run ends; at least one, and neighbours differ.
    private readonly (int End, TextMarks Marks)[] _runs;

    internal MarkedText(string value, params (int End, TextMarks Marks)[] runs) => (Value, _runs) = (value, runs);

    /// <summary>The text alone.</summary>
    public string Value { get; }

    /// <summary>The text in order, by marks; nothing for an empty one.</summary>
    public IEnumerable<TextRun> Runs => Stretches(0, Value.Length).Select(r => new TextRun(Value[r.Start..r.End], r.Marks));

    /// <summary>What someone wrote in a dialogue.</summary>
    public static MarkedText Content(string text) => new(text, (text.Length, TextMarks.Content));

    /// <summary>Text that the template may take for its own, special tokens included.</summary>
    public static implicit operator MarkedText(string text) => new(text, (text.Length, TextMarks.None));

    /// <summary>One text after the other, each with its marks.</summary>
    public static MarkedText operator +(MarkedText first, MarkedText second) =>
        new MarkedTextBuilder(new WorkLimit(first.Value.Length, second.Value.Length)).Append(first).Append(second).ToText();

    public override string ToString() => Value;

    internal static MarkedText Empty { get; } = "";

    /// <summary>The runs between two places, cut to them.</summary>
    internal IEnumerable<(int Start, int End, TextMarks Marks)> Stretches(int start, int end)
    {
        var from = start;
        foreach (var run in _runs)
        {
            if (run.End <= from)
                continue;
            if (from >= end)
                yield break;
            yield return (from, Math.Min(run.End, end), run.Marks);
            from = run.End;
        }
    }

    internal MarkedText Slice(int start, int end)
    {
        if (start == 0 && end == Value.Length)
            return this;
        return start >= end ? Empty
            : new MarkedText(Value[start..end], [.. Stretches(start, end).Select(r => (r.End - start, r.Marks))]);
    }
}
