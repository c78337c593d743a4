using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Runs.Graders;

/// <summary>
/// A JSON Lines file that only grows. Unlike the logs of steps, it is never cut back to a checkpoint, because its rows cost money or a
/// person's time.
/// </summary>
internal sealed class AppendedRows<T>(string path)
    where T : class
{
    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new Preferences.Evaluation.SnakeCaseEnums() },
    };

    private static readonly Lock Writing = new();

    /// <summary>The rows, without any that a crash cut short.</summary>
    /// <exception cref="InvalidDataException">A line is damaged in another way.</exception>
    public IEnumerable<T> Read()
    {
        if (!File.Exists(path))
            yield break;
        using var lines = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        for (var number = 1; lines.ReadLine() is { } line; number++)
            if (Parsed(line, number) is { } row)
                yield return row;
    }

    /// <param name="toDisk">Whether to wait until the row would survive a power cut.</param>
    public void Append(T row, bool toDisk = false)
    {
        lock (Writing)
        {
            using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
            file.Position = Math.Max(0, file.Length - 1);
            if (file.ReadByte() is not (-1 or '\n'))
                file.WriteByte((byte)'\n');
            file.Write([.. JsonSerializer.SerializeToUtf8Bytes(row, Json), (byte)'\n']);
            file.Flush(toDisk);
        }
    }

    // A crash leaves the beginning of a row, and a power cut may leave zeros.
    private static bool IsCutShort(string line)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(line), isFinalBlock: false, default);
        try
        {
            return !reader.Read() || !reader.TrySkip();
        }
        catch (JsonException)
        {
            return line.Contains('\0');
        }
    }

    private T? Parsed(string line, int number)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(line, Json);
        }
        catch (JsonException e)
        {
            return IsCutShort(line) ? null : throw new InvalidDataException($"{path}, line {number}: is damaged; mend it or delete it", e);
        }
    }
}
