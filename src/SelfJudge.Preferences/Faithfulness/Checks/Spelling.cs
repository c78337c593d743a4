namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Finds a value that is recognizable but garbled, as in "slightly mad studios" or "M (for Mature".</summary>
/// <param name="Variants">For a column whose values the examples mostly copy, the other spellings that they use.
/// </param>
internal sealed record Spelling(Dictionary<string, HashSet<string>> Variants)
{
    private const double MostRespelled = 0.3;

    private static readonly string[] Brackets = ["()", "[]", "（）", "「」"];

    public static Spelling Fit(List<AlignedText> examples) => new(
        (from text in examples
         from value in ValuesOf(text)
         group VariantsOf(value, text).ToList() by value.Column into column
         where column.Count(variants => variants.Count > 0) <= MostRespelled * column.Count()
         select (column.Key, column.SelectMany(variants => variants, (_, word) => word.Key).ToHashSet()))
        .ToDictionary());

    public IEnumerable<Fault> FaultsOf(AlignedText text)
    {
        var garbled = from value in ValuesOf(text)
                      where Variants.ContainsKey(value.Column)
                      from word in VariantsOf(value, text).Where(w => !Variants[value.Column].Contains(w.Key)).Take(1)
                      select word;
        return garbled.Concat(LoneBrackets(text))
            .Select(token => new Fault(FaultKind.Phrasing, "", 1) { Place = token.Start..token.End });
    }

    private static IEnumerable<Mention> ValuesOf(AlignedText text) =>
        text.Mentions.Where(mention => mention is { Truth: null, Column: not "", IsFound: true });

    // Words that have lost a capital, changed their ending, or moved ahead of an earlier word.
    private static IEnumerable<Token> VariantsOf(Mention value, AlignedText text) =>
        from word in value.Words.Index()
        let place = value.Places[word.Index]
        where place is not null && word.Item.Kind == TokenKind.Word
        let said = text.Tokens[place.Value]
        where said.Key != word.Item.Key || char.IsUpper(word.Item.Text[0]) && char.IsLower(said.Text[0])
            || value.Places.ElementAtOrDefault(word.Index - 1) > place
        select said;

    private static IEnumerable<Token> LoneBrackets(AlignedText text) =>
        from pair in Brackets
        where IsUnclosed(text.Text, pair) && !text.Cells.Any(cell => IsUnclosed(cell.Value, pair))
        from bracket in text.Tokens.Where(token => token.Text[0] == pair[0]).TakeLast(1)
        select bracket;

    private static bool IsUnclosed(string text, string pair) =>
        text.AsSpan().Count(pair[0]) > text.AsSpan().Count(pair[1]);
}
