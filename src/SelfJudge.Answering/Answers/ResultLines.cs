using System.Text;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>Files of one JSON object a line, which a command that was stopped goes on with.</summary>
internal static class ResultLines
{
    private static readonly string[] OtherFormats = [".csv", ".tsv", ".xlsx", ".xls", ".xlsm", ".ods", ".parquet",
        ".arrow", ".feather", ".gz", ".zip", ".zst", ".bz2", ".xz"];

    /// <summary>Refuses a name that promises another format. A file that was begun as JSON Lines goes on.</summary>
    /// <param name="endings">Those that the command writes.</param>
    public static void CheckName(string? file, string endings = ".jsonl")
    {
        if (file is not null && RowFiles.Ends(file, OtherFormats) && !(File.Exists(file) && TextRows.HoldsJson(file)))
            throw new UserError($"--out {file}: these results are not written as {Path.GetExtension(file)}: give the "
                + $"file a name that ends with {endings}");
    }

    /// <summary>The file's results, one at a time. Once all are read, a last line that a crash has cut short is removed.</summary>
    /// <param name="beginning">How every result's line begins. A file that ends in anything else is not cut.</param>
    /// <param name="parse">Is given each line's place, from 0, and its text.</param>
    /// <param name="summary">How a last line begins that sums the others up. It is removed too, since it will be written anew.</param>
    /// <exception cref="UserError">The file ends in something that is no beginning of such a line.</exception>
    public static IEnumerable<T> Read<T>(string file, string beginning, Func<int, string, T> parse, string? summary = null) =>
        Read(file, () => beginning, isCsv: false, summary).Select((line, place) => parse(place, line));

    /// <summary>The same for lines that begin differently.</summary>
    /// <param name="beginning">How the line behind those that were read would begin; null if there can be none.</param>
    /// <param name="isCsv">Whether a line break between quotes is part of its line.</param>
    public static IEnumerable<string> Read(string file, Func<string?> beginning, bool isCsv, string? summary = null)
    {
        if (!File.Exists(file))
            yield break;
        using var line = new MemoryStream();
        string Text() => Encoding.UTF8.GetString(line.GetBuffer(), 0, (int)line.Length).TrimStart('\uFEFF');
        var count = 0;
        var isQuoted = false;
        using (var stream = File.OpenRead(file))
            for (int next; (next = stream.ReadByte()) >= 0; isQuoted ^= isCsv && next == '"')
                if (next != '\n' || isQuoted || stream.Position == stream.Length && line.Length > 0 && Begins(Text(), summary))
                    line.WriteByte((byte)next);
                else if (line.Length > 0)
                {
                    count++;
                    yield return Text();
                    line.SetLength(0);
                }
        if (line.Length == 0)
            yield break;
        if (!Begins(Text().TrimEnd('\uFFFD'), beginning()) && !Begins(Text(), summary))
            throw new UserError($"{file}:{count + 1}: no line that this command writes; name another file with --out");
        using var cut = File.OpenWrite(file);
        cut.SetLength(cut.Length - line.Length);
    }

    /// <summary>Opens the file for further lines.</summary>
    /// <exception cref="UserError">It cannot be written.</exception>
    public static StreamWriter Append(string file)
    {
        try
        {
            return new StreamWriter(file, append: true) { AutoFlush = true };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new UserError($"--out {file} cannot be written: {e.Message}");
        }
    }

    private static bool Begins(string text, string? beginning) => beginning is not null
        && (text.StartsWith(beginning, StringComparison.Ordinal) || beginning.StartsWith(text, StringComparison.Ordinal));
}
