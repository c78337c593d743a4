using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Finds a sentence for whose cells a reviewer has chosen other words in another row.</summary>
/// <param name="Texts">The sentences of corrected answers, one for each group of cells.</param>
internal sealed record CorrectedSentences(List<RowText> Texts)
{
    private const int MostKept = 500;

    public static CorrectedSentences None { get; } = new([]);

    private Dictionary<string, string> ByCells => field ??= Texts.ToDictionary(t => KeyOf(t.Cells), t => t.Text);

    /// <param name="sentences">Of two for the same cells, the later one counts.</param>
    public static CorrectedSentences Of(IEnumerable<RowText> sentences) =>
        new([.. sentences.Reverse().DistinctBy(sentence => KeyOf(sentence.Cells)).Take(MostKept)]);

    public IEnumerable<RowText> Within(IReadOnlyList<Cell> row) => Texts.Where(text => text.Cells.All(row.Contains));

    public IEnumerable<Fault> FaultsOf(AlignedText text) =>
        from sentence in text.Sentences
        let corrected = ByCells.GetValueOrDefault(KeyOf(AlignedText.CellsOf(sentence)))
        where corrected is not null && corrected != text.TextOf(sentence).Trim()
        select new Fault(FaultKind.Replaced, "", 1) { Place = sentence[0].Start..sentence[^1].End };

    private static string KeyOf(IEnumerable<Cell> cells) =>
        RecordFormat.Plain(cells.OrderBy(cell => cell.Column, StringComparer.Ordinal));
}
