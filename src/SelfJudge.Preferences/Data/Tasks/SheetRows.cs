using System.Text.Json;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Reads a table of which a task fills one column.</summary>
internal static class SheetRows
{
    /// <summary>The rows as they stand.</summary>
    /// <param name="known">Columns by which the header is found.</param>
    /// <exception cref="DataException">A row is malformed.</exception>
    public static IEnumerable<SourceRow> Whole(string path, DataReport report, params string[] known) =>
        Whole(path, report, task: null, known);

    /// <summary>The same by the rules of a task's run.</summary>
    public static IEnumerable<SourceRow> Whole(string path, DataReport report, TaskRecipe? task, string[] known)
    {
        var layouts = RowLayouts.OfTable(known) with { IsOfEarlierTask = task is { IgnoresSheetStructure: true } };
        foreach (var file in RowFiles.Find(path, report))
            foreach (var row in RowFiles.Read(file, layouts, note => report.Note(note, file)))
                if (row.Skipped is { } reason)
                    report.Skip(reason, row.Place);
                else
                    yield return row.Value is { ValueKind: JsonValueKind.Object } ? row
                        : throw new DataException($"{row.Place}: {row.Problem ?? "write each row as a JSON object"}");
    }

    /// <summary>Whether rows that were found by one column would be the same if more columns were known.</summary>
    /// <remarks>Known columns choose the sheet and the header, and tell comments from short rows.</remarks>
    public static bool AreCertain(List<SourceRow> rows, DataReport report, string column) =>
        report is { Notes: [], Read: 0 }
        && rows.GroupBy(row => row.File).All(file => ColumnsOf(file).Contains(column, TaskRecipe.Columns))
        && !rows.Exists(row => row.Value!.Value.EnumerateObject().Take(1).Any(cell => $"{cell.Value}" is ['#', ..]));

    /// <summary>Rows of JSON may leave out their empty cells, so all rows are looked at.</summary>
    public static List<string> ColumnsOf(IEnumerable<SourceRow> rows) =>
        [.. rows.SelectMany(row => row.Value!.Value.Columns()).Distinct()];

    /// <summary>A table's own spelling of a column.</summary>
    /// <exception cref="DataException">It lacks that column.</exception>
    public static string Require(string path, List<string> columns, string column, string advice) =>
        TaskRecipe.NameIn(columns, column) ?? throw new DataException(columns.Count == 0 ? $"{path}: holds no rows"
            : $"{path}: there is no column \"{column}\", only {string.Join(", ", columns.Take(30))}: {advice}");

    /// <summary>Each row with its record as the prompt.</summary>
    /// <param name="rows">The file's rows, if they are in memory. A batch may be too large for that.</param>
    /// <exception cref="DataException">A row is malformed, or the table lacks a column of the record.</exception>
    public static IEnumerable<PromptRow> Read(string path, TaskRecipe task, DataReport report, bool forGraders,
        List<SourceRow>? rows = null)
    {
        string[] known = [task.Fill!, .. task.From];
        var used = known.ToHashSet(TaskRecipe.Columns);
        var sheet = rows ?? Whole(path, new DataReport(), task, known);
        var columns = ColumnsOf(sheet);
        foreach (var column in task.From.Union(task.Needs))
            Require(path, columns, column, "the model was taught with it, so add it, even if it stays empty");
        var fill = TaskRecipe.NameIn(columns, task.Fill!) ?? task.Fill!;
        // Examples that were picked from a large sheet need no such column.
        if (rows is null && task.VariantKey is { } key && TaskRecipe.NameIn(columns, key) is null)
            report.Note($"there is no column \"{key}\", so no row is taken for a variant by it", path);
        var variants = new VariantRows(task, sheet.Select(row => new RowCells(row.Value!.Value)));
        var placeholders = new Placeholders(task.Placeholders);
        foreach (var row in rows ?? Whole(path, report, task, known))
        {
            var cells = new RowCells(row.Value!.Value);
            var record = task.RecordOf(cells);
            // Nobody would see an answer there, and the one that is shown may be a model's.
            var isCovered = row.Covered.Contains(fill);
            var given = isCovered ? "" : cells[fill];
            var isFilled = given != "" && !placeholders.Has(given);
            var error = isCovered ? $"its \"{fill}\" is merged into another cell"
                : variants.ReasonOf(cells, isFilled) is { } reason ? reason
                : record == "" && !isFilled ? PreferenceFiles.EmptyPrompt
                : ErrorCells.Find(row.Value.Value, used.Contains);
            // A row that gets no answer keeps its placeholder.
            if (!isFilled && given != "" && error is null)
            {
                report.Note($"placeholders count as blank: {string.Join(", ", task.Placeholders)}", row.Place);
                given = "";
            }
            if (error is not null)
                report.Skip(error, row.Place);
            else
                report.Keep();
            var prompt = task.WithSystem([new Turn(Role.User, record)]);
            prompt = forGraders ? GraderRows.Attach(prompt, row, Revisions.Latest, report) : prompt;
            yield return PromptRow.Of(prompt, row) with
            {
                Shape = (row.Shape ?? new()) with { Fill = fill, IsReviewed = true },
                Given = given == "" ? null : given,
                Error = error,
            };
        }
    }
}
