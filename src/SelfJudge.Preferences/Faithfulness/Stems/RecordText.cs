using System.Text.RegularExpressions;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>One cell of a record.</summary>
/// <param name="Column">Empty for text that stands under no name.</param>
internal sealed record RecordCell(string Column, string Value, List<Word> NameWords, List<Word> ValueWords)
{
    /// <summary>The cell as something that a text can depend on.</summary>
    public string Fact => $"{Column}={Value}";

    public string Called => Column == "" ? "the input" : Column;
}

/// <summary>A prompt read as <c>column: value; column: value</c>. Any other text is a single cell.</summary>
internal sealed class RecordText
{
    public RecordText(string text)
    {
        Text = text;
        Words = Word.Split(text);
        Terms = [.. Words.Select(word => word.Term)];
        Cells = [.. from cell in RecordFormat.LikelyCell().Matches(text)
                    let name = cell.Groups["name"]
                    let value = cell.Groups["value"]
                    select new RecordCell(name.Value, value.Value.ToLowerInvariant(), Within(name), Within(value))];
        Cues = [.. Words.Select(word => word.Stem), .. Cells.SelectMany(cell => new[] { cell.Fact, $"={cell.Value}" })];
    }

    public string Text { get; }

    public List<Word> Words { get; }

    public HashSet<string> Terms { get; }

    public List<RecordCell> Cells { get; }

    /// <summary>All that could make a writer use a word: the record's words, its cells, and their values.</summary>
    public HashSet<string> Cues { get; }

    private List<Word> Within(Group part) =>
        Words.FindAll(word => word.Start >= part.Index && word.End <= part.Index + part.Length);
}
