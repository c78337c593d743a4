using System.IO.Compression;
using System.Xml;
using System.Xml.Linq;
using DocumentFormat.OpenXml;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>Opens .xlsx files, and finds their sheets, rows and cells.</summary>
internal static class WorkbookFile
{
    public const int MostRows = 1 << 20, MostColumns = 1 << 14;

    private const int Letters = 26;

    /// <exception cref="DataException">The file is damaged, or beyond the bounds.</exception>
    public static T Read<T>(string file, Func<WorkbookPart, T> read)
    {
        try
        {
            CheckLengths(file);
            using var stream = Load(file);
            using var document = SpreadsheetDocument.Open(stream, isEditable: false);
            return read(document.WorkbookPart ?? throw new IOException("it has no sheet"));
        }
        catch (Exception e) when (e is not (OutOfMemoryException or DataException))
        {
            throw new DataException($"{file}: not a workbook that can be read ({e.Message.TrimEnd('.')}): save it "
                + "again as .xlsx, without a password");
        }
    }

    /// <summary>A file's bytes, without links to parts that it lacks. The library would refuse those.</summary>
    public static MemoryStream Load(string file)
    {
        var packed = new MemoryStream();
        packed.Write(File.ReadAllBytes(file));
        using (var archive = new ZipArchive(packed, ZipArchiveMode.Update, leaveOpen: true))
        {
            var parts = archive.Entries.Select(entry => AddressOf(entry).AbsolutePath)
                .ToHashSet(StringComparer.OrdinalIgnoreCase);
            foreach (var links in archive.Entries.Where(entry => RowFiles.Ends(entry.Name, ".rels")))
                RemoveDeadLinks(links, parts);
        }
        packed.Position = 0;
        return packed;
    }

    /// <summary>The sheets that have cells, unlike those of charts. Hidden ones come last.</summary>
    public static List<string> Sheets(string file) => Read<List<string>>(file, book =>
        Worksheets(book).Select(sheet => sheet.Name).ToList() is [_, ..] names ? names
        : throw new IOException("it has no sheet with cells"));

    public static WorksheetPart PartOf(WorkbookPart book, string sheet) =>
        Worksheets(book).First(each => each.Name == sheet).Part;

    /// <summary>The elements of one kind in a part, without holding the whole part in memory.</summary>
    public static IEnumerable<T> Stream<T>(OpenXmlPart part)
        where T : OpenXmlElement => Stream(part, type => type == typeof(T)).Cast<T>();

    public static IEnumerable<OpenXmlElement> Stream(OpenXmlPart part, Func<Type, bool> isWanted)
    {
        using var reader = OpenXmlReader.Create(part);
        while (reader.Read())
            if (isWanted(reader.ElementType) && reader.IsStartElement)
                yield return reader.LoadCurrentElement()!;
    }

    /// <summary>A row's number, from 1. Rows may leave it out.</summary>
    public static int NumberOf(Row row, int previous) =>
        (row.RowIndex?.Value ?? previous + 1L) is var number && number > previous && number <= MostRows ? (int)number
        : throw new IOException($"row {number} is out of place");

    /// <summary>A row's cells with their columns, from 0. Cells may leave out their address.</summary>
    public static IEnumerable<(int Column, Cell Cell)> CellsOf(Row row)
    {
        var column = -1;
        foreach (var cell in row.Elements<Cell>())
            yield return (column = cell.CellReference?.Value is { } address ? ColumnOf(address) : column + 1, cell);
    }

    /// <summary>The column of an address such as B7, from 0.</summary>
    public static int ColumnOf(string address) => PlaceOf(address) is >= 0 and < MostColumns and var column ? column
        : throw new IOException($"there is no cell {address}");

    /// <summary>The same, even if no sheet has such a column.</summary>
    public static int PlaceOf(string address) => address.ToUpperInvariant().TakeWhile(char.IsAsciiLetter).Take(4)
        .Aggregate(0, (sum, letter) => sum * Letters + letter - 'A' + 1) - 1;

    public static string LettersOf(int column) =>
        (column < Letters ? "" : LettersOf(column / Letters - 1)) + (char)('A' + column % Letters);

    public static IEnumerable<(string Name, WorksheetPart Part)> Worksheets(WorkbookPart book) =>
        from sheet in book.Workbook!.Descendants<Sheet>()
        let part = book.Parts.FirstOrDefault(each => each.RelationshipId == sheet.Id?.Value).OpenXmlPart
        where part is WorksheetPart
        orderby sheet.State?.InnerText is not (null or "visible")
        select ($"{sheet.Name}", (WorksheetPart)part);

    private static Uri AddressOf(ZipArchiveEntry entry) => new($"zip://workbook/{entry.FullName}");

    private static void RemoveDeadLinks(ZipArchiveEntry entry, HashSet<string> parts)
    {
        using var stream = entry.Open();
        using var reader = XmlReader.Create(stream);
        var links = XElement.Load(reader);
        var folder = new Uri(AddressOf(entry), "..");
        links.Elements().Where(link => link.Attribute("TargetMode")?.Value != "External"
            && link.Attribute("Target")?.Value is [not '#', ..] target
            && !parts.Contains(new Uri(folder, target).AbsolutePath)).Remove();
        stream.SetLength(0);
        links.Save(stream);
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
}
