using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows of a .txt file, which has one prompt in each line unless it is a table.</summary>
internal static class TextRows
{
    private const int LinesLookedAt = 20;

    /// <summary>Whether the file is JSON Lines, whatever its name says.</summary>
    public static bool HoldsJson(string file)
    {
        using var text = new StreamReader(file);
        var start = new char[4096];
        return start.AsSpan(0, text.ReadBlock(start)).TrimStart() is ['{', .. var rest]
            && rest.TrimStart(' ') is ['"', ..];
    }

    /// <summary>Whether it is a table, as Excel saves one under this ending.</summary>
    public static bool HoldsTable(string file, RowLayouts layouts)
    {
        if (CsvDialect.Recognize(file, layouts) is not var (dialect, header))
        {
            using var lines = new TextLines(file);
            return lines.Next() is not null && lines.IsUtf16 && HasColumns(file);
        }

        var width = header.Record.Cells.Length;
        if (width == 1)
            return header.Titles == 0 && layouts.NamesPrompts(header.Record.Names()[0]);
        // A sentence may have the word "prompt" between two commas.
        var below = dialect.Records().Skip(header.Place + 1).Where(record => record.Filled > 0).Take(LinesLookedAt);
        return dialect.Delimiter == '\t'
            || !header.Record.IsSpaced && below.All(record => record.Cells.Length == width);
    }

    public static IEnumerable<SourceRow> Read(string file, Action<string>? note)
    {
        if (HasColumns(file))
            note?.Invoke("each line is one prompt, tabs and all; if this is a table, give --columns prompt=NAME");
        return from line in TextLines.Of(file).Index()
               where !string.IsNullOrWhiteSpace(line.Item)
               let row = JsonSerializer.SerializeToElement(new { prompt = line.Item })
               select new SourceRow(file, line.Index + 1, row, null);
    }

    private static bool HasColumns(string file) => TextLines.Of(file).Where(line => line != "").Take(LinesLookedAt)
        .Select(line => line.AsSpan().Count('\t')).Distinct().ToList() is [> 0];
}
