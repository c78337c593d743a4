using System.Text.Json;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Preferences.Records;

/// <summary>A filled cell of a row.</summary>
/// <param name="Column">Empty for text that stands under no name.</param>
internal sealed record Cell(string Column, string Value);

/// <summary>
/// The form in which a row's cells are a prompt: <c>column: value; column: value</c>. Reading gives back exactly the
/// cells that were written, so they travel with the prompt through every log, store and route.
/// </summary>
/// <param name="Columns">With fewer than two, prompts are free text, whose cells can only be guessed.</param>
internal sealed partial record RecordFormat(IReadOnlyList<string> Columns)
{
    private const string AfterName = ": ", BetweenCells = "; ";

    private HashSet<string> Names => field ??= [.. Columns];

    private int[] NameLengths => field ??= [.. Columns.Select(name => name.Length).Distinct().OrderDescending()];

    public static string Plain(IEnumerable<Cell> cells) =>
        string.Join(BetweenCells, cells.Select(cell => cell.Column + AfterName + cell.Value));

    /// <summary>A row that would be misread, because a value looks like further cells, is written as JSON.</summary>
    public string Write(IReadOnlyList<Cell> cells)
    {
        var plain = Plain(cells);
        return Columns.Count < 2 || Read(plain).SequenceEqual(cells) ? plain
            : JsonSerializer.Serialize(cells.ToDictionary(c => c.Column, c => c.Value), JsonStyle.Unescaped);
    }

    public List<Cell> Read(string record) =>
        (Columns.Count < 2 ? null : ReadJson(record) ?? ReadPlain(record)) ?? Guess(record);

    /// <summary>What looks like a cell in free text.</summary>
    [GeneratedRegex(@"(?:(?<name>[^:;\n]{1,60}): )?(?<value>.+?)(?:(?:; |\n)(?=[^:;\n]{1,60}: )|\z)",
        RegexOptions.Singleline)]
    public static partial Regex LikelyCell();

    private static List<Cell> Guess(string text) =>
        [.. from cell in LikelyCell().Matches(text)
            select new Cell(cell.Groups["name"].Value, cell.Groups["value"].Value)];

    private List<Cell>? ReadJson(string record)
    {
        try
        {
            return !record.StartsWith('{') ? null
                : [.. from cell in JsonElement.Parse(record).EnumerateObject()
                      where Names.Contains(cell.Name) && $"{cell.Value}" != ""
                      select new Cell(cell.Name, $"{cell.Value}")];
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    private List<Cell>? ReadPlain(string record)
    {
        List<Cell> cells = [];
        var at = 0;
        while (NameAt(record, at) is { } name)
        {
            var start = at + name.Length + AfterName.Length;
            var end = EndOfValue(record, start);
            cells.Add(new(name, record[start..end]));
            at = end + BetweenCells.Length;
        }
        return cells.Count > 0 ? cells : null;
    }

    private int EndOfValue(string record, int start)
    {
        var end = record.IndexOf(BetweenCells, start, StringComparison.Ordinal);
        while (end >= 0 && NameAt(record, end + BetweenCells.Length) is null)
            end = record.IndexOf(BetweenCells, end + 1, StringComparison.Ordinal);
        return end < 0 ? record.Length : end;
    }

    private string? NameAt(string record, int at) => NameLengths
        .Where(length => at + length < record.Length && record.AsSpan(at + length).StartsWith(AfterName))
        .Select(length => record.Substring(at, length))
        .FirstOrDefault(Names.Contains);
}
