namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Finds words that state no cell of the row, and are not the examples' usual wording either.</summary>
/// <param name="Stating">For each stem, how often it states a cell.</param>
/// <param name="Wording">For each stem, the examples in which it does not.</param>
internal sealed record Vocabulary(Dictionary<string, double> Stating, Dictionary<string, int> Wording)
{
    private const double CertaintyOfNew = 0.7, CertaintyOfRare = 0.03;

    public static Vocabulary Fit(List<AlignedText> examples)
    {
        // The "of" in a long name is hardly a value, unlike a word that is a whole one.
        var stating = from text in examples
                      from token in text.Tokens.Zip(text.Owners)
                      where token is { First.IsMark: false, Second: not null }
                      group Math.Pow(token.Second!.Words.Count, -2) by token.First.Stem;
        return new(stating.ToDictionary(stem => stem.Key, stem => Math.Round(stem.Sum(), 2)),
            examples.SelectMany(text => StemsOf(text, isStating: false)).CountBy(stem => stem).ToDictionary());
    }

    public IEnumerable<Fault> FaultsOf(AlignedText text)
    {
        var stated = StemsOf(text, isStating: true);
        foreach (var (at, word) in text.Tokens.Index().Where(t => !t.Item.IsMark && text.Owners[t.Index] is null))
        {
            var isDoubled = word.Key.Length > 1 && text.Tokens.ElementAtOrDefault(at - 1)?.Key == word.Key;
            var isRepeated = isDoubled || stated.Contains(word.Stem);
            var isNamed = !isRepeated && CertaintyOf(word) >= Fault.Likely && NamesCellBeside(text, word);
            var certainty = isDoubled ? 1 : isNamed ? 0 : CertaintyOf(word);
            if (certainty > 0)
                yield return new(isRepeated ? FaultKind.Repeated : FaultKind.Unsupported, "", certainty)
                {
                    Place = word.Start..word.End,
                };
        }
    }

    private static HashSet<string> StemsOf(AlignedText text, bool isStating) =>
        [.. text.Tokens.Where((t, at) => !t.IsMark && text.Owners[at] is not null == isStating).Select(t => t.Stem)];

    private static bool NamesCellBeside(AlignedText text, Token word) =>
        AlignedText.CellsOf(text.Sentences.First(sentence => sentence[^1].End > word.Start))
            .SelectMany(cell => Token.OfHeader(cell.Column)).Any(name => name.Stem == word.Stem);

    private double CertaintyOf(Token word)
    {
        var wording = Wording.GetValueOrDefault(word.Stem);
        var stating = Stating.GetValueOrDefault(word.Stem);
        if (stating > wording || word.Kind == TokenKind.Number && wording < 3)
            return Math.Max(Fault.Likely, (stating + 3) / (stating + wording + 3));
        return wording switch
        {
            0 => CertaintyOfNew,
            1 => CertaintyOfRare,
            _ => 0,
        };
    }
}
