using System.Text.Json;

namespace SelfJudge.Runs.Logs;

/// <summary>A file of rows that are written before their step's checkpoint. A resumed run drops the rows that are ahead of it.</summary>
internal sealed class StepJournal<TRow> : IDisposable
{
    private readonly JsonSerializerOptions _json;
    private readonly StreamWriter? _writer;

    /// <param name="isWritten">Whether rows are to come. The file is then opened now, so that a trainer that loses the run later writes
    /// into a file that the next trainer has replaced.</param>
    public StepJournal(string path, JsonSerializerOptions json, Func<TRow, bool> isKept, bool isWritten)
    {
        _json = json;
        if (isWritten || File.Exists(path))
            JsonLines.Write(path,
                JsonLines.ReadLog(path, line => JsonLines.Deserialize<TRow>(line, json)).Where(isKept), json);
        if (isWritten)
            _writer = new StreamWriter(path, append: true) { NewLine = "\n" };
    }

    /// <summary>Logs rows, which are on disk when the call returns.</summary>
    public void Write(IReadOnlyList<TRow> rows)
    {
        if (rows.Count == 0)
            return;
        foreach (var row in rows)
            _writer!.WriteLine(JsonSerializer.Serialize(row, _json));
        _writer!.Flush();
        ((FileStream)_writer.BaseStream).Flush(flushToDisk: true);
    }

    public void Dispose() => _writer?.Dispose();
}
