using System.Text.Json;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Data;

/// <summary>Makes a task's results the input of its next run or batch.</summary>
internal static class ReturnedResults
{
    private const int RowsLookedAt = 200;

    /// <summary>Without the columns that we added, and without the model's answers that nobody has checked.</summary>
    public static IEnumerable<PromptRow> Refreshed(List<PromptRow> rows)
    {
        var hashes = Corrections.HashesOf(rows);
        var read = rows.ConvertAll(row => ResultColumns.IsResult(row.Columns) ? WithAnswer(row) : row);
        return hashes.Count == 0 || MarkAnotherColumn(read) ? rows
            : read.Select(row => ResultColumns.IsResult(row.Columns) ? Refreshed(row, hashes) : row);
    }

    // A second model may fill a second column. The first one's hashes must stay, or its texts would seem a person's.
    private static bool MarkAnotherColumn(List<PromptRow> rows)
    {
        var fits = from row in rows.Where(row => Corrections.HashesOf([row]).Count > 0).Take(RowsLookedAt)
                   let cells = new RowCells(row.Columns)
                   from hashes in ResultColumns.All(row.Columns, ResultColumns.Hash)
                   let fitting = row.Columns.Columns().FindAll(column => AnswerHash.Fits(cells[hashes], cells[column]))
                   where fitting.Exists(column => cells[column] != "")
                   group fitting.Contains(row.Shape?.Fill ?? "") by hashes;
        return fits.Any(own => 2 * own.Count(isOfFill => isOfFill) < own.Count());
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
        var own = Corrections.HashesOf([row]).ToList();
        var isKnown = hashes.Contains(AnswerHash.Of(row.Prompt[^1].Content, answer));
        // Only a hash proves that no person's work is lost.
        var isModels = own.Exists(hash => isKnown || AnswerHash.Fits(hash, answer));
        return Corrections.AuthorOf(row.Columns, answer, isKnown) switch
        {
            Authorship.Written => bare,
            Authorship.Corrected => bare with { Origin = CellOrigin.Corrected },
            Authorship.Confirmed => bare with { Origin = CellOrigin.Confirmed },
            _ when isModels && row.Error is null => bare with { Given = null },
            _ => bare with { Origin = CellOrigin.Unknown },
        };
    }
}
