using System.Security.Cryptography;

namespace SelfJudge.Preferences.Data;

/// <summary>Where a table stands in a user's workbook.</summary>
/// <param name="Hash">Of the file as it was read.</param>
/// <param name="Header">The number of the row that names the columns, from 1.</param>
/// <param name="Columns">The name of each of the sheet's columns.</param>
internal sealed record WorkbookPlace(string Path, string Hash, string Sheet, int Header, string[] Columns)
{
    public static string HashOf(string file)
    {
        using var stream = File.OpenRead(file);
        return Convert.ToHexStringLower(SHA256.HashData(stream));
    }

    public bool IsUnchanged() => File.Exists(Path) && HashOf(Path) == Hash;
}

/// <summary>Rows of an .xlsx file.</summary>
internal static class WorkbookRows
{
    /// <summary>Reads the first sheet whose columns are known, or else the first.</summary>
    /// <exception cref="DataException">The file is damaged, or beyond the bounds.</exception>
    public static IEnumerable<SourceRow> Read(string file, RowLayouts layouts, Action<string>? note)
    {
        var names = WorkbookFile.Sheets(file);
        var (sheet, header) = names.Select(name => SheetValues.Load(file, name))
            .Select(each => (each, TableHeader.Find(each.Records(layouts.IsForTask), layouts)))
            .FirstOrDefault(found => found is (_, not null));
        sheet ??= SheetValues.Load(file, names[0]);
        if (names.Except([sheet.Name]).ToList() is [_, ..] others)
            note?.Invoke($"only the sheet \"{sheet.Name}\" is read, not \"{string.Join("\", \"", others)}\"");
        if (sheet.Uncomputed is { } address)
            note?.Invoke($"formulas such as {address} have no saved value, and are read as blank: open the file in a "
                + "spreadsheet and save it");
        if (sheet.FirstFormatted is var (number, shown) && !layouts.IsForTask)
            note?.Invoke($"{shown} is read as {CellTexts.Of(number)}: only a task from examples reads number formats");
        header ??= TableHeader.First(sheet.Records(layouts.IsForTask));
        var table = new SheetTable(sheet, header, layouts);
        foreach (var remark in table.Notes())
            note?.Invoke(remark);
        var records = table.Records();
        header = new(records.ElementAtOrDefault(header.Place) ?? header.Record, [.. records.Take(header.Place)]);
        var place = new WorkbookPlace(Path.GetFullPath(file), WorkbookPlace.HashOf(file), sheet.Name, header.Place + 1,
            header.Record.Names());
        return new TableRows(file, records, header, layouts) { Workbook = place }.Read(',', note);
    }
}
