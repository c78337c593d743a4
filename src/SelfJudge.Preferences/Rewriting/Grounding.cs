using SelfJudge.Preferences.Faithfulness;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>Tells the parts of a text that its row gives from those that a model would have to invent.</summary>
/// <param name="Stock">The stems that nearly all examples have. They are no invention.</param>
/// <param name="Usual">The stems with which several examples state their cells.</param>
/// <param name="CapitalsAreNames">False where usual words have capitals too, as German nouns do.</param>
internal sealed record Grounding(Lexicon Lexicon, HashSet<string> Stock, HashSet<string> Usual, bool CapitalsAreNames)
{
    /// <summary>Texts written from their rows have a few percent outside them, and shops' texts over a third.</summary>
    public const double MuchOutside = 0.2;

    private const double StockShare = 0.8, UsualShare = 0.05, ShareBesideCells = 0.75;
    private const int FewestUses = 3, ShortestQuote = 4, LongestQuote = 8;

    public static Grounding Fit(List<RowText> examples)
    {
        var lexicon = LexiconFit.Of(examples);
        var texts = examples.ConvertAll(lexicon.Align);
        var (stating, wording) = Vocabulary.Fit(texts);
        var stock = wording.Keys.Where(stem => wording[stem] >= StockShare * texts.Count).ToHashSet();
        var inner = texts.SelectMany(ClausesOf).SelectMany(clause => clause.Skip(1)).Where(word => word.IsWording)
            .ToLookup(word => word.Token.Stem, word => char.IsUpper(word.Token.Text[0]));
        var capitals = inner.Where(stem => !stem.Contains(false)).Select(stem => stem.Key).ToHashSet();
        var areNames = 2 * capitals.Sum(stem => wording[stem] >= 0.15 * texts.Count ? wording[stem] : 0)
            <= capitals.Sum(stem => wording[stem]);
        var beside = texts.SelectMany(text => ClausesOf(text).Where(StatesCell).SelectMany(clause => clause)
            .Where(segment => segment is { IsWording: true, Token.Kind: not TokenKind.Number })
            .Select(word => word.Token.Stem).Distinct());
        var usual = beside.CountBy(stem => stem).Where(stem => IsParticle(stem.Key) || IsUsual(stem.Key, stem.Value));
        return new(lexicon, stock, [.. usual.Select(stem => stem.Key), .. stock], areNames);

        bool IsParticle(string stem) => lexicon.Common.Contains(stem) && stem.Length <= ColumnWords.ShortestRoot;

        // A name, a value of other rows, or a word that often stands without a cell, says something by itself.
        bool IsUsual(string stem, int uses) => uses >= Math.Max(FewestUses, UsualShare * texts.Count)
            && uses >= ShareBesideCells * wording[stem] && uses > 2 * stating.GetValueOrDefault(stem)
            && !(areNames && capitals.Contains(stem));
    }

    public static IEnumerable<List<Segment>> ClausesOf(List<Segment> sentence)
    {
        List<List<Segment>> clauses = [[]];
        foreach (var segment in sentence)
            if (segment.EndsClause)
                clauses.Add([]);
            else if (!segment.IsMark)
                clauses[^1].Add(segment);
        return clauses.Where(clause => clause.Count > 0);
    }

    /// <summary>The share of some texts' words that surely say what their rows do not.</summary>
    public double ShareOutside(IEnumerable<RowText> texts)
    {
        var clauses = texts.Select(Lexicon.Align).SelectMany(ClausesOf).ToList();
        return clauses.Sum(clause => OutsideOf(clause).Count) / Math.Max(1.0, clauses.Sum(clause => clause.Count));
    }

    /// <summary>The phrases of a text that its row may not give, the clearest first.</summary>
    public IEnumerable<string> Unsupported(RowText written)
    {
        var text = Lexicon.Align(written);
        return from clause in ClausesOf(text)
               let outside = OutsideOf(clause)
               let first = outside is [var start, ..] ? clause.IndexOf(start) : clause.FindIndex(IsUnusual)
               where first >= 0
               orderby Math.Min(outside.Count, ShortestQuote) descending
               select text.TextOf([.. clause.Skip(first - 1).Take(LongestQuote)]);
    }

    /// <summary>Whether a clause states no cell, and is no stock phrase either.</summary>
    public bool IsOutside(List<Segment> clause) =>
        !StatesCell(clause) && !clause.TrueForAll(word => Stock.Contains(word.Token.Stem));

    public bool IsUnusual(Segment segment) => segment.IsWording && !Usual.Contains(segment.Token.Stem);

    private static IEnumerable<List<Segment>> ClausesOf(AlignedText text) => text.Sentences.SelectMany(ClausesOf);

    // Any text has some short word of a long cell.
    private static bool StatesCell(List<Segment> clause) => clause.Exists(segment => segment.Mention is { } said
        && (said.IsWhole || said.Truth is not null || segment.End - segment.Start > ColumnWords.ShortestRoot));

    // All of it, or the wording from just before a name or number of its own up to the next cell.
    private List<Segment> OutsideOf(List<Segment> clause)
    {
        if (IsOutside(clause))
            return clause;
        var facts = clause.Index().Where(word => IsUnusual(word.Item) && (word.Item.Token.Kind == TokenKind.Number
            || CapitalsAreNames && word.Index > 0 && char.IsUpper(word.Item.Token.Text[0])));
        return [.. facts.SelectMany(fact => clause.Skip(fact.Index - 1).SkipWhile(word => !word.IsWording)
            .TakeWhile(word => word.IsWording)).Distinct()];
    }
}
