using System.Text.Json;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>The rows of a task's files, which are sheets or prompts with single answers.</summary>
/// <param name="OfExamples">The rows of the files of examples. Those without an answer are prompts.</param>
/// <param name="OfPrompts">The rows of the file of further prompts.</param>
internal sealed record TaskRows(List<PromptRow> OfExamples, List<PromptRow> OfPrompts, DataReport Report)
{
    private const int RowsLookedAt = 200;

    /// <summary>Whether a path has single answers, and no preference pairs.</summary>
    public static bool HoldsExamples(string path, ColumnPaths? columns)
    {
        if (columns is not null)
            return columns is { Rejected: null, NamesOnlyPrompts: false };
        if (HoldsResults(path))
            return true;
        var hasAnswers = false;
        try
        {
            foreach (var pair in PreferenceFiles.StreamPairs(path, 0, new DataReport(), maxMalformed: 1))
                if (!(hasAnswers = pair.IsAnswer))
                    return false;
        }
        catch (DataException)
        {
            // Whoever reads the file for the run says what is wrong with it.
        }
        return hasAnswers || UsualColumns(path) is not null;
    }

    public static bool HoldsResults(string path) => FirstRows(path, [ResultColumns.Hash]).Exists(Corrections.HasHashes);

    /// <summary>The columns of a spreadsheet in which no layout is found; none for any other file.</summary>
    public static List<string> ColumnsOfUnknownTable(string path)
    {
        if (!File.Exists(path) || !RowFiles.Ends(path, ".csv", ".tsv", RowFiles.Workbook))
            return [];
        var columns =
            SheetRows.ColumnsOf(RowFiles.DataOf(path, RowLayouts.Known).Where(r => r.Value is not null).Take(1));
        var isOfPairs = RowLayouts.Known.IsHeader([.. columns]) || WinnerColumns.Advice(columns) is not null
            || PreferenceFiles.StreamPairs(path, 0, new DataReport(), maxMalformed: 1).Any();
        return isOfPairs ? [] : columns;
    }

    /// <summary>The columns of a plain table such as question and answer; null for any other file.</summary>
    public static ColumnPaths? UsualColumns(string path) =>
        NamedColumns.Usual(FirstColumns(path, NamedColumns.UsualNames));

    /// <param name="sheets">The files that have been read already, by their paths.</param>
    /// <exception cref="DataException">A file is wrong.</exception>
    public static TaskRows Read(TaskRecipe task, DataRecipe data, Dictionary<string, List<SourceRow>>? sheets = null)
    {
        var report = new DataReport();
        var files = data.Sources.Select(source => source.Path).Prepend(data.Pairs).OfType<string>();
        var examples = files.SelectMany(file =>
            Corrections.Attributed([.. WithAnswers(file, task, data, report, sheets?.GetValueOrDefault(file))]));
        var prompts = data.Prompts is null ? [] : Prompts(data.Prompts, task, report, null, forGraders: true);
        return new([.. examples], [.. prompts], report);
    }

    /// <summary>The rows of a later file, as the model was taught to see them.</summary>
    /// <param name="columns">If a user names a column of prompts, no record is made.</param>
    public static IEnumerable<PromptRow> Prompts(string path, TaskRecipe task, DataReport report, ColumnPaths? columns,
        bool forGraders)
    {
        if (task.Fill is not null && columns is null)
            return SheetRows.Read(path, task, report, forGraders);
        var own = columns is null ? FirstColumns(path, ["instruction", "prompt", .. task.From]) : [];
        if (own.Contains("instruction") && own.Contains("input"))
            return SheetRows.Whole(path, report, task, ["instruction"]).Select(row => Instructed(row, task, report));
        if (task.From is [var taught] && TaskRecipe.NameIn(own, taught) is { } prompt)
            columns = new() { Prompt = prompt, System = own.Find(PromptColumns.IsSystem) };
        return PreferenceFiles.StreamQuestions(path, report, columns, forGraders, isBatch: true, isForTask: true,
                task.IgnoresSheetStructure)
            .Select(row => row with { Prompt = task.WithSystem(row.Prompt) });
    }

