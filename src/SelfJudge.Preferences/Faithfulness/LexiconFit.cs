namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Learns a lexicon in passes, each of which locates more cells than the one before.</summary>
internal static class LexiconFit
{
    private const double CommonShare = 0.15, InflectedShare = 0.15;

    public static Lexicon Of(List<RowText> examples)
    {
        var mark = ",.".MinBy(mark => examples.Sum(example => OwnWords(example, mark).Count()));
        var common = examples.SelectMany(example => OwnWords(example, mark)).CountBy(word => word)
            .Where(word => word.Value > 1 + CommonShare * examples.Count && !char.IsDigit(word.Key[0]));
        var columns = examples.SelectMany(example => example.Cells).GroupBy(cell => cell.Column, cell => cell.Value)
            .ToDictionary(column => column.Key, column => new ColumnWords
            {
                Known = [.. column.Distinct().SelectMany(value => KeysOf(value, mark))],
                Inflects = true,
            });
        var lexicon = WithForms(new(mark, [.. common.Select(word => word.Key)], columns), examples);
        return SynonymFit.AddTo(TruthColumns.AddTo(lexicon, examples), examples);
    }

    private static IEnumerable<string> KeysOf(string text, char mark) =>
        Token.Split(text, mark).Where(token => !token.IsMark).Select(token => token.Key);

    private static IEnumerable<string> OwnWords(RowText example, char mark) =>
        KeysOf(example.Text, mark).Except(example.Cells.SelectMany(cell => KeysOf(cell.Value, mark)));

    private static Lexicon WithForms(Lexicon lexicon, List<RowText> examples)
    {
        var uses = (from text in examples.Select(lexicon.Align)
                    from value in text.Mentions
                    where value.IsWhole
                    let said = value.Places.Select(place => text.Tokens[place!.Value].Key)
                    let isChanged = said.Zip(value.Words, (key, word) => key.Contains(word.Key)).Contains(false)
                    let beside = Aligner.Neighbours(text.Tokens, value.Places[0]!.Value, value.Places[^1]!.Value)
                    select (value.Column, isChanged, beside)).ToLookup(use => use.Column);
        return lexicon.With((name, column) => column with
        {
            Inflects = uses[name].Count(use => use.isChanged) > InflectedShare * uses[name].Count(),
            Neighbours = uses[name].SelectMany(use => use.beside).CountBy(word => word)
                .Where(word => word.Value > 1).ToDictionary(),
        });
    }
}
