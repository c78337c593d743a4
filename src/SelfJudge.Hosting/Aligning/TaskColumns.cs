using SelfJudge.Answering;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Finds the columns of a task in a user's files.</summary>
internal sealed class TaskColumns(AlignOptions options, List<string> files)
{
    /// <summary>The rows of the files that need not be read again.</summary>
    public Dictionary<string, List<SourceRow>> Sheets { get; } = [];

    /// <returns>The task, and each column that it leaves out, with the reason.</returns>
    /// <exception cref="DataException">A named column is not there.</exception>
    public (TaskRecipe Task, List<string> LeftOut) Choose(RevisionRules rules)
    {
        if (options.Fill is null)
        {
            var named = (options.Columns ?? TaskRows.UsualColumns(files[0]))?.Prompt;
            return (new() { From = named is null or "prompt" ? [] : [named], System = options.System }, []);
        }
        var rows = files.SelectMany(file => Read(file, options.Fill)).ToList();
        var columns = SheetRows.ColumnsOf(rows);
        var fill = SheetRows.Require(files[0], columns, options.Fill, "name one of them with --fill");
        // Copies of a row would hide that a column differs in all rows.
        var values = rows.DistinctBy(row => $"{row.Value}").Select(row => new RowCells(row.Value!.Value)).ToList();
        CheckCount(files[0], values.Count(row => row[fill] != ""));
        var choice = new RecordColumns(values, fill);
        var added = ResultColumns.AddedTo(columns).ToHashSet();
        var reasons = columns.Except([fill]).ToDictionary(column => column,
            column => added.Contains(column) ? "added by submit" : choice.ReasonToLeaveOut(column));
        // Where texts state every cell, a rare one must not be dropped only because no example has it.
        if (rules.ReadsCells && choice.AreStated([.. reasons.Keys.Where(column => reasons[column] is null)]))
            foreach (var rare in reasons.Keys.Except(added).Where(choice.IsRare).ToList())
                reasons[rare] = null;
        List<string> from = options.From.Count == 0 ? [.. reasons.Keys.Where(column => reasons[column] is null)]
            : [.. options.From.SelectMany(name => columns.Contains(name) ? [name] : name.Split(','))
                .Select(name => SheetRows.Require(files[0], columns, name.Trim(), "correct --from")).Distinct()];
        if (from.Count == 0 || from.Contains(fill))
            throw new UserError($"--from: name the other columns, from which {fill} is written");
        List<string> ignored = [.. reasons.Keys.Except(from)];
        return (new() { Fill = fill, From = from, Ignored = ignored, System = options.System },
            options.From.Count > 0 ? ignored : ignored.ConvertAll(column => $"{column} ({reasons[column]})"));
    }

    /// <exception cref="UserError">So few examples can neither teach a task nor check it.</exception>
    public static void CheckCount(string file, int examples)
    {
        const int Fewest = 10;
        if (examples < Fewest)
            throw new UserError($"{file}: too few examples: {Amounts.Count(examples, "row has", "rows have")} an "
                + $"answer. Fill in at least {Fewest} different rows; about 80 work well");
    }

    private List<SourceRow> Read(string file, string fill)
    {
        var report = new DataReport();
        var rows = SheetRows.Whole(file, report, fill).ToList();
        if (SheetRows.AreCertain(rows, report, fill))
            Sheets[file] = rows;
        return rows;
    }
}
