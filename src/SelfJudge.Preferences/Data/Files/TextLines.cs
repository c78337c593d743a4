using System.Text;

namespace SelfJudge.Preferences.Data;

/// <summary>Reads a text file line by line, and refuses a line that is too long without holding it.</summary>
internal sealed class TextLines(string file) : IDisposable
{
    private const int BufferLength = 1 << 14, LongLine = 1 << 20;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private readonly StreamReader _text = new(file, Strict, detectEncodingFromByteOrderMarks: true, BufferLength);
    private readonly char[] _buffer = new char[BufferLength];
    private ReadOnlyMemory<char> _rest;
    private bool _isMeasured;

    /// <summary>The number of the line that was read last, from 1.</summary>
    public int Number { get; private set; }

    /// <summary>How many characters the file has up to the end of that line, without a byte order mark.</summary>
    public long End { get; private set; }

    /// <summary>The line break after it, as the file spells it.</summary>
    public string Ending { get; private set; } = "";

    /// <summary>Known once a line has been read.</summary>
    public bool IsUtf16 => _text.CurrentEncoding is UnicodeEncoding;

    public static IEnumerable<string> Of(string file)
    {
        using var lines = new TextLines(file);
        while (lines.Next() is { } line)
            yield return line;
    }

    /// <summary>Null at the end of the file.</summary>
    /// <exception cref="DataException">The file is not in Unicode, or a line is too long.</exception>
    public string? Next()
    {
        var line = new StringBuilder();
        return Read(line) ? line.ToString() : null;
    }

    public void Dispose() => _text.Dispose();

    private bool Read(StringBuilder? line)
    {
        if (!HasMore())
            return false;
        Number++;
        End += Ending.Length;
        for (var length = 0; HasMore() && _rest.Span[0] is not ('\r' or '\n');)
        {
            var piece = _rest.Span.IndexOfAny('\r', '\n') is >= 0 and var end ? _rest[..end] : _rest;
            _rest = _rest[piece.Length..];
            length += piece.Length;
            End += piece.Length;
            if (length > JsonRows.MaxRowBytes)
                throw new DataException($"{file}:{Number}: {RowFiles.TooLong}");
            if (line?.Append(piece).Length > LongLine && !_isMeasured)
                MeasureAll();
        }

        Ending = Take("\r") + Take("\n");
        return true;
    }

    // A second reader goes through the file and keeps nothing.
    private void MeasureAll()
    {
        using var ahead = new TextLines(file);
        while (!_isMeasured)
            _isMeasured = !ahead.Read(null);
    }

    private string Take(string character)
    {
        if (!HasMore() || _rest.Span[0] != character[0])
            return "";
        _rest = _rest[1..];
        return character;
    }

    private bool HasMore()
    {
        try
        {
            if (_rest.IsEmpty)
                _rest = _buffer.AsMemory(0, _text.Read(_buffer));
            return !_rest.IsEmpty;
        }
        catch (DecoderFallbackException)
        {
            throw new DataException($"{file}: {RowFiles.NotUtf8}");
        }
    }
}
