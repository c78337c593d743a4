using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>
/// A row's text while it is rewritten. Each round covers the row as cheaply as possible, with the passages that have
/// been written and with new groups of cells. A passage that failed is dear, so its cells are grouped anew.
/// </summary>
/// <param name="isLearned">Whether the model will learn from the text.</param>
internal sealed class Draft(CellHabits habits, IReadOnlyList<Cell> row, bool isLearned = false)
{
    // In units of one new sentence like those of the examples.
    private const double CostOfFault = 10, CostOfUnseen = 1.5, CostOfBareSubject = 4, CostOfRetrying = 1;
    private const double CostOfWritten = 0.8, CostOfDifference = 0.4, CostOfLength = 0.3, CostOfNat = 0.05;
    private const int EasyCells = 4;

    // The most cells of a new group in each round, beside the subject.
    private static readonly int[] MostCells = [5, 3, 2, 1];

    private readonly SentencePatterns _patterns = habits.Sentences!;
    private readonly List<Cell> _needed = [.. habits.Needed(row).OrderBy(habits.Sentences!.RankOf)];
    private readonly List<Passage> _tried = [];

    // A reviewer's sentence has no fault, and so is cheaper than any other for its cells.
    private readonly List<Passage> _sentences =
        [.. habits.Corrected.Within(row).Select(corrected => new Passage(corrected.Cells, corrected.Text, []))];

    public static int Rounds => MostCells.Length;

    // A model that learns to jump ahead in its record seldom comes back for the cells in between.
    private double CostOfSkipping => isLearned ? 0.5 : 0;

    private IEnumerable<CellGroup> Written =>
        from passage in _sentences.Concat(_tried)
        let faults = passage.Faults.Count(fault => fault.IsSerious)
        let cost = CostOfWritten * passage.SentenceCount + passage.Oddness + CostOfFault * faults
            - CostOfNat * passage.LogProb
        select new CellGroup(passage.Cells, cost + BareCost(passage.Cells), passage);

    /// <summary>Takes a text for the row or for a group, and keeps its sound sentences.</summary>
    public void Add(Passage passage)
    {
        _tried.Add(passage);
        _sentences.AddRange(passage.Sentences(habits, _patterns.Subject).Where(sentence => sentence.IsSound));
    }

    /// <summary>The groups to write in a round; none if nothing promises a better text.</summary>
    public List<IReadOnlyList<Cell>> GroupsOf(int round)
    {
        var written = Written.ToList();
        var cover = Cover.Cheapest(_needed, CostOfSkipping, left => written.Concat(NewGroups(left, MostCells[round])));
        return [.. cover.Where(group => group.Passage is null).Select(group => group.Cells)];
    }

    /// <summary>The best passages so far, in the examples' order.</summary>
    public List<Passage> Best()
    {
        var written = Written.ToList();
        // A cell that no passage states rightly is left out, which the judge then reports.
        var cover = Cover.Cheapest(_needed, CostOfSkipping, left => written.Append(new([left[0]], CostOfFault)));
        return [.. from part in cover
                   where part.Passage is not null
                   orderby part.Cells.Any(_patterns.IsSubject) descending, part.Cells.Average(_patterns.RankOf)
                   select part.Passage];
    }

    private IEnumerable<CellGroup> NewGroups(List<Cell> left, int mostCells)
    {
        var usual = _patterns.Patterns.Where(pattern => pattern.Columns.Contains(left[0].Column))
            .Select(pattern => Following(pattern, left));
        var next = Enumerable.Range(1, Math.Min(2, left.Count))
            .Select(n => new CellGroup(left[..n], 1 + n * CostOfUnseen));
        return from part in usual.Concat(next)
               where part.Cells.Count(cell => !_patterns.IsSubject(cell)) <= mostCells
               where !_tried.Concat(_sentences.Where(kept => kept.IsGood)).Any(p => p.Cells.SequenceEqual(part.Cells))
               let failed = _tried.Count(tried => !tried.IsGood && tried.Cells.All(part.Cells.Contains))
               select part with { Cost = part.Cost + BareCost(part.Cells) + CostOfRetrying * failed };
    }

    private CellGroup Following(SentencePattern pattern, List<Cell> left)
    {
        var cells = pattern.Columns.SelectMany(column => left.Where(cell => cell.Column == column)).ToList();
        var flipped = cells.Count(cell => habits.Lexicon.IsNo(cell) != pattern.Denied.Contains(cell.Column));
        var differences = pattern.Columns.Length - cells.Count + flipped * (cells.Count > 1 ? 2 : 1);
        var losesSubject = pattern.Columns.Contains(_patterns.Subject) && !cells.Exists(_patterns.IsSubject);
        return new(cells, 1 + CostOfDifference * (differences + 0.5 / pattern.Count) + (losesSubject ? CostOfUnseen : 0)
            + CostOfLength * Math.Max(0, cells.Count - EasyCells));
    }

    // With only a name, a model invents something to say about it.
    private double BareCost(IReadOnlyList<Cell> cells) => cells.All(_patterns.IsSubject) ? CostOfBareSubject : 0;
}
