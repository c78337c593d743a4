using System.Text;

namespace SelfJudge.Preferences.Data;

/// <summary>
/// Splits a text file into records by RFC 4180. It also takes what people type and CSV libraries refuse: blanks
/// around quoted cells, and a single column whose texts have commas.
/// </summary>
internal sealed class CsvScanner(string file, CsvDialect dialect) : IDisposable
{
    private readonly TextLines _lines = new(file);
    private string _line = "";
    private int _at, _length, _number;
    private bool _hasBegun;
    private string? _problem;

    private long Position => _lines.End - _line.Length + _at;

    /// <summary>Null at the end of the file.</summary>
    /// <exception cref="DataException">The file is not in Unicode, or a record is too long.</exception>
    public TableRecord? Next()
    {
        if (_lines.Next() is not { } line)
            return null;
        _number++;
        // Files that were joined have a byte order mark each.
        _line = dialect.ReadsAsBefore ? line : line.TrimStart('\uFEFF');
        // Excel's hint at the delimiter counts as a blank row.
        if (_number == 1 && _line is ['s', 'e', 'p', '=', _, ..])
            return new TableRecord(Array.ConvertAll(_line.Split(dialect.Delimiter), _ => ""));
        var hasHash = _line.StartsWith('#');
        if (hasHash && (dialect.ReadsAsBefore ? dialect.HasQuotes : dialect.HasCommentsOnTop && !_hasBegun))
            return new TableRecord([]) { IsComment = true };
        var record = Split() with { MayBeComment = hasHash };
        _hasBegun |= record.Filled > 0;
        return record;
    }

    public void Dispose() => _lines.Dispose();

    private TableRecord Split()
    {
        _problem = null;
        _length = _line.Length;
        var cells = new List<string>();
        var spans = new List<(long, long)>();
        var spaced = 0;
        for (_at = 0; _at <= _line.Length; _at++)
        {
            var hasBlank = cells.Count > 0 && _line.AsSpan(_at) is [' ', ..];
            spaced += hasBlank ? 1 : 0;
            var start = Position;
            cells.Add(Quoted() ?? Plain()[(hasBlank && dialect.DropsBlanks ? 1 : 0)..]);
            spans.Add((start, Position));
        }

        var isSpaced = spaced > 0 && spaced == cells.Count - 1;
        return new TableRecord([.. cells]) { IsSpaced = isSpaced, Problem = _problem, Spans = spans };
    }

    private string Plain()
    {
        var start = _at;
        var end = dialect.HasOneColumn && start == 0 ? -1 : _line.IndexOf(dialect.Delimiter, start);
        _at = end < 0 ? _line.Length : end;
        return _line[start.._at];
    }

    // Null if the cell is not in quotes.
    private string? Quoted()
    {
        var opening = _at == 0 || dialect.ReadsAsBefore ? _at : PastBlanks(_at);
        if (!dialect.HasQuotes || _line.AsSpan(opening) is not ['"', ..])
            return null;
        var closing = ClosingQuote(opening + 1);
        // A typed text may merely begin with a quotation.
        if ((opening > _at || dialect.HasOneColumn) && closing >= 0 && !EndsCell(closing))
            return null;
        if (opening > _at && closing < 0 && !dialect.DropsBlanks)
            return null;
        var text = new StringBuilder();
        for (_at = opening + 1; closing < 0; closing = ClosingQuote(0))
        {
            text.Append(_line.AsSpan(_at)).Append(_lines.Ending);
            if (!Continue())
                return Fail("a quote is never closed");
        }

        if (!EndsCell(closing))
            return Fail("text follows a closing quote");
        text.Append(_line, _at, closing - _at);
        _at = PastBlanks(closing + 1);
        return text.ToString().Replace("\"\"", "\"", StringComparison.Ordinal);
    }

    private bool Continue()
    {
        if (_lines.Next() is not { } line)
            return false;
        _line = line;
        _at = 0;
        _length += line.Length + _lines.Ending.Length;
        if (_length > JsonRows.MaxRowBytes)
            throw new DataException($"{file}:{_number}: {RowFiles.TooLong}; look for a quote that is never closed");
        return true;
    }

    private string Fail(string problem)
    {
        _problem = problem;
        _at = _line.Length;
        return "\"";
    }

    private int ClosingQuote(int from)
    {
        var quote = _line.IndexOf('"', from);
        while (quote >= 0 && _line.AsSpan(quote) is [_, '"', ..])
            quote = _line.IndexOf('"', quote + 2);
        return quote;
    }

    private bool EndsCell(int closing)
    {
        var rest = _line.AsSpan(PastBlanks(closing + 1));
        if (rest.IsEmpty || rest[0] != dialect.Delimiter)
            return rest.IsEmpty;
        var startsSentence = dialect.HasOneColumn && rest is [_, ' ', ..];
        return !startsSentence;
    }

    // Programs write the files with tabs, so a blank there is text.
    private int PastBlanks(int from) =>
        dialect.Delimiter == '\t' ? from : _line.Length - _line.AsSpan(from).TrimStart(' ').Length;
}
