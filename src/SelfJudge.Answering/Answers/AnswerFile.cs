using System.Text.Json;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Answering.Answers;

/// <summary>
/// Whole results as JSON Lines; or the input's columns and the answer as JSON Lines, as CSV or TSV, or packed into a
/// workbook or a Parquet file.
/// </summary>
internal enum AnswerForm { Full, Short, Csv, Packed }

/// <summary>How the answers of a batch are written, so that an unfinished file can be continued.</summary>
/// <param name="path">Null if they go to a stream.</param>
/// <param name="columns">The columns of all rows of the input.</param>
internal sealed partial class AnswerFile(string? path, AnswerForm form, IReadOnlyList<string> columns)
{
    private readonly string _job = ResultColumns.Free(ResultColumns.Job, columns);
    private readonly string _error = ResultColumns.Free(ResultColumns.Error, columns);
    private PackedAnswers? _packed;

    public AnswerForm Form => form;

    /// <summary>The first lines of a CSV file; else null.</summary>
    public string? Header => form != AnswerForm.Csv ? null : string.Join('\n', HeaderLines);

    /// <summary>The file that holds the lines at present.</summary>
    public string? Place => File.Exists(_packed?.Journal) ? _packed.Journal : path;

    private TableShape Shape { get; init; } = new();

    private IEnumerable<string> HeaderLines =>
        Shape.HeaderOf(Names).Select(row => string.Join(Shape.Separator, row.Select(Cell)));

    private bool HasErrors { get; init; }

    private string AnswerColumn => field ??= Shape.Fill ?? ResultColumns.Free(ResultColumns.Answer, columns);

    private RatingColumns Ratings => field ??= new(Shape, columns);

    // A column to fill keeps its place among the input's.
    private string[] Leading => field ??= [.. columns.TakeWhile(column => column != AnswerColumn)];

    private IEnumerable<string> Trailing => columns.Skip(Leading.Length + 1);

    private string[] Names =>
        [.. Leading, AnswerColumn, .. Trailing, .. Ratings.Names, .. HasErrors ? [_error] : (string[])[], _job];

    /// <summary>The form that a file has already, or else the one that its name and the user ask for.</summary>
    /// <exception cref="UserError">The name promises a format that is not written.</exception>
    public static AnswerForm FormOf(string? path, bool isShort)
    {
        var first = FirstJsonLine(path);
        if (ShortRow().IsMatch(first))
            return AnswerForm.Short;
        if (FullRow().IsMatch(first))
            return AnswerForm.Full;
        if (RowFiles.Ends(path ?? "", ".csv", ".tsv"))
            return AnswerForm.Csv;
        if (RowFiles.Ends(path ?? "", RowFiles.Workbook, RowFiles.Parquet))
            return AnswerForm.Packed;
        ResultLines.CheckName(path, ".jsonl, .csv, .tsv, .xlsx or .parquet");
        return isShort ? AnswerForm.Short : AnswerForm.Full;
    }

    /// <param name="prompts">They are read only for the forms that repeat their columns.</param>
    /// <param name="keepsSeparator">Whether a new .csv file gets the input's separator; null if nobody said.</param>
    /// <exception cref="UserError">The format cannot hold the rows, or a packed file has other content.</exception>
    public static async Task<AnswerFile> Of(string? path, AnswerForm form, IAsyncEnumerable<BatchPrompt> prompts,
        bool? keepsSeparator = null)
    {
        var input = await InputTable.Of(form == AnswerForm.Full ? prompts.Take(path is null ? 0 : 1) : prompts,
            form == AnswerForm.Packed);
        if (input.Shape.IsScored && form != AnswerForm.Full && WasBegunWithoutScores(path, input))
            input = input with { Shape = input.Shape with { IsScored = false } };
        if (form == AnswerForm.Csv && path is not null)
            return OfCsv(path, input, keepsSeparator);
        var file = Of(path, form, input, form == AnswerForm.Short ? ColumnsOfLines(path, input) : input.Columns, ',');
        if (form == AnswerForm.Packed)
            file._packed = new PackedAnswers(path!, file.Names, input, file.LineOf);
        return file;
    }

    public string LineOf(BatchPrompt prompt, PromptResult result) =>
        form == AnswerForm.Full ? result.ToJson()
        : LineOf(prompt, result.Response ?? result.Answer, Ratings.ValuesOf(result), result.Job);

