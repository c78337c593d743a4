using System.Text.Json;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Data;

/// <summary>Makes a task's results the input of its next run or batch.</summary>
internal static class ReturnedResults
{
    /// <summary>Without the columns that we added, and without the model's answers that nobody has checked.</summary>
    public static IEnumerable<PromptRow> Refreshed(List<PromptRow> rows)
    {
        var hashes = Corrections.HashesOf(rows);
        return rows.Select(row => Corrections.HasHashes(row.Columns) ? Refreshed(WithAnswer(row), hashes) : row);
    }

    // Without a column to fill, the answers are in the one that the results have added.
    private static PromptRow WithAnswer(PromptRow row) =>
        row.Shape?.Fill is not null || ResultColumns.AnswerOf(row.Columns) is not { } column ? row : row with
        {
            Shape = (row.Shape ?? new()) with { Fill = column },
            Given = new RowCells(row.Columns)[column] is [_, ..] answer ? answer : null,
        };

    private static PromptRow Refreshed(PromptRow row, HashSet<string> hashes)
    {
        var added = ResultColumns.AddedTo(row.Columns.Columns()).ToHashSet();
        var cells = RowCells.ByColumn(row.Columns).Where(cell => !added.Contains(cell.Key)).ToDictionary();
        var bare = row with
        {
            Columns = JsonSerializer.SerializeToElement(cells),
            Shape = (row.Shape ?? new()) with { IsReviewed = true, IsRefreshed = true },
        };
        if (row.Given is not { } answer)
            return bare;
        var own = Corrections.HashesOf([row]).Where(hash => hash != "").ToList();
        var isKnown = hashes.Contains(AnswerHash.Of(row.Prompt[^1].Content, answer));
        if (Corrections.AuthorOf(row.Columns, answer, isKnown) != Authorship.Unchecked)
            return own.Count == 0 ? bare : bare with { Origin = CellOrigin.Person };
        // Only a hash proves that no person's work is lost.
        return row.Error is null && (isKnown || own.Exists(hash => AnswerHash.Fits(hash, answer)))
            ? bare with { Given = null } : bare with { Origin = CellOrigin.Unknown };
    }
}
