using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>Finds in a run's self-play the length from which a row is better begun with sentences.</summary>
internal static class WholeTextLimit
{
    private const int FewestRows = 32, LatestRows = 256;

    /// <summary>The most cells for which a whole text is worth trying; null if too few rows were played.</summary>
    public static int? Of(RunFolder run, CellHabits habits) => Of(
        [.. from played in TournamentLog.Read(run).TakeLast(LatestRows)
            let row = habits.Format.Read(played.Prompt[^1].Content)
            let greedy = played.Samples[0].Response ?? played.Samples[0].Text
            select (row.Count, Passage.Of(habits, row, greedy.Trim()).IsGood)]);

    public static int? Of(List<(int Cells, bool IsGood)> rows)
    {
        if (rows.Count < FewestRows)
            return null;
        var longest = rows.OrderBy(row => row.Cells).TakeLast(rows.Count / 4).ToList();
        // A model that manages its longest rows may manage longer ones, and one that manages none shows no limit.
        return 2 * longest.Count(row => row.IsGood) >= longest.Count || !rows.Exists(row => row.IsGood) ? int.MaxValue
            : rows.Where(row => row.IsGood).Max(row => row.Cells) + 1;
    }
}
