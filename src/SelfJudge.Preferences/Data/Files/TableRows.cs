using System.Text;
using System.Text.Json;
using Sylvan.Data.Csv;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows of CSV and TSV files, whose first line names the columns. Every cell is a text; an empty one is no value.</summary>
internal static class TableRows
{
    private const string Delimiters = ",;\t|";

    private static readonly string TooLong = $"the row has more than {JsonRows.MaxRowBytes >> 20} MiB, the most that a row may have";

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Rows are numbered as a spreadsheet shows them: the first below the header is 2.</summary>
    /// <exception cref="DataException">The file is no such table.</exception>
    public static IEnumerable<SourceRow> Read(string file, RowLayouts layouts, Action<string>? note)
    {
        var types = layouts.KeepsRows ? new ColumnTypes(Cells(file, layouts, null).Select(row => row.Value).OfType<JsonElement>()) : null;
        return Cells(file, layouts, note).Select(row => row with { Types = types });
    }

    /// <exception cref="DataException">The file is not in UTF-8, or a line is too long.</exception>
    public static IEnumerable<string> TextLines(string file)
    {
        using var text = new StreamReader(file, Strict, detectEncodingFromByteOrderMarks: true);
        while (Checked(file, text.ReadLine) is { } line)
            yield return line.Length <= JsonRows.MaxRowBytes ? line : throw new DataException($"{file}: {TooLong}");
    }

    private static IEnumerable<SourceRow> Cells(string file, RowLayouts layouts, Action<string>? note)
    {
        var isUnquoted = IsUnquoted(file);
        if (isUnquoted)
            note?.Invoke("its quotes do not enclose cells, so they are read as text");
        string[]? names = null;
        var isSpaced = false;
        var number = 0;
        foreach (var line in isUnquoted ? Lines(file) : Records(file))
        {
            var cells = isSpaced ? [line[0], .. line.Skip(1).Select(cell => cell.StartsWith(' ') ? cell[1..] : cell)] : line;
            if (++number == 1 && cells[0] == "sep=" || cells.All(string.IsNullOrWhiteSpace))
                continue;
            if (names is null)
            {
                names = Header(file, cells);
                if (cells.Length == 1 || !cells.Skip(1).All(cell => cell.StartsWith(' ')))
                    continue;
                isSpaced = layouts.IsCorrected;
                note?.Invoke("the blank after each delimiter is " + (isSpaced ? "left out" : $"read as text {RowLayouts.ToCorrect}"));
            }
            else if (cells.Skip(names.Length).Any(cell => cell.Length > 0))
                yield return new SourceRow(file, number, null, $"the row has {cells.Length} cells and the header {names.Length}: the first "
                    + "line names the columns, and a text that contains the delimiter stands in double quotes");
            else
                yield return new SourceRow(file, number, JsonSerializer.SerializeToElement(names.Zip(cells)
                    .Where(c => c.First.Length > 0).ToDictionary(c => c.First, c => c.Second.Length == 0 ? null : c.Second)), null);
        }
    }

    private static IEnumerable<string[]> Records(string file)
    {
        using var text = new StreamReader(file, Strict, detectEncodingFromByteOrderMarks: true);
        using var table = Checked(file, () => CsvDataReader.Create(text,
            new CsvDataReaderOptions { HasHeaders = false, Delimiter = DelimiterOf(file), MaxBufferSize = JsonRows.MaxRowBytes }));
        while (Checked(file, table.Read))
            yield return Checked<string[]>(file, () => [.. Enumerable.Range(0, table.RowFieldCount).Select(table.GetString)]);
    }

    private static IEnumerable<string[]> Lines(string file) => TextLines(file).Select(line => line.Split('\t'));

    // Many programs write tabs without any quoting. Such a file is told by quotes that cannot be read, in lines of as many cells each.
    private static bool IsUnquoted(string file)
    {
        if (DelimiterOf(file) != '\t' || Lines(file).Where(cells => cells is not [""]).DistinctBy(cells => cells.Length).Skip(1).Any())
            return false;
        try
        {
            // Two stray quotes join whole lines. In a table of one column that may be meant.
            return Records(file).Count(cells => cells.Length > 1) != Lines(file).Count(cells => cells.Length > 1);
        }
        catch (DataException)
        {
            return true;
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
        catch (CsvRecordTooLargeException e)
        {
            throw new DataException($"{file}:{e.RowNumber}: {TooLong}; look for a quote that is never closed");
        }
        catch (CsvFormatException e)
        {
            throw new DataException($"{file}:{e.RowNumber}: not CSV: {e.Message} A quote inside a quoted text is written twice.");
        }
    }
}
