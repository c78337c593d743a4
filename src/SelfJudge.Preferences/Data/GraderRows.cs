using System.Text.Json.Nodes;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>A row as graders get it: with the same columns, names and types from every format.</summary>
internal static class GraderRows
{
    /// <summary>The prompt with its row in its last turn.</summary>
    public static IReadOnlyList<Turn> Attach(IReadOnlyList<Turn> prompt, SourceRow row, int revision, DataReport report) =>
        [.. prompt.SkipLast(1), prompt[^1] with { Row = JsonOf(row, revision, report) }];

    private static string JsonOf(SourceRow row, int revision, DataReport report)
    {
        var read = row.Value!.Value;
        var original = RowCells.ByColumn(row.Original!.Value);
        var typed = row.Types?.Typed.Where(column => !column.Equals("prompt", StringComparison.OrdinalIgnoreCase)).ToList() ?? [];
        if (typed.Count > 0 && !new RevisionRules(revision).TypesGraderColumns)
        {
            report.Note($"graders get the columns {string.Join(", ", typed)} as text; --set revision={Revisions.Fourth} gives them "
                + "numbers and truth values", row.File);
            typed.Clear();
        }

        foreach (var (column, place) in row.Types?.Strays ?? [])
            report.Note($"\"{column}\" is a text here, unlike in most rows, so graders get the whole column as text", place);

        // A column that a layout reads has been put into lower case. Graders find it under both names.
        var names = read.Columns().ToHashSet();
        var recased = original.Keys.Except(names).ToList();
        if (typed.Count + recased.Count == 0)
            return read.GetRawText();
        var columns = JsonObject.Create(read)!;
        foreach (var column in recased)
            columns[column] = columns[column.ToLowerInvariant()]?.DeepClone();
        foreach (var column in typed)
            foreach (var name in new[] { column, names.Contains(column) ? column : column.ToLowerInvariant() })
                columns[name] = row.Types!.ValueOf(column, $"{original.GetValueOrDefault(column)}");
        return columns.ToJsonString();
    }
}
