using MathNet.Numerics.Distributions;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Learns the phrases that stand for a value: a code's meaning, a translation or a paraphrase.</summary>
internal static class SynonymFit
{
    private const int LongestPhrase = 3, MostWordsOfValue = 12;
    private const double Precision = 0.8, Chance = 0.1, ChanceOfExpected = 0.3, MostRows = 0.7, FewestStated = 0.4;

    public static Lexicon AddTo(Lexicon lexicon, List<RowText> examples)
    {
        var texts = examples.ConvertAll(lexicon.Align);
        var negation = Negation.Fit(texts);
        var phrases = texts.ConvertAll(text => PhrasesOf(text).Where(p => !negation.IsNegator(p)).ToHashSet());
        var users = phrases.Index().SelectMany(text => text.Item, (text, phrase) => (phrase, text.Index))
            .ToLookup(use => use.phrase, use => use.Index);
        var rivals = users.CountBy(phrase => phrase.Count()).ToDictionary();
        var words = from text in texts.Index()
                    let misread = negation.FaultsOf(text.Item).Select(fault => fault.Subject).ToHashSet()
                    from cell in text.Item.Mentions.GroupBy(mention => mention.Cell)
                    where cell.Sum(mention => mention.Words.Count) <= MostWordsOfValue
                    from mention in cell
                    from word in mention.Words.Index()
                    let isMisread = mention.Truth is not null && misread.Contains(mention.Column)
                    group (text.Index, IsUnsaid: isMisread || mention.Places[word.Index] is null)
                    by (mention.Column, word.Item.Key);
        var found = words.ToLookup(word => word.Key.Column, word =>
            (word.Key.Key, Phrases: Explain(word.Key.Column, word.Key.Key, word)));
        var extended = lexicon.With((name, column) =>
            column with { Synonyms = found[name].Where(word => word.Phrases.Count > 0).ToDictionary() });
        // A phrase that goes with a price, which texts never state, belongs to the product instead.
        var stated = examples.SelectMany(example => extended.Align(example).Mentions)
            .ToLookup(mention => mention.Column, mention => mention.IsFound || mention.Truth == false ? 1 : 0);
        return extended.With((name, own) =>
            stated[name].Sum() < FewestStated * stated[name].Count() ? lexicon.Of(name) : own);

        // Of a phrase's uses, so many fall into these texts.
        double ChanceOf(int hits, int uses, int among) => Hypergeometric.PMF(texts.Count, among, uses, hits);

        // Takes the phrase that explains most of the texts which lack the word, as long as that is hardly chance.
        List<string> Explain(string column, string key, IEnumerable<(int Index, bool IsUnsaid)> uses)
        {
            var rows = uses.Select(use => use.Index).ToHashSet();
            var unsaid = uses.Where(use => use.IsUnsaid).Select(use => use.Index).ToHashSet();
            var namesOfOthers = lexicon.Columns.Where(other => other.Key != column)
                .SelectMany(other => other.Value.Names).Except(lexicon.Of(column).Names).ToHashSet();
            // Writers who state a no have hardly left it out of the only two other texts, so less proof is enough.
            var isExpected = key == ColumnWords.No && unsaid.Count == 2 && rows.Count > 2;
            List<string> synonyms = [];
            var best = from phrase in unsaid.SelectMany(text => phrases[text]).CountBy(phrase => phrase)
                       where phrase.Value >= (isExpected || char.IsDigit(key[0]) ? 2 : 3)
                       where 3 * phrase.Value >= unsaid.Count
                       let all = users[phrase.Key]
                       where all.Count(rows.Contains) >= Precision * all.Count() && 2 * phrase.Value > all.Count()
                       where rows.Count <= MostRows * texts.Count || phrase.Value >= Precision * rows.Count
                       let chance = ChanceOf(phrase.Value, all.Count(), unsaid.Count) * rivals[all.Count()]
                       where chance < (isExpected ? ChanceOfExpected : Chance)
                       let parts = phrase.Key.Split(' ')
                       where !namesOfOthers.Overlaps(parts)
                       orderby phrase.Value descending, parts.Count(lexicon.Common.Contains), parts.Length descending
                       select phrase.Key;
            while (best.FirstOrDefault() is { } phrase)
            {
                synonyms.Add(phrase);
                unsaid.ExceptWith(users[phrase]);
            }
            return synonyms;
        }
    }

    private static IEnumerable<string> PhrasesOf(AlignedText text) =>
        from start in Enumerable.Range(0, text.Segments.Count)
        let run = text.Segments.Skip(start).Take(LongestPhrase)
            .TakeWhile(segment => segment.IsWording || segment.Mention?.Truth is not null).ToList()
        from length in Enumerable.Range(1, run.Count)
        where run.Take(length).Any(segment => segment.IsWording)
        select string.Join(' ', run.Take(length).Select(segment => segment.Key));
}
