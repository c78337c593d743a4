namespace SelfJudge.Preferences.Faithfulness;

/// <summary>
/// Finds a value beside a word that suits only other values of its column, as in "a excellent" or "attracts pots".
/// </summary>
/// <param name="Values">For a column, and for it with a word on one side, how often each value stands there.</param>
internal sealed record Collocations(Dictionary<string, Dictionary<string, int>> Values)
{
    private const int FewestUses = 3;
    private const double FewestExpected = 2, SureExpected = 4, Chance = 0.02;

    public static Collocations Fit(List<AlignedText> examples) => new(
        (from use in examples.SelectMany(UsesOf)
         group use.Value by use.Context into context
         let counts = context.CountBy(value => value).ToDictionary()
         where context.Count() >= FewestUses * counts.Count
         select (context.Key, counts)).ToDictionary());

    public IEnumerable<Fault> FaultsOf(AlignedText text) =>
        from use in UsesOf(text)
        where Values.ContainsKey(use.Segment.Key)
            && Values.GetValueOrDefault(use.Context)?.ContainsKey(use.Value) == false
        let certainty = CertaintyOf(use.Value, Values[use.Segment.Key], Values[use.Context])
        where certainty > 0
        select new Fault(FaultKind.Phrasing, "", certainty) { Place = use.Segment.Start..use.Segment.End };

    private static double CertaintyOf(string value, Dictionary<string, int> ofColumn, Dictionary<string, int> here)
    {
        double all = ofColumn.Values.Sum();
        var uses = here.Values.Sum();
        if (here.Count == 1 && Math.Pow(ofColumn.GetValueOrDefault(here.Keys.Single()) / all, uses) < Chance)
            return 1;
        var expected = uses * ofColumn.GetValueOrDefault(value) / all;
        return expected < FewestExpected ? 0 : Math.Min(1, expected / SureExpected);
    }

    private static IEnumerable<(Segment Segment, string Context, string Value)> UsesOf(AlignedText text)
    {
        foreach (var (at, segment) in text.Segments.Index().Where(each => each.Item.Mention is { IsWhole: true }))
        {
            var value = segment.Mention!.Value.ToLowerInvariant();
            yield return (segment, segment.Key, value);
            if (text.Segments.ElementAtOrDefault(at - 1) is { IsWording: true } before)
                yield return (segment, $"{before.Key} {segment.Key}", value);
            if (text.Segments.ElementAtOrDefault(at + 1) is { IsWording: true } after)
                yield return (segment, $"{segment.Key} {after.Key}", value);
        }
    }
}
