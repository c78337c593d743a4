namespace SelfJudge.Preferences.Data;

/// <summary>The record that names a table's columns, and those above it.</summary>
internal sealed record TableHeader(TableRecord Record, IReadOnlyList<TableRecord> Above)
{
    private const int RecordsLookedAt = 20;

    private readonly Dictionary<string, string> _names = Record.Names().Where(name => name != "")
        .Distinct(StringComparer.OrdinalIgnoreCase).ToDictionary(name => name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Its place among the records, from 0.</summary>
    public int Place => Above.Count;

    public int Titles => Above.Count(record => record.Filled > 0);

    /// <summary>Whether what is above it may be data. A title is narrower than its table, or stands apart.</summary>
    public bool IsDoubtful => Titles > 0 && Above[^1].Filled > 0
        && Above.Any(record => record.Filled > 1 && record.Filled >= Record.Filled);

    /// <summary>The first record that names columns which the layouts know; null if none near the top does.</summary>
    public static TableHeader? Find(IEnumerable<TableRecord> records, RowLayouts layouts)
    {
        var above = new List<TableRecord>();
        var seen = 0;
        foreach (var record in records)
        {
            if (record.Filled > 0 && layouts.IsHeader(record.Names()))
                return new TableHeader(record, above).OrNext(records, layouts);
            if (record.Filled > 0 && ++seen == RecordsLookedAt)
                break;
            above.Add(record);
        }

        return null;
    }

    /// <summary>The first record that is not blank.</summary>
    public static TableHeader First(IEnumerable<TableRecord> records) => new(
        records.FirstOrDefault(record => record.Filled > 0, new TableRecord([])),
        [.. records.TakeWhile(record => record.Filled == 0)]);

    /// <summary>What pandas calls a column without a name.</summary>
    public static string Unnamed(int place) => $"Unnamed: {place}";

    /// <summary>The names in a row that is the header again, as in joined files; null for any other row.</summary>
    public string[]? Repeated(TableRecord row)
    {
        if (!row.Cells.Any(cell => _names.ContainsKey(cell.Trim())))
            return null;
        var own = Record.Names();
        var names = Array.ConvertAll(row.Names(), name => _names.GetValueOrDefault(name, name));
        if (Record.Filled == 1)
            return row.Cells.SequenceEqual(Record.Cells) ? own : null;
        if (names.SequenceEqual(own))
            return own;
        // The other file may have its columns in another order, and more or fewer of them.
        var shared = names.Intersect(own).Count(name => name != "");
        var isAgain = names.Length == own.Length
            ? shared == Record.Filled && shared == row.Filled
            : shared > 1 && shared == Math.Min(Record.Filled, row.Filled);
        return isAgain ? names : null;
    }

    // A row of names for people may share some of them with the row of keys below it.
    private TableHeader OrNext(IEnumerable<TableRecord> records, RowLayouts layouts) =>
        layouts.TableColumns is not null && !layouts.Suffice(Record.Names())
        && records.ElementAtOrDefault(Place + 1) is { } next && layouts.Suffice(next.Names())
            ? new(next, [.. Above, Record]) : this;
}
