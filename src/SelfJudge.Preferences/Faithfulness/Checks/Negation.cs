namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Which of the cells beside it a negation denies.</summary>
internal enum NegationTarget { Next, Previous, Neither }

/// <summary>
/// Finds a no for a yes, a yes for a no, and a denied value. The words that negate are those which the examples put
/// beside a no, and hardly ever beside anything else.
/// </summary>
/// <param name="Targets">For each such word, and for it with a following word that changes its target.</param>
/// <param name="Carriers">Words such as "or", over which a negation has reached the next cell in the examples.</param>
/// <param name="Breakers">Words such as "but", at which it has ended.</param>
internal sealed record Negation(Dictionary<string, NegationTarget> Targets, HashSet<string> Carriers,
    HashSet<string> Breakers)
{
    private const double Precision = 0.75, CertaintyOfUnclear = 0.6;
    private const int FewestContrasts = 3;

    /// <summary>Words such as "but", which the examples put between a no and another cell.</summary>
    public HashSet<string> Contrasts { get; init; } = [];

    public static Negation Fit(List<AlignedText> examples)
    {
        var gaps = examples.SelectMany(Gap.AllOf).ToList();
        var negation = new Negation(Negators(gaps), [], []);
        var exceptions = from gap in gaps
                         from at in negation.NegatorsIn(gap)
                         where !(IsNo(gap.After(at)) && IsNo(gap.Before(at)))
                         group TargetIn(gap, at) by (gap.Between[at].Key, Phrase: gap.PhraseAt(at)) into uses
                         let target = uses.CountBy(target => target).MaxBy(target => target.Value).Key
                         where target != negation.Targets[uses.Key.Key]
                         select (uses.Key.Phrase, target);
        foreach (var (phrase, target) in exceptions.ToList())
            negation.Targets[phrase] = target;
        foreach (var gap in gaps.Where(gap => IsNo(gap.Left) && gap is { Right: not null, Words: [_, ..] }))
            if (!negation.NegatorsIn(gap).Any())
                (IsNo(gap.Right) ? negation.Carriers : negation.Breakers).UnionWith([gap.Words[0], gap.Joint]);
        return negation with { Contrasts = [.. ContrastsIn(gaps).Where(word => !negation.IsNegator(word))] };
    }

    public bool IsNegator(string word) => Targets.ContainsKey(word);

    /// <summary>As in "It runs on Linux, but it has a Mac release".</summary>
    public IEnumerable<Fault> FalseContrastsOf(AlignedText text) =>
        from gap in Gap.AllOf(text)
        where gap is { Left: not null, Right: not null } && !IsNo(gap.Left) && !IsNo(gap.Right)
        from word in gap.Between
        where Contrasts.Contains(word.Key)
        select new Fault(FaultKind.Phrasing, "", 1) { Place = word.Start..word.End };

    public IEnumerable<Fault> FaultsOf(AlignedText text)
    {
        var gaps = Gap.AllOf(text).ToList();
        var denials = gaps.SelectMany(gap => NegatorsIn(gap).Select(at => (Of: Denied(gap, at), By: gap.Between[at])))
            .ToLookup(denial => denial.Of, denial => denial.By);
        // The negation that may reach on to the next cell.
        Segment? open = null;
        foreach (var gap in gaps.Where(gap => gap.Right is not null))
        {
            var cell = gap.Right!;
            var own = denials[cell].FirstOrDefault();
            var isDenied = own is not null ? true : open is null || gap.Left is null ? false : Carries(gap);
            var negator = isDenied == false ? null : own ?? open;
            open = negator?.Start < cell.Start ? negator : null;
            if (isDenied == IsNo(cell))
                continue;
            yield return new(FaultKind.Contradicted, cell.Mention!.Column, isDenied is null ? CertaintyOfUnclear : 1)
            {
                Place = Math.Min(cell.Start, negator?.Start ?? cell.Start)..Math.Max(cell.End, negator?.End ?? 0),
            };
        }
    }

    // Whether the text needs a negation here to be true.
    private static bool IsNo(Segment? cell) => cell?.Mention is { Truth: { } truth } said && truth != said.Affirms;

    private static NegationTarget TargetIn(Gap gap, int at) => IsNo(gap.After(at)) ? NegationTarget.Next
        : IsNo(gap.Before(at)) ? NegationTarget.Previous : NegationTarget.Neither;

    private static IEnumerable<string> ContrastsIn(List<Gap> gaps) =>
        from gap in gaps
        where gap is { Left: not null, Right: not null }
        from word in gap.Words.Take(1)
        group IsNo(gap.Left) != IsNo(gap.Right) by word into uses
        where uses.Count(differs => differs) >= Math.Max(FewestContrasts, Precision * uses.Count())
        select uses.Key;

    private static Dictionary<string, NegationTarget> Negators(List<Gap> gaps)
    {
        // A no that follows another may share its negation, so that the word between them proves nothing.
        var unexplained = gaps.Where(gap => IsNo(gap.Right) && !IsNo(gap.Left)).Select(gap => gap.Right).ToHashSet();
        var uses = from gap in gaps
                   from word in gap.Between.Index()
                   where word.Item.IsWording
                   group (gap, at: word.Index, Target: TargetIn(gap, word.Index)) by word.Item.Key;
        var candidates = (from word in uses
                          where word.Count(use => use.Target != NegationTarget.Neither) >= Precision * word.Count()
                          let target = word.CountBy(use => use.Target).MaxBy(target => target.Value).Key
                          let cells = word.Select(use => use.Target == NegationTarget.Next ? use.gap.After(use.at)
                              : use.gap.Before(use.at)).ToList()
                          // "or" stands after a no as often as "not" stands before it.
                          where 2 * word.Count(use => IsNo(use.gap.Left) && IsNo(use.gap.Right)
                              && use.gap.Words.Count == 1) <= word.Count()
                          orderby target, cells.Count descending, word.Key.Length
                          select (word.Key, target, cells)).ToList();
        Dictionary<string, NegationTarget> negators = [];
        while (candidates.Exists(word => word.cells.Exists(unexplained.Contains)))
        {
            // Among equals, "but" loses, because it also stands beside the negations that are already known.
            var best = candidates.MaxBy(word =>
                (word.cells.Count(unexplained.Contains), negators.Count == 0 ? 0 : -word.cells.Count));
            negators[best.Key] = best.target;
            unexplained.ExceptWith(best.cells);
        }
        return negators;
    }

    private IEnumerable<int> NegatorsIn(Gap gap) =>
        Enumerable.Range(0, gap.Between.Count).Where(at => IsNegator(gap.Between[at].Key));

    private Segment? Denied(Gap gap, int at) =>
        Targets.GetValueOrDefault(gap.PhraseAt(at), Targets[gap.Between[at].Key]) switch
        {
            NegationTarget.Next => gap.After(at) ?? gap.Before(at),
            NegationTarget.Previous => gap.Before(at) ?? gap.After(at),
            _ => null,
        };

    // Null if a reader could take it either way.
    private bool? Carries(Gap gap)
    {
        var isTruth = gap.Right!.Mention!.Truth is not null;
        if (gap.Words is not [_, .. var more])
            return isTruth && gap.Between.Count > 0 ? Carriers.Count > 0 ? true : null : false;
        if (Carriers.Contains(gap.Joint) != Breakers.Contains(gap.Joint))
            return Carriers.Contains(gap.Joint);
        // As in "no remote control or any battery".
        if (gap.Words.TakeLast(isTruth ? gap.Words.Count : 2).Except(Breakers).Any(Carriers.Contains))
            return more.Count == 0 ? true : null;
        return more.Count == 0 && isTruth ? null : false;
    }
}
