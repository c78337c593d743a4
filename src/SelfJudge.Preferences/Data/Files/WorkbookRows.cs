using System.IO.Compression;
using MiniExcelLibs;
using MiniExcelLibs.OpenXml;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows of an .xlsx file. A formula counts as the value that was saved with it.</summary>
internal static class WorkbookRows
{
    // Otherwise a text can be taken for a file's name, and large workbooks leave files behind.
    private static readonly OpenXmlConfiguration Plain =
        new() { EnableConvertByteArray = false, EnableSharedStringCache = false };

    /// <summary>Reads the first sheet whose columns are known, or else the first. Hidden sheets come last.</summary>
    /// <exception cref="DataException">The file is damaged, or beyond the bounds.</exception>
    public static IEnumerable<SourceRow> Read(string file, RowLayouts layouts, Action<string>? note)
    {
        var sheets = Sheets(file);
        var (sheet, header) = sheets.Select(name => (name, TableHeader.Find(Records(file, name), layouts)))
            .FirstOrDefault(found => found is (_, not null), (sheets[0], null));
        if (sheets.Count > 1)
            note?.Invoke($"only the sheet \"{sheet}\" is read, not \"{string.Join("\", \"", sheets.Except([sheet]))}\"");
        var records = Records(file, sheet);
        return new TableRows(file, records, header ?? TableHeader.First(records), layouts).Read(',', note);
    }

    public static List<string> Sheets(string file) => Guard(file, () =>
    {
        CheckLengths(file);
        using var stream = File.OpenRead(file);
        var sheets = stream.GetSheetInformations(Plain).OrderBy(sheet => sheet.State != SheetState.Visible).ToList();
        return sheets.Count > 0 ? sheets.ConvertAll(sheet => sheet.Name) : throw new IOException("it has no sheet");
    });

    public static IEnumerable<TableRecord> Records(string file, string sheet)
    {
        using var stream = File.OpenRead(file);
        using var rows = Guard(file, () => stream.Query(false, sheet, ExcelType.XLSX, configuration: Plain)
            .Cast<IDictionary<string, object?>>().GetEnumerator());
        while (Guard(file, rows.MoveNext))
        {
            object?[] values = [.. rows.Current.Values];
            yield return new TableRecord(Array.ConvertAll(values, CellTexts.Of)) { Values = values };
        }
    }

    // The library holds whatever it unpacks, so each text is measured first.
    private static void CheckLengths(string file)
    {
        using var archive = ZipFile.OpenRead(file);
        var parts = archive.Entries.Where(entry => RowFiles.Ends(entry.Name, ".xml", ".rels")).ToList();
        RowFiles.CheckUnpacked(file, new FileInfo(file).Length, parts.Sum(part => part.Length));
        var buffer = new byte[1 << 16];
        foreach (var part in parts.Where(part => part.Length > JsonRows.MaxRowBytes))
        {
            using var stream = part.Open();
            for (var length = 0; stream.Read(buffer) is > 0 and var count;)
            {
                var piece = buffer.AsSpan(0, count);
                length = piece.IndexOf("</"u8) >= 0 ? 0 : length + count;
                if (length > JsonRows.MaxRowBytes)
                    throw new DataException($"{file}: {RowFiles.TooLong}");
            }
        }
    }

    private static T Guard<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is not (OutOfMemoryException or DataException))
        {
            throw new DataException($"{file}: not a workbook that can be read ({e.Message.TrimEnd('.')}): save it "
                + "again as .xlsx, without a password");
        }
    }
}
