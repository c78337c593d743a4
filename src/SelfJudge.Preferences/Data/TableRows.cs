using System.Text;
using System.Text.Json;
using Sylvan.Data.Csv;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows of CSV and TSV files, whose first line names the columns. Every cell is a text; an empty one is no value.</summary>
internal static class TableRows
{
    private const string Delimiters = ",;\t|";

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Rows are numbered as a spreadsheet shows them: the first below the header is 2.</summary>
    /// <exception cref="DataException">The file is no such table.</exception>
    public static IEnumerable<SourceRow> Read(string file)
    {
        using var text = new StreamReader(file, Strict, detectEncodingFromByteOrderMarks: true);
        using var table = Checked(file, () => CsvDataReader.Create(text,
            new CsvDataReaderOptions { HasHeaders = false, Delimiter = DelimiterOf(file), MaxBufferSize = JsonRows.MaxRowBytes }));
        string[]? Next() => table.Read() ? [.. Enumerable.Range(0, table.RowFieldCount).Select(table.GetString)] : null;
        string[]? names = null;
        for (var number = 1; Checked(file, Next) is { } cells; number++)
        {
            if (cells.All(string.IsNullOrWhiteSpace) || number == 1 && cells[0] == "sep=")
                continue;
            if (names is null)
                names = Header(file, cells);
            else if (cells.Skip(names.Length).Any(cell => cell.Length > 0))
                yield return new SourceRow(file, number, null, $"the row has {cells.Length} cells and the header {names.Length}: the first "
                    + "line names the columns, and a text that contains the delimiter stands in double quotes");
            else
                yield return new SourceRow(file, number, JsonSerializer.SerializeToElement(names.Zip(cells)
                    .Where(c => c.First.Length > 0).ToDictionary(c => c.First, c => c.Second.Length == 0 ? null : c.Second)), null);
        }
    }

    // By the header alone: the texts below it are full of commas.
    private static char DelimiterOf(string file) => File.ReadLines(file).FirstOrDefault(line => line.Length > 0) is { } header
        && header.AsSpan().ContainsAny(Delimiters) ? Delimiters.MaxBy(d => header.Count(c => c == d))
        : RowFiles.Ends(file, ".tsv") ? '\t' : ',';

    private static string[] Header(string file, string[] cells)
    {
        string[] names = [.. cells.Select(cell => cell.Trim())];
        return names.Where(name => name.Length > 0).CountBy(name => name).FirstOrDefault(n => n.Value > 1).Key is { } twice
            ? throw new DataException($"{file}: two columns are named \"{twice}\": rename one") : names;
    }

    private static T Checked<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (DecoderFallbackException)
        {
            throw new DataException($"{file}: {RowFiles.NotUtf8}");
        }
        catch (CsvFormatException e)
        {
            throw new DataException($"{file}:{e.RowNumber}: not CSV: {e.Message} A quote inside a quoted text is written twice.");
        }
    }
}
