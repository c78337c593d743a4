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
    public const int FewestExamples = 10;

    private const int MostListed = 6;

    /// <summary>Whether each text stands in several rows of its product, which makes it look like a label.</summary>
    public bool RepeatsTexts { get; private set; }

    /// <summary>The rows of the files that need not be read again.</summary>
    public Dictionary<string, List<SourceRow>> Sheets { get; } = [];

    /// <returns>The task, and each column that it leaves out, with the reason.</returns>
    /// <exception cref="DataException">A named column is not there.</exception>
    public (TaskRecipe Task, Dictionary<string, string?> LeftOut) Choose(RevisionRules rules)
    {
        if (options.Fill is null)
        {
            var named = (options.Columns ?? TaskRows.UsualColumns(files[0]))?.Prompt;
            return (new() { From = named is null or "prompt" ? [] : [named], System = options.System }, []);
        }
        var rows = files.SelectMany(file => Read(file, options.Fill)).ToList();
        var columns = SheetRows.ColumnsOf(rows);
        var fill = SheetRows.Require(files[0], columns, options.Fill, "name one of them with --fill");
        List<SourceRow> prompts = rules.SurveysSheets && Path.Exists(options.Prompts)
            ? [.. SheetRows.Whole(options.Prompts, new DataReport(), [fill, .. columns])] : [];
        var survey = new SheetSurvey(rows, prompts, fill, rules);
        CheckCount(files[0], survey.Rows.Count(row => row.IsFilled));
        RepeatsTexts = survey.Products.Count > 0;
        // A grader may ask for what the examples leave out.
        var reasons = survey.Reasons(keepsUnused: options.WholeTexts || options.Graders.Count > 0);
        var (task, leftOut) = Choose(files[0], survey, reasons, options.From);
        return (task with { System = options.System }, leftOut);
    }

    /// <param name="named">The user's own choice, if any.</param>
    public static (TaskRecipe Task, Dictionary<string, string?> LeftOut) Choose(string file, SheetSurvey survey,
        Dictionary<string, string?> reasons, IReadOnlyList<string> named)
    {
        var fill = survey.Task.Fill!;
        List<string> columns = [.. reasons.Keys, fill];
        List<string> from = named.Count == 0 ? [.. reasons.Keys.Where(column => reasons[column] is null)]
            : [.. named.SelectMany(name => columns.Contains(name) ? [name] : name.Split(','))
                .Select(name => SheetRows.Require(file, columns, name.Trim(), "correct --from")).Distinct()];
        if (from.Count == 0 || from.Contains(fill))
            throw new UserError($"--from: name the other columns, from which {fill} is written");
        var task = survey.TaskFrom(from);
        return (task, task.Ignored.ToDictionary(column => column, column => named.Count > 0 ? null : reasons[column]));
    }

    public static void Announce(Dictionary<string, string?> leftOut)
    {
        var groups = leftOut.Keys.GroupBy(column => leftOut[column],
            (reason, columns) => Listed([.. columns]) + (reason is null ? "" : $" ({reason})"));
        if (leftOut.Count > 0)
            Notes.Tell($"left out: {string.Join("; ", groups)}");
        if (leftOut.Values.Any(reason => reason is NeedlessColumns.GivesAway or NeedlessColumns.Unused))
            Notes.Tell("  note: if the answers depend on one of these, name all columns to read with --from");
    }

    public static string Listed(IReadOnlyList<string> names) => string.Join(", ", names.Take(MostListed))
        + (names.Count > MostListed ? $" and {names.Count - MostListed} more" : "");

    /// <exception cref="UserError">So few examples can neither teach a task nor check it.</exception>
    public static void CheckCount(string file, int examples)
    {
        if (examples < FewestExamples)
            throw new UserError($"{file}: too few examples: {Amounts.Count(examples, "row has", "rows have")} an "
                + $"answer. Fill in at least {FewestExamples} different rows; about 80 work well");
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
