using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>
/// Answers in a workbook or a Parquet file. Neither can be appended to, so answers go to a journal of JSON Lines
/// beside it, and the file is written from that when the command ends.
/// </summary>
internal sealed class PackedAnswers
{
    private const string OtherColumns = "has other columns than these answers";

    private readonly string _path;
    private readonly string[] _names;
    private readonly InputTable _input;
    private readonly UsersWorkbook? _own;
    private readonly List<string> _packed = [];

    /// <param name="names">The input's columns and ours. The job is the last.</param>
    /// <param name="lineOf">The journal's line for a prompt and its row's cells.</param>
    /// <exception cref="UserError">The rows do not fit, or the file has something else than their answers.</exception>
    public PackedAnswers(string path, string[] names, InputTable input, Func<BatchPrompt, string[], string> lineOf)
    {
        _path = path;
        _names = names;
        _input = input;
        if (IsWorkbook && WorkbookWriter.FindProblem(input.Prompts.ConvertAll(InputTable.RowOf)) is { } problem)
            throw new UserError($"--out {path}: {problem}; name a .csv or .parquet file");
        _own = IsWorkbook ? UsersWorkbook.Of(path, names, input) : null;
        if (new FileInfo(path) is not { Exists: true, Length: > 0 })
            return;
        var rows = _own?.Rows();
        _own = rows is null ? null : _own;
        foreach (var (i, cells) in (rows ?? (IsWorkbook ? SheetRows() : ParquetCells())).Index())
            if (i >= input.Prompts.Count || !Repeats(cells, InputTable.RowOf(input.Prompts[i])))
                throw Foreign($"row {i + 1} has another prompt");
            else if (i == _packed.Count && (_own is null || cells[^1] != ""))
                _packed.Add(lineOf(input.Prompts[i], cells));
            else if (input.Prompts[i].IsFilled && names.Zip(cells).Any(IsOurs))
                throw Foreign($"row {i + 1} was filled in since the last answer");

        bool IsOurs((string Name, string Text) cell) => !string.IsNullOrWhiteSpace(cell.Text)
            && (cell.Name == input.Shape.Fill || !input.Columns.Contains(cell.Name));
    }

    public string Journal => JournalOf(_path);

    private bool IsWorkbook => RowFiles.Ends(_path, RowFiles.Workbook);

    public static string JournalOf(string path) => $"{path}.unfinished.jsonl";

    public IEnumerable<string> Lines(Func<string?> next) =>
        File.Exists(Journal) ? ResultLines.Read(Journal, next, isCsv: false) : _packed;

    public StreamWriter Append()
    {
        if (!File.Exists(Journal))
            AtomicFolder.WriteFile(Journal, stream =>
            {
                using var lines = new StreamWriter(stream, leaveOpen: true);
                _packed.ForEach(lines.WriteLine);
            });
        return ResultLines.Append(Journal);
    }

    /// <exception cref="UserError">An answer does not fit into the format.</exception>
    public void Finish()
    {
        if (!File.Exists(Journal))
            return;
        var lines = Lines(() => "{").ToList();
        // A file that gains nothing keeps whatever formatting its owner has given it.
        if (lines.Count > _packed.Count)
            Write(lines.ConvertAll(line => JsonElement.Parse(line)));
        _packed.AddRange(lines.Skip(_packed.Count));
        File.Delete(Journal);
    }

    private static IEnumerable<string> Texts(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => [JsonSerializer.Serialize(value, PromptResult.Json)],
        JsonValueKind.Array => value.EnumerateArray().SelectMany(Texts),
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Texts(member.Value)),
        _ => [],
    };

    private void Write(List<JsonElement> rows)
    {
        if (IsWorkbook && WorkbookWriter.FindProblem(rows) is { } problem)
            throw new UserError($"{_path} cannot be written: {problem}. The answers are in {Journal}");
        AtomicFolder.WriteFile(_path, stream =>
        {
            if (_own?.TryWrite(stream, rows, _packed.Count) == true)
                return;
            if (IsWorkbook)
                WorkbookWriter.Write(stream, _names, rows, _input.Shape);
            else
                ParquetTable.Write(stream, _names, rows, _input.Shape).GetAwaiter().GetResult();
        });
    }

    private bool Repeats(string[] cells, JsonElement row) => _input.Columns.Zip(cells)
        .Where(cell => cell.First != _input.Shape.Fill)
        .All(cell => _input.Shape.Dates.Contains(cell.First) || Holds(cell.Second, row.Value(cell.First)));

    // Formats spell numbers, missing keys and line breaks in their own ways, so only texts are compared.
    private static bool Holds(string cell, JsonElement? value) => value?.ValueKind switch
    {
        JsonValueKind.String => Plain($"{value}") == Plain(cell),
        JsonValueKind.Array or JsonValueKind.Object => Texts(value.Value).All(text =>
            cell.Contains(text, StringComparison.Ordinal)
            || cell.Contains(JsonSerializer.Serialize(text, PromptResult.Json)[1..^1], StringComparison.Ordinal)),
        _ => true,
    };

    private static string Plain(string text) => FormulaGuard.Removed(text).ReplaceLineEndings();

    private IEnumerable<string[]> SheetRows()
    {
        if (WorkbookFile.Sheets(_path) is not [var sheet])
            throw Foreign("has other sheets");
        var rows = SheetValues.Load(_path, sheet).Records(asShown: false)
            .Where(record => record.Filled > 0).Select(record => record.Cells);
        var header = _input.Shape.HeaderOf(_names).ToList();
        var isSame = header.SelectMany(row => row).SequenceEqual(rows.Take(header.Count).SelectMany(row => row));
        return isSame ? rows.Skip(header.Count) : throw Foreign(OtherColumns);
    }

    private IEnumerable<string[]> ParquetCells() =>
        from source in RowFiles.Read(_path, RowLayouts.Known with { KeepsRows = true, IsForAnswers = true })
        let row = source.Value.GetValueOrDefault()
        select row.Columns().SequenceEqual(_names)
            ? Array.ConvertAll(_names, name => CellTexts.Of(row.Value(name))) : throw Foreign(OtherColumns);

    private UserError Foreign(string what) => new($"{_path}: {what}; name another file with --out");
}
