using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Answering.Answers;

/// <summary>A sheet with only its blank cells filled, which can go back into the program that it came from.</summary>
/// <param name="withDoubtful">Whether answers with a note in their check are written too.</param>
internal sealed class ImportFile(string path, bool withDoubtful)
{
    private const string Instead = "submit the sheet with --for-import";

    public static UserError Changed(string file) => new($"{file} has changed or is gone: put it back, or {Instead}");

    public static UserError OfResults() => new("these rows are results: submit the original sheet with --for-import");

    public static UserError NoColumn(string place, string fill) =>
        new($"{place}: --for-import adds no column: give the sheet an empty column \"{fill}\"");

    /// <summary>Refuses beforehand what <see cref="Write"/> would refuse.</summary>
    public async Task Check(IAsyncEnumerable<BatchPrompt> prompts, string? sheet) =>
        _ = CopierOf(await InputTable.Of(prompts, keepsPrompts: true), sheet);

    /// <summary>Writes the file, and returns what its user has to know.</summary>
    /// <param name="sheet">The input's file; null if the prompts tell it.</param>
    /// <exception cref="UserError">The input is no sheet with blank cells, or has changed.</exception>
    public async Task<string> Write(IAsyncEnumerable<(BatchPrompt Prompt, PromptResult Result)> results, string? sheet)
    {
        var rows = await results.ToListAsync();
        var input = await InputTable.Of(rows.Select(row => row.Prompt).ToAsyncEnumerable(), keepsPrompts: true);
        var copy = CopierOf(input, sheet);
        var answers = new Dictionary<int, string>();
        var doubtful = 0;
        foreach (var (place, (_, result)) in rows.Index().Where(row => row.Item.Prompt.IsFilled))
        {
            var isDoubtful = result is { Check: [_, ..], ByPerson: false };
            doubtful += isDoubtful ? 1 : 0;
            if ((withDoubtful || !isDoubtful) && (result.Response ?? result.Answer).Trim() is [_, ..] answer)
                answers[place] = answer;
        }
        AtomicFolder.WriteFile(path, stream => copy(stream, answers));
        return string.Join('\n', Summary(input, answers, doubtful));
    }

    private IEnumerable<string> Summary(InputTable input, Dictionary<int, string> answers, int doubtful)
    {
        yield return $"{Amounts.Count(answers.Count, "cell")} filled in {path}";
        if (doubtful > 0)
            yield return withDoubtful ? $"{Amounts.Count(doubtful, "answer is", "answers are")} doubtful"
                : $"{Amounts.Count(doubtful, "doubtful cell")} left blank; --with-doubtful fills those too";
        if (input.Prompts.FindAll(prompt => prompt is { Error: not null, Given: null }) is [var first, ..] failed)
            yield return $"{Amounts.Count(failed.Count, "row")} not answered, the first because {first.Error}";
        var guarded = answers.Values.Count(answer => CsvCells.Guarded(answer) != answer);
        if (guarded > 0 && input.Shape.Workbook is null)
            yield return $"an apostrophe keeps spreadsheets from computing {Amounts.Count(guarded, "answer")}, and an "
                + "importer may show it";
    }

    private Action<Stream, Dictionary<int, string>> CopierOf(InputTable input, string? sheet)
    {
        if (input.Shape.Fill is not { } fill)
            throw new UserError("--for-import fills a sheet's blank cells, so it needs a model of 'align --fill'");
        if (input.Shape.IsRefreshed)
            throw OfResults();
        sheet ??= input.Shape.Source;
        if (sheet is null || !RowFiles.Ends(sheet, ".csv", ".tsv", ".txt", RowFiles.Workbook))
            throw new UserError($"these rows are not known to be of one .csv, .tsv or .xlsx file: {Instead}");
        if (!RowFiles.Ends(path, Path.GetExtension(sheet)))
            throw new UserError($"--out {path}: --for-import keeps the format: name a {Path.GetExtension(sheet)} file");
        if (!File.Exists(sheet))
            throw Changed(sheet);
        if (!input.Columns.Contains(fill))
            throw NoColumn(sheet, fill);
        return RowFiles.Ends(sheet, RowFiles.Workbook) ? WorkbookCopier(input, sheet) : new CsvCopy(sheet, input).Write;
    }

    private Action<Stream, Dictionary<int, string>> WorkbookCopier(InputTable input, string file)
    {
        var place = input.Shape.Workbook
            ?? throw new UserError($"{file}: has tables with different headers: keep one, and {Instead}");
        if (WorkbookPlace.HashOf(file) != place.Hash)
            throw Changed(file);
        var sheet = SheetValues.Load(file, place.Sheet);
        var column = Array.IndexOf(place.Columns, input.Shape.Fill);
        UsersWorkbook.CheckFormulas(file, sheet, column, input.Prompts);
        var none = new AddedColumns(place.Header, WorkbookFile.MostColumns, []);
        return (stream, answers) => new WorkbookCopy(sheet, none, column, input.GivenRows, [.. answers.Select(CellOf)])
            .Write(file, stream, warning => Notes.Say($"warning: {Path.GetFileName(path)}: {warning}"));

        NewCell CellOf(KeyValuePair<int, string> answer)
        {
            var row = input.Prompts[answer.Key].SheetRow;
            if (answer.Value.Length > WorkbookWriter.LongestText)
                throw new UserError($"{file}:{row}: the answer is too long for a cell: save it as .csv, and {Instead}");
            return new(row, column, JsonSerializer.SerializeToElement(answer.Value));
        }
    }
}
