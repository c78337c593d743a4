using System.Text.RegularExpressions;
using SelfJudge.Preferences.Faithfulness;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>Takes out of an example the sentences, clauses and phrases that its row does not give.</summary>
internal sealed partial class Trimmer
{
    private const int FewestUses = 3, ShortestSentence = 4, LongestParticle = 4, FewestCells = 2;

    private readonly Grounding _grounding;

    // Words such as "near" and "with", which bring in a value or another fact.
    private readonly HashSet<string> _openers;

    private readonly HashSet<(string, string)> _neighbours;

    public Trimmer(List<RowText> examples)
    {
        _grounding = Grounding.Fit(examples);
        var pairs = examples.Select(_grounding.Lexicon.Align).SelectMany(t => t.Segments.Zip(t.Segments.Skip(1)))
            .ToList();
        _neighbours = [.. pairs.Select(pair => (pair.First.Key, pair.Second.Key))];
        _openers = [.. from pair in pairs
                       where IsParticle(pair.First)
                       group pair.Second.Mention is not null || _grounding.IsUnusual(pair.Second)
                       by pair.First.Key into word
                       where word.Count(opens => opens) >= Math.Max(FewestUses, word.Count() / 3)
                       select word.Key];
    }

    /// <summary>Null if hardly anything is left. Tags stay unless there is nothing between them.</summary>
    public string? Trim(RowText example)
    {
        var text = _grounding.Lexicon.Align(example);
        var kept = text.Sentences.SelectMany(KeptOf).ToHashSet();
        if (AlignedText.CellsOf(kept).Count < Math.Min(FewestCells, example.Cells.Count))
            return null;
        var rest = string.Concat(from segment in text.Segments.Index()
                                 where kept.Contains(segment.Item) || IsLayout(segment.Item)
                                 let start = segment.Index == 0 ? 0 : text.Segments[segment.Index - 1].End
                                 select example.Text[start..segment.Item.End]);
        while (Leftover().IsMatch(rest))
            rest = Leftover().Replace(rest, "");
        return rest.Trim();
    }

    private static bool IsLayout(Segment segment) => Markup.IsTag(segment.Key) || segment.Key == "\n";

    private bool IsParticle(Segment word) =>
        word is { IsWording: true, Key.Length: <= LongestParticle } && !_grounding.IsUnusual(word);

    private IEnumerable<Segment> KeptOf(List<Segment> sentence)
    {
        var outside = Grounding.ClausesOf(sentence).Where(_grounding.IsOutside).Select(clause => clause[0]).ToHashSet();
        var first = sentence.FindIndex(segment => outside.Contains(segment) || _grounding.IsUnusual(segment));
        if (first < 0)
            return sentence;
        var end = CutBefore(sentence, first);
        if (sentence.Take(end).Count(segment => !segment.IsMark) < ShortestSentence - 1)
            return [];
        // A last phrase such as "in Arlington" can follow what is kept, if it was in the same clause.
        var clause = Grounding.ClausesOf(sentence).First(clause => clause.Contains(sentence[first]));
        var goesOn = !sentence[end].EndsClause && clause is [.., var opener, { Mention.IsWhole: true }]
            && _openers.Contains(opener.Key) && _neighbours.Contains((sentence[end - 1].Key, opener.Key));
        List<Segment> kept = [.. sentence.Take(end), .. clause.TakeLast(goesOn ? 2 : 0)];
        return kept.Count(segment => !segment.IsMark) < ShortestSentence ? []
            : kept.Concat(sentence.Where(segment => segment.Key is "." or "!" or "。").TakeLast(1));
    }

    // Where the phrase begins that has a word; 0 if the sentence would state nothing without it.
    private int CutBefore(List<Segment> sentence, int word)
    {
        var value = sentence.FindLastIndex(word, segment => segment.Mention is not null);
        if (value < 0)
            return 0;
        var cut = sentence.FindIndex(value, word - value, segment =>
            segment.EndsClause || _openers.Contains(segment.Key));
        return cut >= 0 ? cut : value == 0 ? 0 : CutBefore(sentence, value - 1);
    }

    // Empty elements, and breaks or blanks that separate nothing.
    [GeneratedRegex(@"<(\w+)[^<>]*>\s*</\1>|\s*<br\s*/?>(?=\s*(<br|</|\z))"
        + @"|(?<=\A|<p>|<li>)(\s+|<br\s*/?>)|(?<=\n\n)\s+")]
    private static partial Regex Leftover();
}
