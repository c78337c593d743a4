namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Finds the cells that are a yes or a no. A text states such a cell by its column's name.</summary>
internal static class TruthColumns
{
    private const double NamedShare = 0.2;

    public static Lexicon AddTo(Lexicon lexicon, List<RowText> examples)
    {
        var texts = examples.ConvertAll(lexicon.Align);
        var mentions = texts.SelectMany(text => text.Mentions).ToLookup(mention => mention.Column);
        var headers = lexicon.Columns.Keys.SelectMany(Token.OfHeader).CountBy(word => word.Key).ToDictionary();
        lexicon = lexicon.With((name, column) =>
            WithTruths(column, [.. mentions[name]], NamesOf(name, texts, headers)));
        var foreign = from column in lexicon.Columns
                      where column.Value.Truths.Keys.Any(value => ColumnWords.UsualTruth(value) is null)
                      group column.Key by string.Join('\n', column.Value.Truths.Keys);
        // In an unknown spelling, the no is the value that a negation explains better.
        foreach (var alike in foreign)
            lexicon = new[] { lexicon, Flipped(lexicon, [.. alike]) }.MinBy(tried => Misread(tried, examples))!;
        return lexicon;
    }

    private static ColumnWords WithTruths(ColumnWords column, List<Mention> mentions, IEnumerable<string> names)
    {
        var spelled = mentions.GroupBy(mention => mention.Cell.Value.ToLowerInvariant())
            .ToDictionary(value => value.Key, value => 2 * value.Count(mention => mention.IsFound) > value.Count());
        var usual = spelled.Keys.Where(value => ColumnWords.UsualTruth(value) is not null)
            .ToDictionary(value => value, value => ColumnWords.UsualTruth(value) == true);
        // A single letter or digit may also be a size or an amount.
        var areAllTruths = usual.Count == spelled.Count
            && (usual.Keys.Any(value => value.Length > 1) || !spelled.ContainsValue(true));
        if (areAllTruths)
            return new() { Truths = usual, Names = [.. names] };
        if (spelled.Count == 2 && spelled.ContainsValue(false) && names.Any())
        {
            var values = spelled.Keys.Order(StringComparer.Ordinal).ToList();
            return new() { Truths = values.ToDictionary(value => value, values[0].Equals), Names = [.. names] };
        }
        var words = usual.Where(value => value.Key.Length > 1 || !value.Value && !spelled[value.Key]).ToDictionary();
        return words.Count > 0 && names.Any() ? column with { Truths = words, Names = [.. names] } : column;
    }

    // A good name stands once in the texts whose row has the cell, and in no others.
    private static IEnumerable<string> NamesOf(string column, List<AlignedText> texts, Dictionary<string, int> headers)
    {
        var hasCell = texts.ToLookup(text => text.Cells.Any(cell => cell.Column == column));
        var words = Token.OfHeader(column).ConvertAll(word => word.Key);
        var names = from word in words
                    where headers[word] == words.Min(other => headers[other])
                    let fit = Share(hasCell[true], word, uses => uses == 1) - Share(hasCell[false], word, u => u > 0)
                    where fit >= NamedShare
                    orderby word.Length > ColumnWords.ShortestRoot ? fit : fit / 3 descending, word.Length descending
                    select word;
        foreach (var name in names.Where((word, rank) => rank == 0 || word.Length > ColumnWords.ShortestRoot))
            yield return name;
    }

    private static double Share(IEnumerable<AlignedText> texts, string word, Func<int, bool> counts) => texts
        .Select(text => text.Segments.Count(s => ColumnWords.AreForms(word, s.Key, Lexicon.RootOf(word))))
        .Select(uses => counts(uses) ? 1 : 0).DefaultIfEmpty().Average();

    private static Lexicon Flipped(Lexicon lexicon, HashSet<string> columns) =>
        lexicon.With((name, column) => !columns.Contains(name) ? column
            : column with { Truths = column.Truths.ToDictionary(value => value.Key, value => !value.Value) });

    private static int Misread(Lexicon lexicon, List<RowText> examples)
    {
        var texts = examples.ConvertAll(lexicon.Align);
        var negation = Negation.Fit(texts);
        return texts.Sum(text => negation.FaultsOf(text).Count()) + negation.Targets.Count;
    }
}
