using System.Text;
using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Answering.Answers;

/// <summary>Copies a CSV or TSV file byte for byte, with answers in some blank cells of one column.</summary>
internal sealed class CsvCopy
{
    private readonly CsvDialect _dialect;
    private readonly TableHeader _header;
    private readonly string _fill;

    // For each prompt, the number of its row.
    private readonly List<long> _numbers = [];

    /// <exception cref="UserError">A row that is to be filled is no longer as it was read.</exception>
    public CsvCopy(string file, InputTable input)
    {
        _fill = input.Shape.Fill!;
        var layouts = RowLayouts.OfTable(_fill);
        (_dialect, _header) = CsvDialect.Of(file, layouts, note: null);
        var rows = CsvDialect.Read(file, layouts, note: null).GroupBy(row => KeyOf(row.Original))
            .ToDictionary(same => same.Key, same => new Queue<long>(same.Select(row => row.Number)));
        foreach (var prompt in input.Prompts)
            if (rows.GetValueOrDefault(KeyOf(prompt.Columns)) is { Count: > 0 } same)
                _numbers.Add(same.Dequeue());
            else
                _numbers.Add(prompt.IsFilled ? throw ImportFile.Changed(file) : 0);
    }

    /// <param name="answers">By the places of their prompts.</param>
    public void Write(Stream target, Dictionary<int, string> answers)
    {
        // The reader changes to an encoding with a byte order mark only if it finds one.
        using var reader = new StreamReader(_dialect.File, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
        var text = reader.ReadToEnd();
        using var writer = new StreamWriter(target, reader.CurrentEncoding, leaveOpen: true);
        var byNumber = answers.ToDictionary(answer => _numbers[answer.Key], answer => answer.Value);
        var names = _header.Record.Names();
        var copied = 0;
        foreach (var (place, record) in _dialect.Records().Index().Skip(_header.Place + 1))
        {
            names = _header.Repeated(record) ?? names;
            if (!byNumber.TryGetValue(place + 1, out var answer))
                continue;
            var column = Array.IndexOf(names, _fill);
            if (column < 0)
                throw ImportFile.NoColumn($"{_dialect.File}:{place + 1}", _fill);
            // A row may leave out its last cells.
            var missing = Math.Max(0, column + 1 - record.Spans.Count);
            var (start, end) = record.Spans[column - missing];
            writer.Write(text.AsSpan(copied..(int)(missing > 0 ? end : start)));
            writer.Write(new string(_dialect.Delimiter, missing) + CellOf(answer));
            copied = (int)end;
        }
        writer.Write(text.AsSpan(copied));
    }

    // A learning batch adds the policy's version to its rows.
    private static string KeyOf(JsonElement? row) =>
        JsonSerializer.Serialize(row is null ? null
            : RowCells.ByColumn(row.Value).Where(cell => !ResultColumns.Is(cell.Key, ResultColumns.Version)));

    // Without quotes, a cell can hold neither a tab nor a line break.
    private string CellOf(string answer) => _dialect.HasQuotes ? CsvCells.Of(answer, _dialect.Delimiter)
        : CsvCells.Guarded(answer).ReplaceLineEndings(" ").Replace('\t', ' ');
}
