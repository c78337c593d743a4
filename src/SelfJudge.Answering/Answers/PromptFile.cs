using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Reviews;

namespace SelfJudge.Answering.Answers;

/// <summary>A prompt of a batch. A cluster stores it as one line.</summary>
/// <param name="Id">The prompt's own id, as its row has it.</param>
internal sealed record BatchPrompt(IReadOnlyList<PromptTurn> Turns, JsonElement? Id)
{
    /// <summary>Its row as graders get it; null without graders.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Row { get; init; }

    /// <summary>Its row as the file has it. Earlier versions did not store that.</summary>
    public JsonElement? Columns { get; init; }

    /// <summary>Whether it is too long for the model, and loses its beginning.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCut { get; init; }

    /// <summary>Why it gets no answer; null if it gets one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Error { get; init; }

    /// <summary>The answer that its row has already, and keeps; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Given { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public CellOrigin Origin { get; init; }

    [JsonIgnore]
    public bool IsAsked => Error is null && Given is null;

    /// <summary>Whether results write into its cell, be it the model's answer or a person's.</summary>
    [JsonIgnore]
    public bool IsFilled => IsAsked || Origin == CellOrigin.Recalled;

    /// <summary>With a person's text for its answer.</summary>
    public BatchPrompt Recalling(string text) => this with { Given = text, Origin = CellOrigin.Recalled };

    /// <summary>The values of its row, one in each line.</summary>
    public string CellsText() => Columns is not { ValueKind: JsonValueKind.Object } row ? ""
        : string.Join('\n', row.EnumerateObject().Select(cell => cell.Value));

    /// <summary>What is known of its table. Only a batch's first prompt has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TableShape? Shape { get; init; }

    /// <summary>Its row in the workbook of the batch's first prompt; 0 if it is not from there.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int SheetRow { get; init; }

    /// <summary>The dialogues of those prompts that are answered.</summary>
    public static IEnumerable<List<Turn>> Asked(IEnumerable<BatchPrompt> prompts) =>
        prompts.Where(prompt => prompt.IsAsked).Select(prompt => prompt.ToTurns());

    public static BatchPrompt Of(IReadOnlyList<Turn> turns) => new(PromptTurn.Of(turns), null) { Row = turns[^1].Row };

    public static IEnumerable<BatchPrompt> OfRows(IEnumerable<PromptRow> rows)
    {
        PromptRow? first = null;
        foreach (var (index, row) in rows.Index())
            yield return OfRow(row, index, first ??= row);
    }

    public static BatchPrompt OfRow(PromptRow row, int index, PromptRow first) => Of(row.Prompt) with
    {
        Id = row.Id,
        Columns = row.Columns,
        Error = row.Error,
        Given = row.Given,
        Origin = row.Origin,
        Shape = index == 0 ? row.Shape : null,
        SheetRow = row.Shape?.Workbook is { } own && own.Path == first.Shape?.Workbook?.Path ? (int)row.Number : 0,
    };

    public static BatchPrompt FromJson(string line) => JsonSerializer.Deserialize<BatchPrompt>(line, PromptResult.Json)!;

    public string ToJson() => JsonSerializer.Serialize(this, PromptResult.Json);

    public List<Turn> ToTurns() =>
        [.. Turns.Select((turn, i) => new Turn(turn.Role, turn.Content) { Row = i + 1 < Turns.Count ? null : Row })];
}

/// <summary>The prompts of a batch. What comes from a pipe or a page is kept in a temporary file, because it is read more than once.
/// </summary>
internal sealed partial class PromptFile(string path, string name, ColumnPaths? columns) : IDisposable
{
    private const int CutsNamed = 5, CheckedAtOnce = 10_000;

    private readonly SortedSet<int> _cut = [];

    public string Name => name;

    /// <summary>The task of the model that is to answer. It decides how rows are read, so it is set first.</summary>
    public TaskRecipe? Taught { get; set; }

    /// <summary>Where the prompts can be read, until this is disposed.</summary>
    public string Location => path;

    private DirectoryInfo? Temporary { get; init; }

    /// <param name="named">A file, a folder, a pipe, or - for standard input.</param>
    public static async Task<PromptFile> Open(string named, ColumnPaths? columns, CancellationToken cancellation)
    {
        var isStandard = named is "-" or "/dev/stdin";
        await using var stream = isStandard ? Console.OpenStandardInput() : File.Exists(named) ? File.OpenRead(named) : null;
        return stream is { CanSeek: false } ? await Receive(stream, isStandard ? "stdin" : named, columns, cancellation)
            : new PromptFile(named, named, columns);
    }

    /// <param name="name">Its ending tells the format. Without one, the content does.</param>
    public static async Task<PromptFile> Receive(Stream stream, string name, ColumnPaths? columns, CancellationToken cancellation)
    {
        var folder = Directory.CreateTempSubdirectory("selfjudge-prompts-");
        try
        {
            var file = Path.Combine(folder.FullName, "prompts");
            await using (var copy = File.Create(file))
                await stream.CopyToAsync(copy, cancellation).WaitAsync(cancellation);
            var kept = file + (Ending().Match(name) is { Success: true } ending ? ending.Value : EndingOf(file, columns is not null));
            BusyFiles.Move(file, kept);
            return new PromptFile(kept, name, columns) { Temporary = folder };
        }
        catch
        {
            folder.Delete(recursive: true);
            throw;
        }
    }

