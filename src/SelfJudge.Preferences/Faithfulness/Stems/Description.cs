using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>A text that was written from a record.</summary>
internal sealed class Description(string prompt, string text)
{
    public string Prompt => prompt;

    public RecordText Record => field ??= new(prompt);

    public string Text => text;

    public List<Word> Words => field ??= Word.Split(text);

    public HashSet<string> Terms => field ??= [.. Words.Select(word => word.Term)];

    /// <summary>The words that the record does not have, or not as often.</summary>
    public IEnumerable<Word> Added => Words.Where(word => !Record.Terms.Contains(word.Term));

    public RowText In(RecordFormat format) => new(format.Read(prompt), text);
}
