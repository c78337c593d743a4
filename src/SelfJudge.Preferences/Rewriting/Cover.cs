using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>Cells that one passage states, or is to state.</summary>
/// <param name="Passage">Null if it is yet to be written.</param>
internal sealed record CellGroup(IReadOnlyList<Cell> Cells, double Cost, Passage? Passage = null);

/// <summary>Divides cells among groups, by a beam search.</summary>
internal static class Cover
{
    private const int BeamWidth = 12;

    /// <summary>Groups that have every needed cell, and no cell twice; none if there are no such groups.</summary>
    /// <param name="groupsOf">The groups to try for the first of the cells that are left.</param>
    /// <param name="costOfSkipping">For each cell that a group passes over.</param>
    public static List<CellGroup> Cheapest(List<Cell> needed, double costOfSkipping,
        Func<List<Cell>, IEnumerable<CellGroup>> groupsOf)
    {
        // Partial covers compete only with those that have as many cells left.
        List<Partial> covers = [new([], needed, 0)];
        for (var left = needed.Count; left > 0; left--)
        {
            var beam = covers.Where(cover => cover.Left.Count == left).OrderBy(cover => cover.Cost)
                .DistinctBy(cover => RecordFormat.Plain(cover.Left)).Take(BeamWidth).ToList();
            covers.RemoveAll(cover => cover.Left.Count == left);
            covers.AddRange(beam.SelectMany(cover => groupsOf(cover.Left).Where(cover.Takes),
                (cover, next) => cover.With(next, costOfSkipping)));
        }
        return covers.MinBy(cover => cover.Cost)?.Groups ?? [];
    }

    private sealed record Partial(List<CellGroup> Groups, List<Cell> Left, double Cost)
    {
        public bool Takes(CellGroup next) =>
            next.Cells.Contains(Left[0]) && !Groups.Exists(taken => taken.Cells.Any(next.Cells.Contains));

        public Partial With(CellGroup next, double costOfSkipping)
        {
            var skipped = Left.Take(Left.FindLastIndex(next.Cells.Contains)).Except(next.Cells).Count();
            return new([.. Groups, next], [.. Left.Except(next.Cells)], Cost + next.Cost + costOfSkipping * skipped);
        }
    }
}
