namespace SelfJudge.Preferences.Faithfulness;

/// <summary>
/// How the examples join their words. The cheapest ways to mention a cell are to copy the record, and to press every
/// value into one phrase, as in "a price range of cheap".
/// </summary>
/// <param name="Phrases">How often each run of two or three words and marks occurs.</param>
/// <param name="OpenColumns">Columns with many values, such as names. All values of one count as the same word.</param>
/// <param name="MostCopied">The highest share of an example that is copied from its record.</param>
internal sealed record StemPhrasing(Dictionary<string, int> Phrases, string[] OpenColumns, double MostCopied)
{
    private const int CopiedRun = 4, MostClosedValues = 8;
    private const double CopyAllowance = 0.1;

    private PhraseCounts Counts => field ??= new(Phrases);

    public static StemPhrasing Fit(IReadOnlyList<Description> examples)
    {
        string[] open = [.. from cell in examples.SelectMany(example => example.Record.Cells)
                            group cell.Value by cell.Column into column
                            where column.Key != "" && column.Distinct().Count() > MostClosedValues
                            select column.Key];
        var phrases = examples.SelectMany(example => PhrasesOf(Tokens(example, open)));
        return new(phrases.CountBy(phrase => phrase).ToDictionary(), open, examples.Max(CopiedShare));
    }

    public IEnumerable<Fault> FaultsOf(Description text)
    {
        if (CopiedShare(text) > MostCopied + CopyAllowance)
            yield return new(FaultKind.Copied, "", 1);
        // A text has to use its values as they are, also those that no example has.
        var values = text.Record.Cells.ConvertAll(cell => Tokens(cell.Value));
        var given = values.SelectMany(PhrasesOf).ToHashSet();
        var unseen = values.SelectMany(value => value).Where(word => !Counts.Knows(word)).ToHashSet();
        foreach (var phrase in PhrasesOf(Tokens(text, OpenColumns)))
            if (!given.Contains(phrase) && !unseen.Overlaps(phrase.Split(' '))
                && Counts.Oddness(phrase) is > 0 and var odd)
                yield return new(FaultKind.Phrasing, phrase, odd);
    }

    private static IEnumerable<string> PhrasesOf(string[] tokens) =>
        PhraseCounts.Runs(tokens, 2).Concat(PhraseCounts.Runs(tokens, 3));

    private static string[] Tokens(string text) => Array.FindAll(Word.WithMarks(text), token => token != "-");

    // A text begins like any later sentence of it.
    private static string[] Tokens(Description text, string[] open)
    {
        var spaced = $". {string.Join(' ', Tokens(text.Text))} ";
        var cells = text.Record.Cells.Where(cell => open.Contains(cell.Column));
        foreach (var cell in cells.OrderByDescending(cell => cell.Value.Length))
        {
            var value = string.Join(' ', Tokens(cell.Value));
            spaced = spaced.Replace($" {value} ", $" [{cell.Column.Replace(' ', '_')}] ");
        }
        return spaced.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    // Runs within one value do not count, because a long name has to be copied.
    private static double CopiedShare(Description text)
    {
        var values = text.Record.Cells.Where(cell => cell.Column != "").SelectMany(cell => Runs(cell.Value));
        var copied = Runs(text.Record.Text).Except(values).ToHashSet();
        return Runs(text.Text).Select(run => copied.Contains(run) ? 1.0 : 0).DefaultIfEmpty().Average();
    }

    private static IEnumerable<string> Runs(string text) => PhraseCounts.Runs(Word.WithMarks(text), CopiedRun);
}
