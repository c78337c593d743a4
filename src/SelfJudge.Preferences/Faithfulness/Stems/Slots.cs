namespace SelfJudge.Preferences.Faithfulness;

/// <summary>
/// Places in a text that belong to one column, such as the one after "a rating of". Another column's value makes a
/// false statement there, although no word is missing.
/// </summary>
/// <param name="Columns">For each such place, how often the examples put each column's value there.</param>
internal sealed record Slots(Dictionary<string, Dictionary<string, int>> Columns)
{
    private const int FewestUses = 6;
    private const double OwnersShare = 0.8, MostCertain = 0.75;

    public static Slots Fit(IReadOnlyList<Description> examples, KeptWords kept) => new(
        (from use in examples.SelectMany(example => Uses(example, kept))
         group use by use.Slot into slot
         let counts = slot.CountBy(use => use.Column).ToDictionary()
         where counts.Values.Max() >= Math.Max(FewestUses, OwnersShare * slot.Count())
         select (slot.Key, counts)).ToDictionary());

    public IEnumerable<Fault> FaultsOf(Description text, KeptWords kept) =>
        from use in Uses(text, kept)
        where Columns.TryGetValue(use.Slot, out var seen) && !seen.ContainsKey(use.Column)
        group Columns[use.Slot].Values.Sum() by use.Column into uses
        select new Fault(FaultKind.Contradicted, uses.Key, MostCertain * uses.Max() / (uses.Max() + 2));

    private static IEnumerable<(string Slot, string Column)> Uses(Description text, KeptWords kept)
    {
        var words = text.Words;
        var columns = (from cell in text.Record.Cells
                       from word in cell.ValueWords
                       where kept.IsSpelled(cell) && kept.IsOfRecords(word.Stem)
                       select (word.Stem, cell.Column)).Distinct().ToLookup(value => value.Stem, value => value.Column);
        var names = text.Record.Cells.SelectMany(cell => cell.NameWords).Select(word => word.Stem).ToHashSet();
        foreach (var (at, word) in words.Index())
        {
            if (names.Contains(word.Stem) || columns[word.Stem].ToList() is not [var column])
                continue;
            if (IsFrame(at + 1) && AreJoined(at))
                yield return ($"_ {words[at + 1].Stem}", column);
            if (IsFrame(at - 1) && IsFrame(at - 2) && AreJoined(at - 1) && AreJoined(at - 2))
                yield return ($"{words[at - 2].Stem} {words[at - 1].Stem} _", column);
        }

        bool IsFrame(int at) => at >= 0 && at < words.Count && !columns.Contains(words[at].Stem);

        bool AreJoined(int left) =>
            !text.Text[words[left].End..words[left + 1].Start].Any(mark => char.IsPunctuation(mark) && mark != '-');
    }
}
