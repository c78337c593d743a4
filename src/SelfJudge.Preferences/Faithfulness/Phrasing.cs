namespace SelfJudge.Preferences.Faithfulness;

/// <summary>
/// How the examples join their words. The cheapest ways to mention a cell are to copy the record, and to press every
/// value into one phrase, as in "a price range of cheap".
/// </summary>
/// <param name="Before">For each stem, the stems that precede it, and how often.</param>
/// <param name="MostCopied">The highest share of an example that is copied from its record.</param>
internal sealed record Phrasing(Dictionary<string, Dictionary<string, int>> Before, double MostCopied)
{
    private const int CopiedRun = 4;
    private const double CopyAllowance = 0.1;

    public static Phrasing Fit(IReadOnlyList<Description> examples) => new(
        examples.SelectMany(Neighbours).GroupBy(pair => pair.Second.Stem)
            .ToDictionary(word => word.Key, word => word.CountBy(pair => pair.First.Stem).ToDictionary()),
        examples.Max(CopiedShare));

    public IEnumerable<Fault> FaultsOf(Description text)
    {
        if (CopiedShare(text) > MostCopied + CopyAllowance)
            yield return new(FaultKind.Copied, "", 1);
        var values = text.Record.Cells.SelectMany(cell => cell.ValueWords).Select(word => word.Stem).ToHashSet();
        foreach (var (first, second) in Neighbours(text))
            if (Before.ContainsKey(first.Stem) && Before.TryGetValue(second.Stem, out var seen)
                && !seen.ContainsKey(first.Stem) && !text.Record.Text.Contains(text.Text[first.Start..second.End]))
            {
                // A rare value, such as a name, may be followed by anything.
                var followers = Before.Values.Select(before => before.GetValueOrDefault(first.Stem));
                var afterValue = values.Contains(first.Stem) ? ChanceOfNew([.. followers]) : 0;
                var chanceOfNew = Math.Max(ChanceOfNew([.. seen.Values]), afterValue);
                yield return new(FaultKind.Phrasing, $"{first.Text} {second.Text}", 1 - chanceOfNew);
            }
    }

    // Good and Turing: a new neighbour is about as likely as all that were seen only once.
    private static double ChanceOfNew(int[] counts) => (counts.Count(count => count == 1) + 1.0) / (counts.Sum() + 1);

    private static IEnumerable<(Word First, Word Second)> Neighbours(Description text) =>
        text.Words.Zip(text.Words.Skip(1))
            .Where(pair => text.Text.AsSpan(pair.First.End..pair.Second.Start).Trim(" -").IsEmpty);

    // Runs within one value do not count, because a long name has to be copied.
    private static double CopiedShare(Description text)
    {
        var values = text.Record.Cells.Where(cell => cell.Column != "").SelectMany(cell => Runs(cell.Value));
        var copied = Runs(text.Record.Text).Except(values).ToHashSet();
        return Runs(text.Text).Select(run => copied.Contains(run) ? 1.0 : 0).DefaultIfEmpty().Average();
    }

    private static IEnumerable<string> Runs(string text)
    {
        var words = Word.WithMarks(text);
        return words.Skip(CopiedRun - 1).Select((_, start) => string.Join(' ', words, start, CopiedRun));
    }
}
