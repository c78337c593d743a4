namespace SelfJudge.Preferences.Faithfulness;

/// <summary>A text that was written from a record.</summary>
internal sealed class Description(string prompt, string text)
{
    public RecordText Record { get; } = new(prompt);

    public string Text => text;

    public List<Word> Words { get; } = Word.Split(text);

    public HashSet<string> Terms => field ??= [.. Words.Select(word => word.Term)];

    /// <summary>The words that the record does not have, or not as often.</summary>
    public IEnumerable<Word> Added => Words.Where(word => !Record.Terms.Contains(word.Term));
}

internal enum FaultKind { Missing, Contradicted, Unsupported, Repeated, Phrasing, Copied, CutOff }

/// <summary>Something that speaks against a text.</summary>
/// <param name="Subject">A column, or words of the text.</param>
/// <param name="Certainty">From 0 to 1: how firmly the examples show that it is a fault.</param>
internal sealed record Fault(FaultKind Kind, string Subject, double Certainty)
{
    public bool IsLikely => Certainty >= 0.6;
}
