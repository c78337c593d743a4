using System.Globalization;

namespace SelfJudge.Preferences.Data;

/// <summary>Tells a header of several rows from data. Importers ask for one row for people and one for keys.</summary>
internal static class HeaderRows
{
    private const int MostRows = 5, MostWords = 6, RowsLookedAt = 200, FewestValues = 10, FewestWitnesses = 3;

    /// <summary>Whether the wide rows above a header belong to it. Data would have some value again.</summary>
    public static bool AreAbove(TableHeader header, IEnumerable<TableRecord> records)
    {
        var data = DataFrom(records, header.Place + 1);
        return header.Titles < MostRows && !header.Record.Cells.Any(IsNumber)
            && header.Above.Append(header.Record).All(row => !Recurs(row, data));
    }

    /// <summary>The rows right below a header that name its columns once more.</summary>
    public static List<TableRecord> Below(TableHeader header, IEnumerable<TableRecord> records)
    {
        var names = header.Record.Names().ToList();
        var named = names.Except(ResultColumns.AddedTo(names).Append("")).Select(name => names.IndexOf(name)).ToList();
        return [.. records.Skip(header.Place + 1).Take(MostRows - 1).TakeWhile(IsOne)];

        bool IsOne(TableRecord row, int place)
        {
            if (named.Exists(column => CellAt(row, column) == "") || row.Cells.Any(IsNumber))
                return false;
            // A sentence is an example, however unusual its row.
            if (row.Names().Any(cell => cell.Count(char.IsWhiteSpace) >= MostWords))
                return false;
            var data = DataFrom(records, header.Place + place + 2);
            return !Recurs(row, data) && named.Count(column => IsPredictable(column, data)) >= FewestWitnesses;
        }
    }

    private static List<TableRecord> DataFrom(IEnumerable<TableRecord> records, int place) =>
        [.. records.Skip(place).Take(RowsLookedAt)];

    private static bool Recurs(TableRecord row, List<TableRecord> data) => row.Names().Index()
        .Any(cell => cell.Item != "" && data.Exists(other => CellAt(other, cell.Index) == cell.Item));

    // Among numbers, or values that nearly all occur again, a new word stands out.
    private static bool IsPredictable(int column, List<TableRecord> data)
    {
        var cells = data.Select(row => CellAt(row, column)).Where(cell => cell != "").ToList();
        var single = cells.Where(cell => !IsNumber(cell)).CountBy(cell => cell).Count(value => value.Value == 1);
        return cells.Count >= FewestValues && single * FewestValues <= cells.Count;
    }

    private static string CellAt(TableRecord row, int column) => row.Cells.ElementAtOrDefault(column)?.Trim() ?? "";

    private static bool IsNumber(string cell) => double.TryParse(cell, CultureInfo.InvariantCulture, out _);
}
