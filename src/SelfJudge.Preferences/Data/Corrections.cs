using System.Text.Json;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Data;

/// <summary>Where the answer in a row comes from.</summary>
internal enum Authorship
{
    /// <summary>A person wrote it, and no model had answered the row.</summary>
    Written,
    Corrected,
    Confirmed,
    Unchecked,
}

/// <summary>Tells a person's answers from a model's, in results that were edited, sorted and cut down.</summary>
internal static class Corrections
{
    /// <summary>What the column check says of a person's text, and what a person writes there to confirm.</summary>
    public const string ByPerson = "a person's text", Ok = "ok";

    public static bool IsByPerson(JsonElement row) =>
        $"{ResultColumns.Last(row, ResultColumns.Hash)}" is [AnswerHash.OfPerson or AnswerHash.OfCorrection, ..];

    /// <summary>Whether somebody has written a verdict such as "yes" or "wrong", which changes nothing.</summary>
    public static bool HasUnknownCheck(PromptRow row) => row is { Given: not null, Author: Authorship.Unchecked }
        && $"{ResultColumns.Last(row.Columns, ResultColumns.Check)}".Trim() is [_, ..] check
        && check is not ("empty" or "cut off" or "repeats itself") && check.Count(' ') < 2 && !check.Contains(':');

    public static HashSet<string> HashesOf(IEnumerable<PromptRow> rows) =>
        [.. rows.SelectMany(row => MarksOf(row.Columns)).Select(mark => mark.Hash).Where(hash => hash != "")];

    public static bool HasHashes(JsonElement row) => ResultColumns.All(row, ResultColumns.Hash).Count > 0;

    /// <param name="isContinued">Whether the rows are for the run that may have answered them.</param>
    /// <exception cref="DataException">The rows are a task's results, but their hashes were deleted.</exception>
    public static void CheckHashes(List<PromptRow> rows, bool isContinued)
    {
        if (rows.Find(row => row.Given is not null && HasLostHashes(row.Columns, isContinued)) is { } lost)
            throw new DataException($"{lost.Place}: without the column {ResultColumns.Hash}, the model's answers "
                + "cannot be told from yours: put it back. If you have checked every row, delete the columns doubt, "
                + "check and job too");
    }

    public static IEnumerable<PromptRow> Attributed(List<PromptRow> rows)
    {
        var all = HashesOf(rows);
        // Sorting only some of the columns moves an answer away from its hash.
        return rows.Select(row => row.Given is not { } answer ? row : row with
        {
            Author = AuthorOf(row.Columns, answer, all.Contains(AnswerHash.Of(row.Prompt[^1].Content, answer))),
        });
    }

    /// <param name="isKnown">Whether the model has given this answer to this input in some row.</param>
    public static Authorship AuthorOf(JsonElement row, string answer, bool isKnown = false)
    {
        var marks = MarksOf(row).ToList();
        // A doubt without its hash leaves open who wrote the answer.
        var own = marks.FindAll(mark => mark.Hash == "" ? mark.HasDoubt : AnswerHash.Fits(mark.Hash, answer));
        if (own.Count == 0 && !isKnown)
            return marks.Exists(mark => mark.Hash != "") ? Authorship.Corrected : Authorship.Written;
        if (own.Exists(mark => mark.Hash.StartsWith(AnswerHash.OfCorrection)))
            return Authorship.Corrected;
        if (own.Exists(mark => mark.Hash.StartsWith(AnswerHash.OfPerson)))
            return Authorship.Confirmed;
        // An earlier batch's "ok" was for an earlier answer.
        return own.Append(marks.LastOrDefault()).Any(mark => mark.IsOk) ? Authorship.Confirmed : Authorship.Unchecked;
    }

    /// <summary>Such as "12 corrected, 20 confirmed, 96 unchecked"; null if the rows are no results.</summary>
    public static string? Describe(List<PromptRow> rows)
    {
        int Count(Authorship author) => rows.Count(row => row.Given is not null && row.Author == author);
        return !rows.Exists(row => HasHashes(row.Columns)) ? null
            : $"{Count(Authorship.Corrected)} corrected, {Count(Authorship.Confirmed)} confirmed, "
            + $"{Count(Authorship.Unchecked)} unchecked"
            + (Count(Authorship.Written) is > 0 and var written ? $", {written} written by you" : "");
    }

    private static bool HasLostHashes(JsonElement row, bool isContinued)
    {
        bool Has(string kind) => ResultColumns.All(row, kind).Count > 0;
        // Other models' results never had hashes, and always have a column of answers.
        return !HasHashes(row) && (Has(ResultColumns.Doubt) && Has(ResultColumns.Check)
            || ResultColumns.IsResult(row) && (isContinued || !Has(ResultColumns.Answer)));
    }

    private static IEnumerable<(string Hash, bool HasDoubt, bool IsOk)> MarksOf(JsonElement row) =>
        from column in ResultColumns.All(row, ResultColumns.Hash)
        let prefix = column[..^ResultColumns.Hash.Length]
        let cells = new RowCells(row)
        let check = cells[prefix + ResultColumns.Check].TrimEnd('.', '!').ToUpperInvariant()
        select (cells[column], cells[prefix + ResultColumns.Doubt] != "", check is "OK" or "OKAY" or "O.K");
}
