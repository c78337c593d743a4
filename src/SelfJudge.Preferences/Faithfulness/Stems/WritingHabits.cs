namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Judges a text by the stems of its words, as runs of revision 6 do.</summary>
internal sealed record WritingHabits(KeptWords Kept, CuedWords Cued, List<Polarity> Polarities, StemPhrasing Phrasing,
    Slots? Slots = null)
{
    public static WritingHabits Fit(IEnumerable<Description> all)
    {
        List<Description> examples = [.. all];
        var kept = KeptWords.Fit(examples);
        return new(kept, CuedWords.Fit(examples, kept), Polarity.Fit(examples, kept), StemPhrasing.Fit(examples),
            Slots.Fit(examples, kept));
    }

    public List<Fault> FaultsOf(Description text) =>
    [
        .. Kept.FaultsOf(text), .. Cued.FaultsOf(text), .. Polarities.SelectMany(columns => columns.FaultsOf(text)),
        .. Phrasing.FaultsOf(text), .. Slots?.FaultsOf(text, Kept) ?? [],
    ];
}