    private static IEnumerable<PromptRow> WithAnswers(string path, TaskRecipe task, DataRecipe data, DataReport report,
        List<SourceRow>? sheet)
    {
        sheet ??= task.Fill is null ? null : [.. SheetRows.Whole(path, report, task, [task.Fill, .. task.From])];
        var first = sheet?.Take(RowsLookedAt).Select(row => row.Value!.Value).ToList()
            ?? FirstRows(path, [ResultColumns.Hash]);
        // Full results have each row's record as their prompt.
        if (first.Exists(row => ResultColumns.IsResult(row) && AnswerRows.WinnerOf(row) is not null))
            return Named(new() { Prompt = "prompt", Chosen = ResultColumns.Answer }).Select(Hashed);
        if (task.Fill is not null)
            return SheetRows.Read(path, task, report, forGraders: true, sheet);
        if (data.Columns is null && first.Exists(Corrections.HasHashes))
            return Prompts(path, task, report, null, forGraders: true).Select(row => Answered(row,
                ResultColumns.AnswerOf(row.Columns) ?? throw new DataException($"{path}: there is no column "
                    + "\"answer\": name the column of the answers with --fill")));
        return (data.Columns ?? UsualColumns(path)) is { } named ? Named(named)
            : PreferenceFiles.StreamExamples(path, report, data.MaxMalformed,
                RowLayouts.OfExamples with { IsOfEarlierTask = task.IgnoresSheetStructure });

        IEnumerable<PromptRow> Named(ColumnPaths columns) =>
            Prompts(path, task, report, columns with { Chosen = "" }, true)
                .Select(row => Answered(row, columns.Chosen));

        PromptRow Hashed(PromptRow row) => Corrections.HasHashes(row.Columns) ? row : row with { Given = null };

        PromptRow Answered(PromptRow row, string column)
        {
            if (row.Error is not null || ErrorCells.Find(row.Columns, name => name == column) is not { } error)
                return row with { Given = AnswerOf(row, column) };
            report.Note($"{error}, which is no answer", row.Place);
            return row;
        }
    }

    // Examples join these two columns, where a batch of any other model reads only the first.
    private static PromptRow Instructed(SourceRow row, TaskRecipe task, DataReport report)
    {
        try
        {
            var error = ErrorCells.Find(row.Value!.Value, PromptColumns.IsOne);
            if (error is null)
                report.Keep();
            else
                report.Skip(error, row.Place);
            var prompt = GraderRows.Attach(KnownLayouts.Alpaca(row.Value!.Value), row, Revisions.Latest, report);
            return PromptRow.Of(task.WithSystem(prompt), row) with { Error = error };
        }
        catch (KeyNotFoundException e)
        {
            throw new DataException($"{row.Place}: {e.Message}");
        }
    }

    private static string? AnswerOf(PromptRow row, string path)
    {
        var value = NamedColumns.Find(row.Columns, TaskRecipe.NameIn(row.Columns.Columns(), path) ?? path);
        var isTurns = value is { ValueKind: JsonValueKind.Array } list
            && list.EnumerateArray().Any(turn => turn.Has("role") && turn.Has("content"));
        var text = isTurns ? RowTurns.Answer(value, path, row.Prompt) : CellTexts.Of(value);
        return text.Trim() is [_, ..] answer ? answer.ReplaceLineEndings("\n") : null;
    }

    private static List<string> FirstColumns(string path, string[] known) =>
        [.. FirstRows(path, known).SelectMany(row => row.Columns()).Distinct()];

    private static List<JsonElement> FirstRows(string path, string[] known)
    {
        try
        {
            return [.. SheetRows.Whole(path, new DataReport(), known).Take(RowsLookedAt).Select(r => r.Value!.Value)];
        }
        catch (DataException)
        {
            return []; // It is no table, or its reader will say what is wrong.
        }
    }
}
