namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Words that go with something in a record without standing there, as a code's meaning does.</summary>
/// <param name="Causes">For a word, the cue without which the examples hardly use it.</param>
/// <param name="Effects">For a cell, the words that nearly all examples with that cell use.</param>
internal sealed record CuedWords(Dictionary<string, string> Causes, Dictionary<string, List<string>> Effects)
{
    private const double NearlyAll = 0.85, Chance = 1e-4, Certainty = 0.9;

    public static CuedWords Fit(IReadOnlyList<Description> examples, KeptWords kept)
    {
        var cues = examples.SelectMany(example => example.Record.Cues).CountBy(cue => cue).ToDictionary();
        var facts = examples.SelectMany(example => example.Record.Cells).Where(cell => !kept.IsSpelled(cell))
            .Select(cell => cell.Fact).ToHashSet();
        var uses = from example in examples
                   from word in example.Words
                   where word.Occurrence == 1 && !cues.ContainsKey(word.Stem)
                   group example by word.Stem;
        var links = (from word in uses
                     let count = word.Count()
                     from cue in word.SelectMany(example => example.Record.Cues).CountBy(cue => cue)
                     select (Word: word.Key, Words: count, Cue: cue.Key, Cues: cues[cue.Key], Both: cue.Value))
                         .ToList();
        return new(
            links.Where(link => Implies(link.Words, link.Cues, link.Both)).OrderByDescending(link => link.Both)
                .ThenBy(link => link.Cues).DistinctBy(link => link.Word).ToDictionary(l => l.Word, l => l.Cue),
            links.Where(link => facts.Contains(link.Cue) && Implies(link.Cues, link.Words, link.Both))
                .GroupBy(link => link.Cue, link => link.Word).ToDictionary(cell => cell.Key, cell => cell.ToList()));

        // Nearly all examples with the one have the other, which is otherwise rare, and that is hardly chance.
        bool Implies(int one, int other, int both) => both >= NearlyAll * one && other <= 0.6 * examples.Count
            && Math.Pow((double)other / examples.Count, both) < Chance;
    }

    public IEnumerable<Fault> FaultsOf(Description text) =>
        text.Added.Where(word => Causes.TryGetValue(word.Term, out var cue) && !text.Record.Cues.Contains(cue))
            .Select(word => new Fault(FaultKind.Unsupported, word.Text, Certainty))
            .Concat(from cell in text.Record.Cells
                    where !Effects.GetValueOrDefault(cell.Fact, []).TrueForAll(text.Terms.Contains)
                    select new Fault(FaultKind.Missing, cell.Called, Certainty));
}