    /// <summary>Whether a line in a short form is this job's answer to this prompt.</summary>
    public bool IsAnswer(string line, BatchPrompt prompt, string job) =>
        Comparable(line).StartsWith(Comparable(Before(prompt)), StringComparison.Ordinal)
        && Comparable(line).Contains(Comparable(Joined(Cells(prompt, Trailing))), StringComparison.Ordinal)
        && Comparable(line).EndsWith(Comparable(After(prompt, job)), StringComparison.Ordinal);

    /// <summary>A line without what may differ in a file of the same answers.</summary>
    public string Comparable(string line) => form switch
    {
        // Earlier versions marked more numbers as text.
        AnswerForm.Csv => line.TrimEnd('\r').Replace("\"'-", "\"-", StringComparison.Ordinal),
        // A workbook has only one kind of line break.
        AnswerForm.Packed => JsonReturn().Replace(line.TrimEnd('\r'), @"\n"),
        _ => line.TrimEnd('\r'),
    };

    /// <summary>How a prompt's line begins.</summary>
    public string Before(BatchPrompt prompt)
    {
        if (form == AnswerForm.Full)
            return PromptResult.Beginning;
        var cells = string.Concat(Cells(prompt, Leading).Select(cell => cell + Shape.Separator));
        return form == AnswerForm.Csv ? cells : $"{{{cells}{Json(AnswerColumn)}:";
    }

    /// <summary>The answers' lines that the file has. A last one that a crash has cut short is removed.</summary>
    /// <param name="next">How the line behind those that were read would begin; null if there can be none.</param>
    public IEnumerable<string> Lines(Func<string?> next)
    {
        var isCsv = form == AnswerForm.Csv;
        var header = new Queue<string>(isCsv ? HeaderLines : []);
        var lines = _packed?.Lines(next)
            ?? (path is null ? [] : ResultLines.Read(path, () => header.FirstOrDefault() ?? next(), isCsv));
        foreach (var line in lines)
            if (!header.TryDequeue(out var expected))
                yield return line;
            else if (line.TrimEnd('\r') != expected)
                throw new UserError($"{path}:1: was saved by another program, or has other columns than these "
                    + "answers; name another file with --out");
    }

    /// <summary>Opens the file for further lines. Once that writer is closed, <see cref="Finish"/> is due.</summary>
    public StreamWriter Append()
    {
        var lines = _packed?.Append() ?? ResultLines.Append(path!);
        // Without a byte order mark, Excel does not take a file for UTF-8.
        if (Header is not null && lines.BaseStream.Length == 0)
            lines.Write($"\uFEFF{Header}\n");
        return lines;
    }

    /// <summary>Packs the lines so far into the file, if it is of a format that cannot be appended to.</summary>
    public void Finish() => _packed?.Finish();

    /// <summary>Sums up the scores and reviews of all rows in the finished file.</summary>
    public IEnumerable<string> Summary(TaskCard? card) => path is null || Ratings.Names.Count == 0 ? []
        : (form == AnswerForm.Full ? new RatingColumns(Shape, []) : Ratings).Summary(card,
            form != AnswerForm.Csv ? Lines(() => null).Select(line => JsonElement.Parse(line))
            : RowFiles.DataOf(path, RowLayouts.OfTable(_job)).Select(row => row.Value.GetValueOrDefault()));

    // Earlier versions wrote no scores, and their files go on so.
    private static bool WasBegunWithoutScores(string? path, InputTable input)
    {
        var score = ResultColumns.Free(ResultColumns.Score, input.Columns);
        var job = ResultColumns.Free(ResultColumns.Job, input.Columns);
        string[] files = path is null ? [] : [PackedAnswers.JournalOf(path), path];
        if (Array.Find(files, file => new FileInfo(file) is { Exists: true, Length: > 0 }) is not { } begun)
            return false;
        if (FirstJsonLine(begun) is [_, ..] first)
            return ShortRow().IsMatch(first) && !first.Contains($",{Json(score)}:", StringComparison.Ordinal);
        var names = RowFiles.Ends(begun, ".csv", ".tsv")
            ? [.. CsvDialect.Recognize(begun, RowLayouts.OfTable(job))?.Header.Record.Cells ?? []]
            : SheetRows.ColumnsOf(SheetRows.Whole(begun, new DataReport(), job).Take(1));
        return names.Contains(job) && !names.Contains(score);
    }

