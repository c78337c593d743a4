using System.Buffers;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>
/// Columns with the same two values, such as yes and no. A text names such a column, and the words around that name
/// tell its value. A logistic regression learns those words from the examples.
/// </summary>
/// <param name="Names">For each column, the stem by which texts name it.</param>
/// <param name="Values">The two values. Positive weights speak for the first.</param>
internal sealed record Polarity(Dictionary<string, string> Names, string[] Values, Dictionary<string, double> Weights)
{
    private const int WordsBefore = 7, WordsAfter = 3, Iterations = 300, FewestMentions = 4;
    private const double Decay = 0.9, Rate = 2, Lasso = 0.004;

    private static readonly SearchValues<char> ClauseEnds = SearchValues.Create(".!?;\n。");

    public static List<Polarity> Fit(IReadOnlyList<Description> examples, KeptWords words) =>
    [
        .. from column in examples.SelectMany(example => example.Record.Cells).GroupBy(cell => cell.Column)
           let values = column.Select(cell => cell.Value).Distinct().Order(StringComparer.Ordinal).ToArray()
           let name = column.First().NameWords.Select(word => word.Stem).Where(stem => words.ShareKept(stem) > 0.4)
               .MaxBy(stem => words.ShareKept(stem) * stem.Length)
           let areSaid = column.SelectMany(cell => cell.ValueWords).All(word => words.ShareKept(word.Stem) > 0.5)
           where values.Length == 2 && name is not null && !areSaid
           group (column.Key, name) by (values[0], values[1]) into alike
           select new Polarity(alike.ToDictionary(), [alike.Key.Item1, alike.Key.Item2], []).Fitted(examples),
    ];

    public IEnumerable<Fault> FaultsOf(Description text) =>
        from mention in Mentions(text)
        let wrong = Math.Abs(mention.Label - Probability(mention.Context))
        where wrong > 0.5
        select new Fault(FaultKind.Contradicted, mention.Column, 2 * wrong - 1);

    private Polarity Fitted(IReadOnlyList<Description> examples)
    {
        var mentions = examples.SelectMany(Mentions).ToList();
        var counts = mentions.CountBy(mention => mention.Label).ToDictionary();
        if (counts.Count < 2 || counts.Values.Min() < FewestMentions)
            return this;
        for (var iteration = 0; iteration < Iterations; iteration++)
        {
            var gradient = from mention in mentions
                           let error = (mention.Label - Probability(mention.Context)) / (2 * counts[mention.Label])
                           from feature in mention.Context
                           group error * feature.Value by feature.Key;
            foreach (var feature in gradient.ToList())
            {
                var moved = Weights.GetValueOrDefault(feature.Key) + Rate * feature.Sum();
                Weights[feature.Key] = Math.Sign(moved) * Math.Max(0, Math.Abs(moved) - Rate * Lasso);
            }
        }
        return this with { Weights = Weights.Where(weight => weight.Value != 0).ToDictionary() };
    }

    private double Probability(Dictionary<string, double> context) =>
        1 / (1 + Math.Exp(-context.Sum(feature => feature.Value * Weights.GetValueOrDefault(feature.Key))));

    private IEnumerable<(string Column, int Label, Dictionary<string, double> Context)> Mentions(Description text) =>
        from cell in text.Record.Cells
        where Names.ContainsKey(cell.Column) && Values.Contains(cell.Value)
        from place in Enumerable.Range(0, text.Words.Count)
        where text.Words[place].Stem == Names[cell.Column]
        select (cell.Column, cell.Value == Values[0] ? 1 : 0, ContextOf(text, place));

    // The nearer a word is in the same clause, the more it counts.
    private static Dictionary<string, double> ContextOf(Description text, int place)
    {
        Dictionary<string, double> context = new() { [""] = 1 };
        foreach (var (step, reach) in new[] { (-1, WordsBefore), (1, WordsAfter) })
        {
            var weight = 1.0;
            for (var at = place + step; at >= 0 && at < text.Words.Count && Math.Abs(at - place) <= reach; at += step)
            {
                var left = Math.Min(at, at - step);
                var gap = text.Text.AsSpan(text.Words[left].End..text.Words[left + 1].Start);
                weight *= gap.ContainsAny(ClauseEnds) ? 0 : gap.ContainsAny(",、，") ? Decay / 2 : Decay;
                context.TryAdd((step < 0 ? "before " : "after ") + text.Words[at].Stem, weight);
            }
        }
        return context;
    }
}
