using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Chooses the rows whose texts would teach a model most.</summary>
internal static class RowPicker
{
    // Some examples are held out, and a judge believes only what it has seen several times.
    private const int WantedUses = 5;
    private const double WorthOfUnseen = 1e6, WorthOfNextUse = 0.1;

    /// <summary>Rows in which each column, each yes and each no occurs, and after that many usual values.</summary>
    public static List<SurveyedRow> Pick(List<SurveyedRow> rows, IReadOnlyList<string> columns, int count)
    {
        Dictionary<Cell, Tally> kinds = [];
        Dictionary<Cell, Tally> values = [];
        // Sheets are often sorted, and equally good rows should come from all their parts.
        var left = (from place in CounterRandom.Permutation(rows.Count, 0)
                    let row = rows[place]
                    let cells = columns.Select(column => new Cell(column, row[column]))
                    select new Candidate(row, Counted(kinds, KindsOf(row, columns)), Counted(values, cells))).ToList();
        List<SurveyedRow> picked = [];
        while (picked.Count < count && left.MaxBy(WorthOf) is { } best)
        {
            left.Remove(best);
            picked.Add(best.Row);
            foreach (var tally in best.Kinds.Concat(best.Values))
                tally.Picked++;
        }
        return picked;

        // Values are to occur as often as in the sheet, and so are empty cells.
        double WorthOf(Candidate row) =>
            row.Kinds.Sum(kind => kind.Picked < WantedUses ? WorthOfUnseen * Math.Pow(WorthOfNextUse, kind.Picked) : 0)
            + row.Values.Average(value => (picked.Count + 1.0) * value.Rows / rows.Count - value.Picked);
    }

    /// <summary>A row's filled cells, with "yes", "no" or nothing in place of their values.</summary>
    public static IEnumerable<Cell> KindsOf(SurveyedRow row, IReadOnlyList<string> columns) =>
        from column in columns
        where row[column] != ""
        let truth = ColumnWords.UsualTruth(row[column])
        select new Cell(column, truth is null ? "" : truth.Value ? ColumnWords.Yes : ColumnWords.No);

    private static List<Tally> Counted(Dictionary<Cell, Tally> tallies, IEnumerable<Cell> cells)
    {
        var own = cells.Select(cell => tallies.GetValueOrDefault(cell) ?? (tallies[cell] = new())).ToList();
        own.ForEach(tally => tally.Rows++);
        return own;
    }

    private sealed record Candidate(SurveyedRow Row, List<Tally> Kinds, List<Tally> Values);

    private sealed class Tally
    {
        public int Rows { get; set; }

        public int Picked { get; set; }
    }
}
