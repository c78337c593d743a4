using System.CommandLine;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Client.Outputs;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Aligning;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Client.Data;

/// <summary>A small sheet of the rows whose texts are best written by hand.</summary>
internal static class DataPickCommand
{
    public static Command Create()
    {
        var sheet = new Argument<string>("sheet") { Description = "The table to pick from." };
        var fill = new Option<string>("--fill") { Description = "The column to write.", Required = true };
        var output = new Option<string>("--out") { Description = "A new .csv, .tsv or .xlsx file.", Required = true };
        var rows = Options.Number("--rows", new("How many rows to pick.") { AtLeast = TaskColumns.FewestExamples }, 25);
        var from = new Option<string[]>("--from")
        {
            Description = "The columns to write from, as in name,price. By default they are chosen as by align.",
            AllowMultipleArgumentsPerToken = true,
        };
        var command = new Command("pick", "Write a sheet of the rows that are best to write by hand as examples.")
        {
            sheet, fill, output, rows, from,
        };
        command.SetAction(parse => Run(parse.GetValue(sheet)!, parse.GetValue(fill)!, parse.GetValue(from) ?? [],
            parse.GetValue(rows), parse.GetValue(output)!));
        return command;
    }

    internal static void Run(string sheet, string fill, string[] from, int count, string output)
    {
        var file = OutputFile.Check(output, sheet);
        if (!RowFiles.Ends(file, ".csv", ".tsv", RowFiles.Workbook))
            throw new UserError($"--out {file}: give it a name that ends with .csv, .tsv or .xlsx");
        if (File.Exists(file))
            throw new UserError($"--out {file} is there already: name another file, or delete it");
        var rows = SheetRows.Whole(sheet, new DataReport(), fill).ToList();
        fill = SheetRows.Require(sheet, SheetRows.ColumnsOf(rows), fill, "name one with --fill, or add an empty one");
        var survey = new SheetSurvey(rows, [], fill, new(Revisions.Seventh));
        var reasons = survey.Reasons(keepsUnused: false, awaitsExamples: true);
        var (task, leftOut) = TaskColumns.Choose(sheet, survey, reasons, from);
        var usable = SheetRows.Read(sheet, task, new DataReport(), forGraders: false, rows)
            .Where(row => row.Error is null).Select(row => row.Prompt[^1].Content).ToHashSet();
        var different = survey.Rows.IntersectBy(usable.Except([""]), row => task.RecordOf(row.Cells)).ToList();
        if (different.Count < TaskColumns.FewestExamples)
            throw new UserError($"{sheet}: only {different.Count} rows differ in {TaskColumns.Listed(task.From)}, and "
                + $"a task needs {TaskColumns.FewestExamples}: add rows, or name more columns with --from");
        var picked = RowPicker.Pick(different, task.From, count);
        Write(file, task, picked, rows[0].Shape?.Separator ?? ',');
        Notes.Tell($"{picked.Count} of {different.Count:N0} rows in {output}\nfrom: {string.Join(", ", task.From)}");
        TaskColumns.Announce(leftOut);
        WarnOfMissing(task, different, picked);
        TellNextSteps(sheet, fill, output, hasTexts: different.Exists(row => row.IsFilled));
    }

    // With only the record's columns in view, a writer says nothing that the model cannot see.
    private static void Write(string file, TaskRecipe task, List<SurveyedRow> picked, char separator)
    {
        string[] columns = [.. task.From, task.Fill!];
        var rows = picked.ConvertAll(row => task.From.ToDictionary(column => column, column => row[column]));
        if (RowFiles.Ends(file, RowFiles.Workbook))
        {
            var objects = rows.ConvertAll(row => JsonSerializer.SerializeToElement(row));
            if (WorkbookWriter.FindProblem(objects) is { } problem)
                throw new UserError($"--out {file}: {problem}: name a .csv file");
            AtomicFolder.WriteFile(file, stream => WorkbookWriter.Write(stream, columns, objects, new()));
            return;
        }
        separator = RowFiles.Ends(file, ".tsv") ? '\t' : separator == ';' ? ';' : ',';
        var table = rows.Select(row => row.Values.Append("")).Prepend(columns).ToList();
        // A guarded cell would be learned with its apostrophe.
        if (table.SelectMany(cells => cells).FirstOrDefault(cell => CsvCells.Guarded(cell) != cell) is { } formula)
            throw new UserError($"--out {file}: a spreadsheet would take \"{TaskPlanner.Shortened(formula)}\" for a "
                + "formula: name an .xlsx file");
        var lines = table.Select(cells => string.Join(separator, cells.Select(cell => CsvCells.Of(cell, separator))));
        // Without a byte order mark, Excel does not take a file for UTF-8.
        AtomicFolder.WriteFile(file, $"\uFEFF{string.Join('\n', lines)}\n");
    }

    private static void WarnOfMissing(TaskRecipe task, List<SurveyedRow> all, List<SurveyedRow> picked)
    {
        var missing = all.SelectMany(row => RowPicker.KindsOf(row, task.From))
            .Except(picked.SelectMany(row => RowPicker.KindsOf(row, task.From)))
            .Select(kind => kind.Value == "" ? kind.Column : $"{kind.Column}: {kind.Value}").ToList();
        if (missing.Count > 0)
            Notes.Say($"warning: none of these rows has {TaskColumns.Listed(missing)}: pick more with --rows");
    }

    private static void TellNextSteps(string sheet, string fill, string picked, bool hasTexts)
    {
        var filled = RowFiles.Ends(sheet, RowFiles.Workbook) ? "filled.xlsx" : "filled.csv";
        var teach = PastedCommand.Of(
            "align", "--model", "MODEL", "--data", picked, "--fill", fill, "--prompts", sheet, "--out", "writer");
        Notes.Tell($"Write each row's {fill} in a few sentences that say only what its cells say. Then teach your "
            + $"MODEL, and fill the sheet:\n  {teach}\n  "
            + PastedCommand.Of("submit", sheet, "--model", "writer", "--out", filled));
        if (hasTexts)
            Notes.Tell("The sheet's old texts are neither learned nor replaced: clear those that are to be new.");
    }
}
