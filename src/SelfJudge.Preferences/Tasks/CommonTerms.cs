using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Tasks;

/// <summary>The words and phrases that at least three examples have, in each spelling that a card counts.</summary>
internal sealed class CommonTerms
{
    public const int FewestExamples = 3;

    private const int MostExamples = 2000, LongestRun = 6;

    private readonly Lexicon? _lexicon;
    private readonly Dictionary<string, int> _examples;

    /// <param name="lexicon">Null if the card has no phrases.</param>
    public CommonTerms(IEnumerable<DraftExample> examples, RecordFormat format, Lexicon? lexicon)
    {
        _lexicon = lexicon;
        // Copies of a row, and several texts for it, still tell of one customer.
        _examples = examples.GroupBy(example => example.Input, StringComparer.OrdinalIgnoreCase).TakeLast(MostExamples)
            .SelectMany(same => same.SelectMany(one => TermsOf(new(format.Read(one.Input), one.Answer))).Distinct())
            .CountBy(term => term).ToDictionary();
    }

    public int ExamplesWith(string term) => _examples.GetValueOrDefault(term);

    public bool Has(string term) => ExamplesWith(term) >= FewestExamples;

    /// <summary>The same for words as they are written.</summary>
    public bool HasText(string text) => Has(string.Join(' ', Split(text).Select(token => token.Key)));

    /// <summary>The common ones of some terms. They are sorted, because their order would spell the texts.</summary>
    public HashSet<string> Of(IEnumerable<string> terms, Func<string, bool>? isCommon = null) =>
        [.. terms.Where(isCommon ?? Has).Order(StringComparer.Ordinal)];

    public Dictionary<string, T> Of<T>(Dictionary<string, T> byTerm, Func<string, bool>? isCommon = null) =>
        Of(byTerm.Keys, isCommon).ToDictionary(term => term, term => byTerm[term]);

    private static IEnumerable<string> RunsOf(string[] keys, int longest) =>
        Enumerable.Range(1, longest).SelectMany(length => PhraseCounts.Runs(keys, length));

    private List<Token> Split(string text) => Token.Split(text, _lexicon?.GroupMark ?? ',');

    private List<string> TermsOf(RowText example)
    {
        List<string> terms = [.. example.Cells.SelectMany(cell => Word.Split(cell.Value)).Select(word => word.Stem)];
        if (_lexicon is null)
            return terms;
        foreach (var tokens in example.Cells.Select(cell => cell.Value).Append(example.Text).Select(Split))
        {
            terms.AddRange(RunsOf([.. tokens.Select(token => token.Key)], LongestRun));
            terms.AddRange(RunsOf([.. tokens.Select(token => token.Stem)], longest: 2));
        }
        var text = _lexicon.Align(example);
        var phrases = PhraseCounts.Fit([text]).Phrases.Keys;
        terms.AddRange(phrases.Concat(phrases.SelectMany(phrase => phrase.Split(' '))));
        terms.AddRange(Gap.AllOf(text).Select(gap => gap.Joint));
        terms.AddRange(example.Cells.Select(cell => cell.Column));
        return terms;
    }
}
