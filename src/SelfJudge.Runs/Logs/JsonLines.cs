using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Runs.Logs;

/// <summary>Numbers that JSON can hold: one that is too large for a double is damage, not infinity.</summary>
internal sealed class FiniteNumbers : JsonConverter<double>
{
    public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDouble() is var value && double.IsFinite(value) ? value : throw new JsonException("a number is too large");

    public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
}

/// <summary>Files of one JSON value a line, as a run writes them.</summary>
internal static class JsonLines
{
    private const int BlockSize = 1 << 16;

    /// <summary>The default options for writing and reading lines.</summary>
    public static JsonSerializerOptions Json { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true
    };

    /// <summary>
    /// Reads a file that a run appends to. Text after the last line break is a line that a crash cut short or that is still being written.
    /// It is left out if it cannot be parsed.
    /// </summary>
    /// <exception cref="InvalidDataException">A whole line cannot be read; the message names file and line.</exception>
    public static IEnumerable<T> ReadLog<T>(string path, Func<ReadOnlyMemory<byte>, T> parse, int from = 0)
    {
        foreach (var (number, line, isWhole) in Lines(path).Skip(from))
            if (isWhole)
                yield return Parse(path, number, line, parse);
            else if (TryParse(line, parse, out var last))
                yield return last!;
    }

    /// <summary>Reads a file that was written in one piece.</summary>
    /// <exception cref="InvalidDataException">A line cannot be read; the message names file and line.</exception>
    public static IEnumerable<T> Read<T>(string path, JsonSerializerOptions options, int from = 0) =>
        Lines(path).Skip(from).Select(l => Parse(path, l.Number, l.Line, line => Deserialize<T>(line, options)));

    public static int CountWhole(string path) => Lines(path).Count(line => line.IsWhole);

    /// <summary>Replaces a file. The rows may come from that file, and need not fit into memory.</summary>
    public static void Write<T>(string path, IEnumerable<T> rows, JsonSerializerOptions? options) =>
        AtomicFolder.WriteFile(path, file =>
        {
            foreach (var row in rows)
                file.Write([.. JsonSerializer.SerializeToUtf8Bytes(row, options), (byte)'\n']);
        });

    /// <summary>Finds a row of a sorted log by bisection; null if it is not there.</summary>
    /// <param name="compare">Negative for a row before the one that is sought, and positive for one after it.</param>
    public static T? Search<T>(string path, JsonSerializerOptions options, Func<T, int> compare)
        where T : class
    {
        // The line that is sought begins in this range of bytes.
        for (var (low, high) = (0L, File.Exists(path) ? new FileInfo(path).Length : 0); low < high;)
        {
            var middle = (low + high) / 2;
            var row = Lines(path, Math.Max(0, middle - 1)).Skip(middle == 0 ? 0 : 1).Where(line => line.IsWhole)
                .Select(line => Deserialize<T>(line.Line, options)).FirstOrDefault();
            var order = row is null ? 1 : compare(row);
            if (order == 0)
                return row;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
        }
        return null;
    }

    /// <summary>Appends a line to a short log. It first removes a last line that a crash or a full disk cut short.</summary>
    public static void Append<T>(string path, T value)
    {
        using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read);
        var before = new byte[file.Length];
        file.ReadExactly(before);
        file.SetLength(Array.LastIndexOf(before, (byte)'\n') + 1);
        file.Seek(0, SeekOrigin.End);
        file.Write([.. JsonSerializer.SerializeToUtf8Bytes(value, Json), (byte)'\n']);
    }

    /// <exception cref="JsonException">The line holds no such value.</exception>
    public static T Deserialize<T>(ReadOnlyMemory<byte> line, JsonSerializerOptions options) =>
        JsonSerializer.Deserialize<T>(line.Span, options) ?? throw new JsonException("it is null");

    private static T Parse<T>(string path, int number, ReadOnlyMemory<byte> line, Func<ReadOnlyMemory<byte>, T> parse)
    {
        try
        {
            return parse(line);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException) // InvalidOperationException: a text that is not UTF-8
        {
            throw new InvalidDataException(
                $"{path}:{number}: the line was damaged after it was written ({e.Message}); restore the file from a copy, or delete "
                + "that line");
        }
    }

    private static bool TryParse<T>(ReadOnlyMemory<byte> line, Func<ReadOnlyMemory<byte>, T> parse, out T? value)
    {
        try
        {
            value = parse(line);
            return true;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            value = default;
            return false;
        }
    }

    // Reads bytes, because only they show whether the last line is complete. The log may be open for writing.
    private static IEnumerable<(int Number, ReadOnlyMemory<byte> Line, bool IsWhole)> Lines(string path, long from = 0)
    {
        if (!File.Exists(path))
            yield break;
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        file.Position = from;
        var block = new byte[BlockSize];
        var line = new ArrayBufferWriter<byte>();
        var number = 1;
        while (file.Read(block) is > 0 and var count)
            for (var at = 0; at < count;)
            {
                var end = Array.IndexOf(block, (byte)'\n', at, count - at);
                line.Write(block.AsSpan(at..(end < 0 ? count : end)));
                at = end < 0 ? count : end + 1;
                if (end < 0)
                    continue;
                yield return (number++, line.WrittenMemory, true);
                line.ResetWrittenCount();
            }
        if (line.WrittenCount > 0)
            yield return (number, line.WrittenMemory, false);
    }
}
