using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>The texts from which one adapter learns to write both whole rows and single sentences.</summary>
internal static class Curriculum
{
    public const int Size = Texts + Sentences;

    private const int Texts = 128, Sentences = 224, Attempts = 6;
    private const double AllowedOddness = 0.8;

    /// <summary>Whole texts and sentences that are made from the examples, with other rows' values.</summary>
    /// <param name="rows">Rows without a text. None may be held out.</param>
    public static List<RowText> Of(CellHabits habits, List<RowText> examples, IEnumerable<IReadOnlyList<Cell>> rows,
        ulong seed)
    {
        var random = new CounterRandom(seed);
        var swaps = new ValueSwaps(habits.Lexicon, examples, rows);
        var sentences = ExampleSentences.Of(habits, examples, habits.Sentences!.Subject);
        var texts = examples.Select(example => Passage.Of(habits, example.Cells, example.Text));
        return [.. Varied([.. texts.Where(text => text.IsSound)], Texts), .. Varied(sentences, Sentences)];

        IEnumerable<RowText> Varied(List<Passage> all, int count)
        {
            // A rare word may belong to one row, as "unfortunately" does, and be wrong beside other values.
            var plain = all.OrderBy(passage => passage.RareWords)
                .TakeWhile((passage, rank) => passage.RareWords == 0 || 4 * rank < 3 * all.Count).ToList();
            return Balanced(plain, count, habits.Lexicon).Select(Vary);
        }

        // The judge has the last word on whether the new values fit their places.
        RowText Vary(Passage passage)
        {
            var original = new RowText(passage.Cells, passage.Text);
            return Enumerable.Range(0, Attempts).Select(_ => swaps.Vary(original, random))
                .FirstOrDefault(varied => Passage.Of(habits, varied.Cells, varied.Text) is { IsSound: true } judged
                    && judged.Oddness <= passage.Oddness + AllowedOddness, original);
        }
    }

    // A passage comes more often if it has a rare kind of cell, such as a long list, or several of yes and no.
    private static IEnumerable<Passage> Balanced(List<Passage> passages, int count, Lexicon lexicon)
    {
        var kinds = passages.ConvertAll(passage => lexicon.Align(new(passage.Cells, "")).Mentions
            .CountBy(item => (item.Column, item.Truth)).ToList());
        var uses = kinds.SelectMany(own => own).CountBy(kind => kind).ToDictionary();
        var turns = from passage in passages.Zip(kinds)
                    let interval = Math.Sqrt(2 + passage.Second.Select(kind => uses[kind]).Append(count).Min())
                        / Math.Max(1, passage.Second.Count(kind => kind.Key.Truth is not null))
                    from turn in Enumerable.Range(0, count)
                    orderby (turn + 0.5) * interval
                    select passage.First;
        return turns.Take(count);
    }
}