    private static AnswerFile Of(string? path, AnswerForm form, InputTable input, List<string> columns, char separator) =>
        new(path, form, columns) { Shape = input.Shape with { Separator = separator }, HasErrors = input.HasErrors };

    private static List<string> ColumnsOfLines(string? path, InputTable input)
    {
        var first = FirstJsonLine(path);
        var isEarlier = ShortRow().IsMatch(first) && !input.Columns.Except(input.EarlierColumns)
            .Any(column => first.Contains($"{Json(column)}:", StringComparison.Ordinal));
        return isEarlier ? input.EarlierColumns : input.Columns;
    }

    private static AnswerFile OfCsv(string path, InputTable input, bool? keepsSeparator)
    {
        var own = input.Shape.Separator;
        var usual = RowFiles.Ends(path, ".tsv") ? '\t' : ',';
        var begun = from columns in new[] { input.Columns, input.EarlierColumns }
                    from separator in new[] { usual, own }
                    select Of(path, AnswerForm.Csv, input, columns, separator);
        if (File.Exists(path) && begun.FirstOrDefault(file => file.HasHeader()) is { } continued)
            return continued;
        if (keepsSeparator is null && usual == ',' && own != ',')
            Notes.Say($"note: {Path.GetFileName(path)} gets commas; --separator input keeps the input's "
                + (own == '\t' ? "tabs" : $"'{own}'"));
        return Of(path, AnswerForm.Csv, input, input.Columns, keepsSeparator == true && usual == ',' ? own : usual);
    }

    private static string FirstJsonLine(string? path) =>
        File.Exists(path) && TextRows.HoldsJson(path) ? File.ReadLines(path).First() : "";

    private static string Json<T>(T value) => JsonSerializer.Serialize(value, PromptResult.Json);

    [GeneratedRegex("""\A\{.*job":"[0-9a-f]{16}"\}\z""")]
    private static partial Regex ShortRow();

    [GeneratedRegex("""\A\{"index":0,"job":""")]
    private static partial Regex FullRow();

    [GeneratedRegex(@"\\r(\\n)?")]
    private static partial Regex JsonReturn();

    private bool HasHeader()
    {
        using var text = new StreamReader(path!);
        var start = new char[Header!.Length];
        return start.AsSpan(0, text.ReadBlock(start)).SequenceEqual(Header);
    }

    private string Cell(string text) => CsvCells.Of(text, Shape.Separator);

    private IEnumerable<string> Cells(BatchPrompt prompt, IEnumerable<string> names)
    {
        var row = InputTable.RowOf(prompt);
        return form == AnswerForm.Csv ? names.Select(column => CsvCells.Of(row.Value(column), Shape.Separator))
            : row.EnumerateObject().IntersectBy(names, cell => cell.Name)
            .Select(c => $"{Json(c.Name)}:{Json(c.Value)}");
    }

    // The cells of a packed file's row, in the order of the names.
    private string LineOf(BatchPrompt prompt, string[] cells) => LineOf(prompt, cells[Leading.Length],
        Ratings.ValuesOf(cells.Skip(Leading.Length + 1 + Trailing.Count())), cells[^1]);

    private string LineOf(BatchPrompt prompt, string answer, IEnumerable<object?> ratings, string job)
    {
        var value = (prompt.Given is null || prompt.IsFilled ? null : InputTable.RowOf(prompt).Value(AnswerColumn))
            ?? JsonSerializer.SerializeToElement(Shape.Fill is null ? answer : answer.Trim());
        var cell = form == AnswerForm.Csv ? CsvCells.Of(value, Shape.Separator) : Json(value);
        var middle = Cells(prompt, Trailing).Concat(Ratings.Names.Zip(ratings, Own));
        return Before(prompt) + cell + Joined(middle) + After(prompt, job);
    }

    private string After(BatchPrompt prompt, string job) =>
        Joined(HasErrors ? [Own(_error, prompt.Error), Own(_job, job)] : [Own(_job, job)])
        + (form == AnswerForm.Csv ? "" : "}");

    private string Joined(IEnumerable<string> cells) => string.Concat(cells.Select(cell => Shape.Separator + cell));

    private string Own(string name, object? value) => form != AnswerForm.Csv ? $"{Json(name)}:{Json(value)}"
        : value is string or null ? Cell($"{value}") : Json(value);
}