    /// <summary>A temporary file that the caller writes.</summary>
    public static async Task<PromptFile> Make(string name, Func<string, Task> write)
    {
        var folder = Directory.CreateTempSubdirectory("selfjudge-prompts-");
        try
        {
            var file = Path.Combine(folder.FullName, Path.GetFileName(name));
            await write(file);
            return new PromptFile(file, name, null) { Temporary = folder };
        }
        catch
        {
            folder.Delete(recursive: true);
            throw;
        }
    }

    /// <summary>A task's answers go back into an uploaded workbook, so that must outlive this object.</summary>
    public async Task KeepWorkbook(ReviewBook book)
    {
        if (Taught is not null && RowFiles.Ends(path, RowFiles.Workbook))
            await book.KeepUpload(await File.ReadAllBytesAsync(path));
    }

    /// <summary>Reads all prompts once, and says what is noteworthy. Returns their number.</summary>
    /// <param name="model">It is asked for after the first rows were read, so that a wrong file is reported before a model is fetched.
    /// </param>
    /// <exception cref="DataException">A row is malformed.</exception>
    public int Check(Func<SubmittedModel> model)
    {
        var report = new DataReport();
        var count = 0;
        var open = 0;
        try
        {
            foreach (var some in Rows(report, forGraders: false).Chunk(CheckedAtOnce))
            {
                var places = Enumerable.Range(0, some.Length)
                    .Where(place => some[place] is { Error: null, Given: null }).ToList();
                var asked = places.ConvertAll(place => some[place].Prompt);
                if (asked.Count > 0)
                {
                    foreach (var note in count == 0 ? PromptNotes.Of(places.ConvertAll(i => some[i]), model()) : [])
                        report.Note(note, path);
                    model().CheckRoles(asked);
                    _cut.UnionWith(model().CutPrompts(asked, model().Sampling.MaxNewTokens).Select(i => count + places[i]));
                }

                count += some.Length;
                open += asked.Count;
            }
        }
        catch (DataException e) when (Temporary is not null)
        {
            throw new DataException(e.Message.Replace(path, name, StringComparison.Ordinal));
        }

        var skipped = report.Skipped.Select(rows => $"{string.Join(", ", rows.Value.Places.Take(CutsNamed))}: "
            + $"{rows.Key}, so {Amounts.Count(rows.Value.Count, "row")} will have no answer").ToList();
        if (report.Kept == 0)
            throw new DataException($"{name}: no row has a prompt: fill them in, or name their column with --columns");
        if (open == 0)
            throw new DataException($"{name}: every row has its {Taught?.Fill} already: clear the cells to be filled");
        foreach (var note in report.Notes.Concat(skipped))
            Notes.Say($"note: {note.Replace(path, name, StringComparison.Ordinal)}");
        if (_cut.Count > 0)
            Notes.Say($"warning: {_cut.Count} " + (_cut.Count == 1 ? "prompt is too long for the model and loses its"
                : "prompts are too long for the model and lose their")
                + $" beginning: index {string.Join(", ", _cut.Take(CutsNamed))}{(_cut.Count > CutsNamed ? ", …" : "")}");
        return count;
    }

    /// <summary>The prompts that <see cref="Check"/> has seen.</summary>
    public IEnumerable<BatchPrompt> Read(SubmittedModel model) =>
        BatchPrompt.OfRows(Rows(new DataReport(), model.Graders is not null).Select(model.Recalled().Recall))
        .Select((prompt, index) => prompt with
        {
            IsCut = _cut.Contains(index),
            Shape = index > 0 || Taught is null && model.Graders is null ? prompt.Shape
                : (prompt.Shape ?? new()) with
                {
                    IsReviewed = Taught is not null,
                    IsScored = model.Graders is not null,
                    Source = Taught?.Fill is null || Temporary is not null ? null : Path.GetFullPath(path),
                },
        });

    public void Dispose() => Temporary?.Delete(recursive: true);

    /// <summary>Runs a reader of the file. Its errors get the name that the user knows.</summary>
    public T Named<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is DataException or UserError && Temporary is not null)
        {
            throw new UserError(e.Message.Replace(path, name, StringComparison.Ordinal));
        }
    }

    private IEnumerable<PromptRow> Rows(DataReport report, bool forGraders)
    {
        if (Taught is not { } task)
            return PreferenceFiles.StreamQuestions(path, report, columns, forGraders, isBatch: true);
        var rows = TaskRows.Prompts(path, task, report, columns, forGraders);
        return task is { RefreshesResults: true, Fill: not null } && columns is null && TaskRows.HoldsResults(path)
            ? ReturnedResults.Refreshed([.. rows]) : rows;
    }

    private static string EndingOf(string file, bool hasColumns)
    {
        using var reader = new StreamReader(file);
        var start = new char[4096];
        return new string(start, 0, reader.ReadBlock(start)).TrimStart(' ', '\t', '\r', '\n') switch
        {
            ['\u001F', ..] => ".jsonl.gz",
            ['P', 'A', 'R', '1', ..] => ".parquet",
            ['P', 'K', '\u0003', ..] => ".xlsx",
            var text when JsonStart().IsMatch(text) => ".json",
            var text => hasColumns || Header().IsMatch(text) ? ".csv" : ".txt",
        };
    }

    [GeneratedRegex(@"\.(jsonl?|csv|tsv|txt|parquet|xlsx|ods)(\.gz)?\z", RegexOptions.IgnoreCase)]
    private static partial Regex Ending();

    [GeneratedRegex(@"\A([\[{]\s*)+""")]
    private static partial Regex JsonStart();

    [GeneratedRegex("""\A([^\n]*[,;\t])?"?prompt"?[,;\t\r\n]""", RegexOptions.IgnoreCase)]
    private static partial Regex Header();
}
