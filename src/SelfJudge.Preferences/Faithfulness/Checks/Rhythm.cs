namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Finds a text that is stiffer than the examples, as in "It is … It has … It is …".</summary>
/// <param name="CellsOfSentence">How many cells the examples state in a sentence, on average.</param>
/// <param name="Echoing">The share of the examples in which two sentences open alike.</param>
internal sealed record Rhythm(double CellsOfSentence, double Echoing)
{
    private const int OpeningWords = 3;
    private const double Certainty = 0.5;

    public static Rhythm Fit(List<AlignedText> examples) => new(
        Math.Max(1, examples.Sum(CellsOf) / Math.Max(1.0, examples.Sum(text => text.Sentences.Count))),
        examples.Average(text => Echoes(text).Any() ? 1 : 0));

    public IEnumerable<Fault> FaultsOf(AlignedText text)
    {
        var usual = (int)Math.Ceiling(CellsOf(text) / CellsOfSentence);
        var surplus = text.Sentences.Skip(usual).Select(sentence => FaultOf(sentence, Certainty));
        return surplus.Concat(Echoes(text).Select(sentence => FaultOf(sentence, Certainty * (1 - Echoing))));
    }

    private static int CellsOf(AlignedText text) => AlignedText.CellsOf(text.Segments).Count;

    private static IEnumerable<List<Segment>> Echoes(AlignedText text) => text.Sentences
        .GroupBy(sentence => string.Join(' ', sentence.Take(OpeningWords).Select(segment => segment.Key)))
        .SelectMany(alike => alike.Skip(1));

    private static Fault FaultOf(List<Segment> sentence, double certainty) =>
        new(FaultKind.Phrasing, "", certainty) { Place = sentence[0].Start..sentence[^1].End };
}
