using System.Text;

namespace SelfJudge.Answering.Answers;

/// <summary>Files of one JSON object a line, which a command that was stopped goes on with.</summary>
internal static class ResultLines
{
    /// <summary>The file's results, one at a time. Once all are read, a last line that a crash has cut short is removed.</summary>
    /// <param name="parse">Is given each line's place, from 0, and its text.</param>
    /// <exception cref="UserError">The file ends in something that is no beginning of such a line.</exception>
    public static IEnumerable<T> Read<T>(string file, string beginning, Func<int, string, T> parse)
    {
        if (!File.Exists(file))
            yield break;
        using var line = new MemoryStream();
        string Text() => Encoding.UTF8.GetString(line.GetBuffer(), 0, (int)line.Length).TrimStart('\uFEFF');
        var count = 0;
        using (var stream = File.OpenRead(file))
            for (int next; (next = stream.ReadByte()) >= 0;)
                if (next != '\n')
                    line.WriteByte((byte)next);
                else if (line.Length > 0)
                {
                    yield return parse(count++, Text());
                    line.SetLength(0);
                }
        if (line.Length == 0)
            yield break;
        CheckRest(file, count + 1, Text(), [beginning]);
        using var cut = File.OpenWrite(file);
        cut.SetLength(cut.Length - line.Length);
    }

    /// <summary>
    /// What is whole in the text of a file of one JSON object a line. Behind its last line break may stand what a crash has left
    /// of a line that began with one of <paramref name="beginnings"/>: no other file is cut.
    /// </summary>
    /// <exception cref="UserError">Something else stands there.</exception>
    public static string WholeLines(string file, string text, params IReadOnlyList<string> beginnings)
    {
        var whole = text[..(text.LastIndexOf('\n') + 1)];
        CheckRest(file, whole.Count(c => c == '\n') + 1, text[whole.Length..], beginnings);
        return whole;
    }

    private static void CheckRest(string file, int line, string rest, IReadOnlyList<string> beginnings)
    {
        if (!beginnings.Any(b => rest.StartsWith(b, StringComparison.Ordinal) || b.StartsWith(rest, StringComparison.Ordinal)))
            throw new UserError($"{file}:{line}: no line that this command writes; name another file with --out");
    }
}
