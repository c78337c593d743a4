namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Finds a few words that no example puts side by side.</summary>
/// <param name="Phrases">How often each run of words and marks occurs.</param>
internal sealed record PhraseCounts(Dictionary<string, int> Phrases)
{
    private const string End = ".", Values = "[]";
    private const double OddnessOfSplice = 0.8;

    private Dictionary<string, double> SettledAfter => field ??= Settled(Beginning);

    private Dictionary<string, double> SettledBefore => field ??= Settled(Ending);

    // The commonest word after values is mostly the noun for the thing itself, such as "game".
    private string Noun => field ??= Phrases.Where(phrase => phrase.Key.Split(' ') is [_, _, Values, _])
        .GroupBy(phrase => phrase.Key.Split(' ')[^1], phrase => phrase.Value).MaxBy(uses => uses.Sum())?.Key ?? "";

    public static PhraseCounts Fit(List<AlignedText> examples) =>
        new(examples.SelectMany(text => PhrasesOf(text).Concat(SurroundingsOf(text))).CountBy(phrase => phrase.Keys)
            .ToDictionary());

    public static IEnumerable<string> Runs(string[] tokens, int length) =>
        tokens.Skip(length - 1).Select((_, start) => string.Join(' ', tokens, start, length));

    public IEnumerable<Fault> FaultsOf(AlignedText text) =>
        from phrase in PhrasesOf(text)
        where !Phrases.ContainsKey(phrase.Keys)
        let keys = phrase.Keys.Split(' ')
        // A column that no example has cannot have usual neighbours.
        where keys.All(key => key is not ['[', _, ..] || Knows(key))
        let odd = keys switch
        {
            [var one, var other] when one == other => 1,
            [[not '[', ..], ['[', _, ..], End] when Phrases.TryGetValue(Beginning(phrase.Keys), out var uses) =>
                1 - 0.5 / (uses + 1),
            [.., End] => Abruptness(phrase.Keys),
            _ => Oddness(phrase.Keys) / (keys.Length - 1),
        }
        where odd > 0
        select new Fault(FaultKind.Phrasing, "", odd) { Place = phrase.Place };

    /// <summary>
    /// Finds a phrase that enters a value like one example and leaves it like another: "is a side view game" and
    /// "offers a side view perspective" give "is a side view perspective".
    /// </summary>
    public IEnumerable<Fault> SplicesOf(AlignedText text) =>
        from phrase in SurroundingsOf(text)
        where !Phrases.ContainsKey(phrase.Keys) && Knows(Ending(phrase.Keys)) && MixesKinds(phrase.Keys)
        select new Fault(FaultKind.Phrasing, "", OddnessOfSplice) { Place = phrase.Place };

    public bool Knows(string word) => SettledBefore.ContainsKey(word);

    // Three words count half, and only where both of their pairs are known, so that no place is blamed twice.
    public double Oddness(string phrase)
    {
        if (Phrases.ContainsKey(phrase))
            return 0;
        var (beginning, ending) = (Beginning(phrase), Ending(phrase));
        var odd = (SettledAfter.GetValueOrDefault(beginning) + SettledBefore.GetValueOrDefault(ending)) / 2;
        if (!beginning.Contains(' '))
            return odd;
        return Phrases.ContainsKey(beginning) && Phrases.ContainsKey(ending) ? odd / 2 : 0;
    }

    // The chance that a neighbour is a known one. By Good and Turing, a new one is as likely as all seen only once.
    private Dictionary<string, double> Settled(Func<string, string> contextOf) =>
        Phrases.GroupBy(phrase => contextOf(phrase.Key), phrase => phrase.Value).ToDictionary(counts => counts.Key,
            counts => 1 - (counts.Count(count => count == 1) + 1.0) / (counts.Sum() + 1));

    private static string Beginning(string phrase) => phrase[..phrase.LastIndexOf(' ')];

    private static string Ending(string phrase) => phrase[(phrase.IndexOf(' ') + 1)..];

    // "It is a third person." ends where the examples always go on.
    private double Abruptness(string phrase) => Ending(phrase) == End || Phrases.ContainsKey(Ending(phrase))
        ? SettledAfter.GetValueOrDefault(Beginning(phrase)) : 0;

    // Words that lead to one of the thing's parts, as "has a" does, may lead to its other parts too.
    private bool MixesKinds(string phrase)
    {
        var beginning = Beginning(phrase);
        var leadsToParts = SettledAfter.ContainsKey(beginning) && !Phrases.ContainsKey($"{beginning} {Noun}");
        return leadsToParts == (phrase == $"{beginning} {Noun}");
    }

    // Two words before any run of values, and the noun or verb after it.
    private static IEnumerable<(string Keys, Range Place)> SurroundingsOf(AlignedText text)
    {
        var gaps = Gap.AllOf(text).Where(gap => gap.Words.Count > 0 || gap.Left is null || gap.Right is null).ToList();
        foreach (var (before, after) in gaps.Zip(gaps.Skip(1)))
            if (before is { Right: not null, Between: [.., { IsWording: true } first, { IsWording: true } second] }
                && after.Between is [{ IsWording: true, Key.Length: > ColumnWords.ShortestRoot } last, ..])
                yield return ($"{first.Key} {second.Key} {Values} {last.Key}", first.Start..last.End);
    }

    // Each sentence is read by itself, so that it costs the same wherever it stands.
    private static IEnumerable<(string Keys, Range Place)> PhrasesOf(AlignedText text) =>
        from sentence in text.Sentences
        let keys = sentence.Select(segment => segment.Key is "。" or "!" ? End : segment.Key)
            .Where(key => key != "\n").Prepend("^").ToArray()
        from length in (int[])[2, 3, 4]
        from run in Runs(keys is [.., End] ? keys : [.. keys, "$"], length).Index()
        let last = sentence[Math.Min(run.Index + length - 2, sentence.Count - 1)]
        select (run.Item, sentence[Math.Max(0, run.Index - 1)].Start..last.End);
}
