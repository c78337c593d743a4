namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Which words of a record the examples repeat, and which words they add.</summary>
/// <param name="Asked">For each term, the examples whose record has it.</param>
/// <param name="Kept">Those of them whose text has it too.</param>
/// <param name="Added">The examples whose text has it although their record does not.</param>
/// <param name="KeptOfNew">For each column, the share of words never seen before that a text keeps.</param>
internal sealed record KeptWords(int Examples, Dictionary<string, int> Asked, Dictionary<string, int> Kept,
    Dictionary<string, int> Added, Dictionary<string, double> KeptOfNew)
{
    // A word that nobody has used may be harmless, unlike one that belongs to another record.
    private const double CertaintyOfNew = 0.45;

    public static KeptWords Fit(IReadOnlyList<Description> examples)
    {
        var asked = Count(examples.SelectMany(example => example.Record.Terms));
        var values = from example in examples
                     from cell in example.Record.Cells
                     from word in cell.ValueWords
                     group (IsRare: asked[word.Stem] <= 2, Kept: example.Terms.Contains(word.Stem) ? 1.0 : 0)
                     by cell.Column;
        return new(examples.Count, asked,
            Count(examples.SelectMany(example => example.Record.Terms.Intersect(example.Terms))),
            Count(examples.SelectMany(example => example.Added).Select(word => word.Term)),
            values.ToDictionary(column => column.Key, column => column.Where(word => word.IsRare)
                .Select(word => word.Kept).Append(column.Average(word => word.Kept)).Average()));
    }

    public IEnumerable<Fault> FaultsOf(Description text)
    {
        foreach (var (cell, word, share) in Expected(text.Record).Where(each => !text.Terms.Contains(each.Word.Term)))
            yield return new(FaultKind.Missing, cell.Column == "" ? word.Text : cell.Column, share);
        foreach (var word in text.Added)
        {
            var added = Added.GetValueOrDefault(word.Term);
            var kept = Kept.GetValueOrDefault(word.Stem);
            if (text.Record.Terms.Contains(word.Stem) && IsOfRecords(word.Stem))
                yield return new(FaultKind.Repeated, word.Text, Math.Max(0, 1 - 2.0 * added / (kept + 1)));
            else if (word.Occurrence > 1)
                yield return new(FaultKind.Repeated, word.Text, CertaintyOfNew / (1 + added));
            else
                yield return new(FaultKind.Unsupported, word.Text,
                    kept > 5 * added && IsOfRecords(word.Stem) ? kept / (kept + added + 0.5)
                        : CertaintyOfNew / (1 + added));
        }
    }

    /// <summary>The share of texts that keep a word of their record.</summary>
    public double ShareKept(string term, double ofNew = 0) =>
        (Kept.GetValueOrDefault(term) + ofNew) / (Asked.GetValueOrDefault(term) + 1);

    /// <summary>Whether texts mostly give a cell's value in its own words, unlike a yes or a code.</summary>
    public bool IsSpelled(RecordCell cell) => cell.ValueWords.Exists(word => ShareKept(word.Stem, OfNew(cell)) > 0.6);

    // Demanding a column's name beside its value would teach phrases such as "a rating of low".
    private IEnumerable<(RecordCell Cell, Word Word, double Share)> Expected(RecordText record) =>
        from cell in record.Cells
        from asked in IsSpelled(cell) ? cell.ValueWords : [.. cell.NameWords, .. cell.ValueWords]
        let word = asked with { Occurrence = asked.Occurrence - NamesBefore(asked, record) }
        let first = ShareKept(word.Stem, OfNew(cell))
        let share = word.Occurrence == 1 ? first : ShareKept(word.Term, first)
        where share > 0.5
        select (cell, word, share);

    // "food: fast food" asks for that word once.
    private int NamesBefore(Word word, RecordText record) => record.Cells.Where(IsSpelled)
        .Sum(cell => cell.NameWords.Count(name => name.Stem == word.Stem && name.Start < word.Start));

    private double OfNew(RecordCell cell) =>
        KeptOfNew.TryGetValue(cell.Column, out var own) ? own : KeptOfNew.Values.DefaultIfEmpty().Average();

    /// <summary>False for words such as "the" and "of", which texts use whatever their record says.</summary>
    public bool IsOfRecords(string stem) =>
        Added.GetValueOrDefault(stem) <= 0.3 * (Examples - Asked.GetValueOrDefault(stem));

    private static Dictionary<string, int> Count(IEnumerable<string> terms) => terms.CountBy(t => t).ToDictionary();
}
