using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>A text with the cells from which it was written.</summary>
internal sealed record RowText(IReadOnlyList<Cell> Cells, string Text);

/// <summary>What the examples show about the words that state a cell.</summary>
/// <param name="GroupMark">The mark between thousands.</param>
/// <param name="Common">Words such as "the" and "of", which texts use whatever their row says.</param>
internal sealed record Lexicon(char GroupMark, HashSet<string> Common, Dictionary<string, ColumnWords> Columns)
{
    private static readonly ColumnWords Unknown = new();

    /// <summary>How many letters of a header's word a text must keep.</summary>
    public static int RootOf(string name) => Math.Clamp(name.Length - 1, ColumnWords.ShortestRoot, 5);

    public ColumnWords Of(string column) => Columns.GetValueOrDefault(column, Unknown);

    public bool IsNo(Cell cell) => Of(cell.Column).TruthOf(cell.Value) == false;

    public AlignedText Align(RowText text) => Aligner.Align(this, text.Cells, text.Text);

    public Lexicon With(Func<string, ColumnWords, ColumnWords> change) =>
        this with { Columns = Columns.ToDictionary(column => column.Key, column => change(column.Key, column.Value)) };
}
