namespace SelfJudge.ChatTemplates;

/// <summary>Flags that record where a character of rendered text came from.</summary>
[Flags]
public enum TextMarks : byte
{
    /// <summary>The character comes from the template.</summary>
    None = 0,

    /// <summary>The character is dialogue content, in which the spelling of a special token is ordinary text.</summary>
    Content = 1,

    /// <summary>The character is inside a <c>generation</c> block, so the model is trained on it.</summary>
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

    /// <summary>The runs of equally marked characters, in order; none for an empty text.</summary>
    public IEnumerable<TextRun> Runs => Stretches(0, Value.Length).Select(r => new TextRun(Value[r.Start..r.End], r.Marks));

    /// <summary>Marks a text as dialogue content.</summary>
    public static MarkedText Content(string text) => new(text, (text.Length, TextMarks.Content));

    /// <summary>Converts a string to text that counts as part of the template, including its special tokens.</summary>
    public static implicit operator MarkedText(string text) => new(text, (text.Length, TextMarks.None));

    /// <summary>Concatenates two texts, keeping the marks of each.</summary>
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
