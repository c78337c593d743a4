using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>
/// Judges a text by locating each cell of its row in it. All that it expects comes from the examples, so no rule knows
/// a language or a trade.
/// </summary>
/// <param name="QuotesRows">Whether examples write cells as their record does.</param>
internal sealed record CellHabits(RecordFormat Format, Lexicon Lexicon, Dictionary<string, Coverage> Columns,
    Negation Negation, Vocabulary Vocabulary, Frames Frames, PhraseCounts Phrasing, Collocations Collocations,
    Rhythm Rhythm, bool QuotesRows)
{
    public Spelling Spelling { get; init; } = new([]);

    public CorrectedSentences Corrected { get; init; } = CorrectedSentences.None;

    /// <summary>Null unless the model has learned single sentences.</summary>
    public SentencePatterns? Sentences { get; init; }

    public static CellHabits Fit(RecordFormat format, List<RowText> examples)
    {
        var lexicon = LexiconFit.Of(examples);
        var texts = examples.ConvertAll(lexicon.Align);
        var columns = texts.SelectMany(text => text.Mentions).GroupBy(mention => mention.Column)
            .ToDictionary(column => column.Key, Coverage.Fit);
        return new(format, lexicon, columns, Negation.Fit(texts), Vocabulary.Fit(texts), Frames.Fit(texts),
            PhraseCounts.Fit(texts), Collocations.Fit(texts), Rhythm.Fit(texts), texts.Exists(Quotes))
        {
            Spelling = Spelling.Fit(texts),
        };
    }

    public List<Fault> FaultsOf(string record, string text) => FaultsOf(new RowText(Format.Read(record), text));

    public List<Fault> FaultsOf(RowText written) => FaultsIn(Lexicon.Align(written));

    public List<Fault> FaultsIn(AlignedText text)
    {
        List<Fault> faults =
        [
            .. text.Mentions.SelectMany(mention => CoverageOf(mention).FaultsOf(mention)),
            .. Negation.FaultsOf(text),
            .. Negation.FalseContrastsOf(text),
            .. Frames.FaultsOf(text),
            .. Vocabulary.FaultsOf(text),
            .. Phrasing.FaultsOf(text),
            .. Phrasing.SplicesOf(text),
            .. Collocations.FaultsOf(text),
            .. Spelling.FaultsOf(text),
            .. Corrected.FaultsOf(text),
            .. Rhythm.FaultsOf(text),
        ];
        if (!QuotesRows && Quotes(text))
            faults.Add(new(FaultKind.Copied, "", 1));
        return FaultQuotes.AddTo(faults, text);
    }

    /// <summary>The cells that a text must state, because most examples do.</summary>
    public List<Cell> Needed(IReadOnlyList<Cell> row) =>
        [.. Lexicon.Align(new(row, "")).Mentions.Where(m => CoverageOf(m).Needs(m)).Select(m => m.Cell).Distinct()];

    private static bool Quotes(AlignedText text) => text.Cells.Any(cell => cell.Column != ""
        && text.Text.Contains(RecordFormat.Plain([cell]), StringComparison.OrdinalIgnoreCase));

    private Coverage CoverageOf(Mention mention) => Columns.GetValueOrDefault(mention.Column, Coverage.Unseen);
}
