namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Finds what a text leaves out of one column's value, or puts in another order.</summary>
/// <param name="Kept">The share of its words that the examples state.</param>
/// <param name="Exceptions">That share for the words that are needed where most are not, or the reverse.</param>
/// <param name="Orders">The orders in which examples give a value's numbers, as they do for a date.</param>
/// <param name="StaysWhole">Whether the examples keep a value's words together.</param>
internal sealed record Coverage(double Kept, Dictionary<string, double> Exceptions, HashSet<string> Orders,
    bool StaysWhole)
{
    private const double Needed = 0.5, WeightOfColumn = 1.5, NearlyAlways = 0.97;
    private const int FewestOmissions = 4;

    /// <summary>For a column that no example has.</summary>
    public static Coverage Unseen { get; } = new(Fault.Likely, [], [], StaysWhole: false);

    public static Coverage Fit(IEnumerable<Mention> mentions)
    {
        var words = mentions.SelectMany(mention => mention.Words.Zip(mention.Places))
            .ToLookup(word => word.First.Key, word => word.Second is null ? 0 : 1);
        var kept = words.Average(word => word.Average());
        var exceptions = from word in words
                         let share = (word.Sum() + WeightOfColumn * kept) / (word.Count() + WeightOfColumn)
                         where share > Needed != kept > Needed
                         // A few texts that seem to lack it may say it in other words.
                         where share > Needed || word.Sum() == 0 || word.Count() - word.Sum() >= FewestOmissions
                         select (word.Key, share);
        var complete = mentions.Where(IsComplete).ToList();
        var orders = mentions.Select(OrderOf).OfType<string>().CountBy(order => order)
            .Where(order => order.Value > 0.1 * mentions.Count());
        return new(kept, exceptions.ToDictionary(), [.. orders.Select(order => order.Key)],
            complete.Count(mention => mention.IsWhole) > NearlyAlways * complete.Count);
    }

    /// <summary>Whether most examples would state some of it.</summary>
    public bool Needs(Mention mention) => mention.Words.Exists(word => ShareOf(word) > Needed);

    public IEnumerable<Fault> FaultsOf(Mention mention)
    {
        var lost = mention.Words.Where((word, at) => mention.Places[at] is null && ShareOf(word) > Needed).ToList();
        var subject = mention.Column == "" ? string.Join(' ', lost.Select(word => word.Text)) : mention.Column;
        // Half of a value is better than none of it.
        foreach (var (rank, word) in lost.Index())
            yield return new(FaultKind.Missing, subject, rank == 0 ? Math.Max(Fault.Likely, ShareOf(word)) : 0.2);
        if (mention.Column == "" || mention.IsWhole)
            yield break;
        if (OrderOf(mention) is { } order && (Orders.Count > 0 ? !Orders.Contains(order) : !IsAscending(order)))
            yield return new(FaultKind.Contradicted, subject, 1);
        else if (StaysWhole && IsComplete(mention))
            yield return new(FaultKind.Contradicted, subject, Fault.Likely);
    }

    private static bool IsComplete(Mention mention) => mention.Words.Count > 1 && !mention.Places.Contains(null);

    private static bool IsAscending(string order) => order.Order().SequenceEqual(order);

    // Such as "cba"; null unless the text has several numbers of the value, all of them, and no two are equal.
    private static string? OrderOf(Mention mention)
    {
        var numbers = mention.Words.Zip(mention.Places).Where(word => word.First.Kind == TokenKind.Number).ToList();
        var found = numbers.Where(number => number.Second is not null).DistinctBy(number => number.First.Key);
        return numbers.Count < 2 || found.Count() < numbers.Count ? null
            : string.Concat(numbers.Index().OrderBy(number => number.Item.Second).Select(n => (char)('a' + n.Index)));
    }

    private double ShareOf(Token word) => Exceptions.GetValueOrDefault(word.Key, Kept);
}
