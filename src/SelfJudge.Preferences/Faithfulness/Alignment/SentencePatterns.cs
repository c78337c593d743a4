using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>The columns that some sentences of the examples state together, in their order.</summary>
/// <param name="Denied">Those of them whose cell is a no.</param>
internal sealed record SentencePattern(string[] Columns, string[] Denied, int Count);

/// <summary>How the examples divide a row among their sentences.</summary>
/// <param name="Order">The columns as texts usually bring them up.</param>
/// <param name="Subject">The column with which texts open, and to which later sentences refer; null if none.</param>
/// <param name="Space">What stands between two sentences.</param>
internal sealed record SentencePatterns(List<SentencePattern> Patterns, List<string> Order, string? Subject,
    string Space)
{
    public int RankOf(Cell cell) => RankOf(cell.Column);

    public int RankOf(string column) => Order.IndexOf(column) is >= 0 and var rank ? rank : Order.Count;

    public bool IsSubject(Cell cell) => cell.Column == Subject;
}
