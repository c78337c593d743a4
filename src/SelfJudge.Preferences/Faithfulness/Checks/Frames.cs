namespace SelfJudge.Preferences.Faithfulness;

/// <summary>
/// The wording that gives a value its meaning. Finds a value in another column's place, as in "a rating of £20", and a
/// bare one, as in "is good".
/// </summary>
/// <param name="Places">For a place such as "rating of _", the columns whose values stand there.</param>
/// <param name="Cues">For a column that examples often explain, the stems that do so.</param>
/// <param name="Bare">For such a column, the places in which examples use its value without a cue.</param>
/// <param name="Explained">The columns whose values have a cue in nearly all examples.</param>
internal sealed record Frames(Dictionary<string, HashSet<string>> Places,
    Dictionary<string, HashSet<string>> Cues, Dictionary<string, HashSet<string>> Bare, HashSet<string> Explained)
{
    private const int Reach = 3, FewestUses = 4;
    private const double OwnersShare = 0.85, ExplainedShare = 0.15, Certainty = 0.75;

    public static Frames Fit(List<AlignedText> examples)
    {
        var uses = examples.SelectMany(UsesOf).ToList();
        var places = from use in uses
                     from place in use.Places
                     group use.Column by place into place
                     where place.Count() >= FewestUses
                     select (place.Key, place.ToHashSet());
        var all = examples.SelectMany(text => text.Segments).Where(segment => segment.IsWording)
            .CountBy(word => word.Token.Stem).ToDictionary();
        var frames = new Frames(places.ToDictionary(), [], [], []);
        foreach (var column in uses.GroupBy(use => use.Column))
        {
            var header = Token.OfHeader(column.Key).FindAll(word => word.Key.Length > ColumnWords.ShortestRoot);
            var near = column.SelectMany(use => use.Near).Distinct<Segment>(ReferenceEqualityComparer.Instance);
            var cues = (from word in near.CountBy(word => word.Token.Stem)
                        where word.Value >= Math.Max(FewestUses, OwnersShare * all[word.Key])
                            || header.Exists(name => ColumnWords.AreForms(name.Stem, word.Key))
                        select word.Key).Concat(header.Select(name => name.Stem)).ToHashSet();
            var bare = column.Where(use => !use.Has(cues)).ToList();
            if (bare.Count > (1 - ExplainedShare) * column.Count())
                continue;
            var isExplained = bare.Count < (1 - OwnersShare) * column.Count();
            frames.Cues[column.Key] = cues;
            frames.Bare[column.Key] = [.. BareSides(column, cues, fewest: isExplained ? 2 : 1)];
            if (isExplained)
                frames.Explained.Add(column.Key);
        }
        return frames;
    }

    public IEnumerable<Fault> FaultsOf(AlignedText text)
    {
        foreach (var cell in UsesOf(text).GroupBy(use => use.Column))
        {
            if (cell.FirstOrDefault(IsMisplaced) is { } misplaced)
                yield return new(FaultKind.Contradicted, cell.Key, Certainty) { Place = misplaced.Span };
            else if (cell.All(IsBare))
                yield return new(FaultKind.Missing, cell.Key, Certainty) { Place = cell.First().Span };
            else if (cell.FirstOrDefault(IsBorrowed) is { } borrowed)
                yield return new(FaultKind.Phrasing, "", Certainty) { Place = borrowed.Span };
        }
        foreach (var cue in text.Sentences.SelectMany(LoneCues))
            yield return new(FaultKind.Phrasing, "", 1) { Place = cue.Start..cue.End };
    }

    // One careless example must not make "is good" a way to give a rating.
    private static IEnumerable<string> BareSides(IEnumerable<Use> uses, HashSet<string> cues, int fewest) =>
        from use in uses
        from side in use.Sides
        group use.Has(cues) by side into side
        where side.Count(hasCue => !hasCue) >= Math.Max(fewest, side.Count(hasCue => hasCue) / 2.0)
        select side.Key;

    private static IEnumerable<Use> UsesOf(AlignedText text) =>
        from sentence in text.Sentences
        from segment in sentence.Index()
        where segment.Item.Mention is { Truth: null, Column: not "" }
        select new Use(sentence, segment.Index);

    // "It has a rating" promises a value, and gives none.
    private IEnumerable<Segment> LoneCues(List<Segment> sentence) =>
        from word in sentence
        where word is { IsWording: true, Key.Length: > ColumnWords.ShortestRoot }
        let columns = Cues.Where(column => column.Value.Contains(word.Token.Stem)).Select(column => column.Key).ToList()
        where columns.Count > 0 && !AlignedText.CellsOf(sentence).Exists(cell => columns.Contains(cell.Column))
        select word;

    // A place such as "is a _" says nothing, even if only one column has had it.
    private bool IsMisplaced(Use use) => use.Places.Any(place => Places.TryGetValue(place, out var seen)
        && !seen.Contains(use.Column)
        && seen.Any(owner => Cues.GetValueOrDefault(owner, []).Overlaps(place.Split(' ')))
        && (use.IsNumber || !Cues.GetValueOrDefault(use.Column, []).Overlaps(place.Split(' '))));

    // "released in third person" follows two words that lead only to another column.
    private bool IsBorrowed(Use use) => use.Places.Any(place => place.Split(' ') is [_, _, "_"]
        && Places.GetValueOrDefault(place) is { Count: 1 } seen && !seen.Contains(use.Column));

    // A name or a longer value often explains itself.
    private bool IsBare(Use use) => (use.IsPlainWord || Explained.Contains(use.Column))
        && Cues.TryGetValue(use.Column, out var cues) && !use.Has(cues) && !Bare[use.Column].Overlaps(use.Sides);

    /// <summary>A value in its sentence.</summary>
    private sealed record Use(List<Segment> Sentence, int At)
    {
        public string Column => Sentence[At].Mention!.Column;

        public bool IsNumber => Sentence[At].Token.Kind is TokenKind.Number or TokenKind.Symbol;

        public bool IsPlainWord => Sentence[At].Mention!.Words is [var only] && !char.IsUpper(only.Text[0]);

        public Range Span => Sentence[At].Start..Sentence[At].End;

        public IEnumerable<Segment> Near =>
            from step in (int[])[-1, 1]
            from offset in Enumerable.Sequence(step, step * Reach, step).TakeWhile(at => Beside(at)?.Mention is null)
            where IsWording(offset)
            select Sentence[At + offset];

        public string[] Sides => [$"{Beside(-1)?.Key} _", .. IsWording(1) || Beside(1)?.Mention is { Truth: null }
            ? [$"_ {Beside(1)!.Key}"] : (string[])[]];

        public IEnumerable<string> Places
        {
            get
            {
                if (IsWording(1))
                    yield return $"_ {Beside(1)!.Token.Stem}";
                if (IsWording(1) && IsWording(2))
                    yield return $"_ {Beside(1)!.Token.Stem} {Beside(2)!.Token.Stem}";
                if (IsWording(-1))
                    yield return $"{Beside(-1)!.Token.Stem} _";
                if (IsWording(-1) && IsWording(-2))
                    yield return $"{Beside(-2)!.Token.Stem} {Beside(-1)!.Token.Stem} _";
            }
        }

        public bool Has(HashSet<string> cues) => Near.Any(word => cues.Contains(word.Token.Stem));

        private Segment? Beside(int offset) => Sentence.ElementAtOrDefault(At + offset);

        private bool IsWording(int offset) => Beside(offset) is { IsWording: true };
    }
}
