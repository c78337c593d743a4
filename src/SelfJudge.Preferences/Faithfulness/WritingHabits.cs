namespace SelfJudge.Preferences.Faithfulness;

/// <summary>What the examples show about writing a text from a record. No rule knows a language or a trade.</summary>
internal sealed record WritingHabits(KeptWords Kept, CuedWords Cued, List<Polarity> Polarities, Phrasing Phrasing,
    Slots? Slots = null)
{
    // The counts travel with every request to a judge.
    private const int MostExamples = 500;

    public static WritingHabits Fit(IEnumerable<Description> all)
    {
        List<Description> examples = [.. all.TakeLast(MostExamples)];
        var kept = KeptWords.Fit(examples);
        return new(kept, CuedWords.Fit(examples, kept), Polarity.Fit(examples, kept), Phrasing.Fit(examples),
            Slots.Fit(examples, kept));
    }

    public List<Fault> FaultsOf(Description text) =>
    [
        .. Kept.FaultsOf(text), .. Cued.FaultsOf(text), .. Polarities.SelectMany(columns => columns.FaultsOf(text)),
        .. Phrasing.FaultsOf(text), .. Slots?.FaultsOf(text, Kept) ?? [],
    ];
}
