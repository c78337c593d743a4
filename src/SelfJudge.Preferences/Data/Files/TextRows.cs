using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows of a text file that has one prompt in each line.</summary>
internal static class TextRows
{
    /// <summary>Whether the file is JSON Lines, whatever its name says.</summary>
    public static bool HoldsJson(string file) => File.ReadLines(file).Select(line => line.Replace(" ", "", StringComparison.Ordinal))
        .FirstOrDefault(line => line.Length > 0) is ['{', '"', ..];

    public static IEnumerable<SourceRow> Read(string file) =>
        from line in TableRows.TextLines(file).Index()
        where !string.IsNullOrWhiteSpace(line.Item)
        select new SourceRow(file, line.Index + 1, JsonSerializer.SerializeToElement(new { prompt = line.Item }), null);
}
