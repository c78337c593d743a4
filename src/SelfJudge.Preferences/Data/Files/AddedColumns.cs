using System.Text.RegularExpressions;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>New columns of a sheet's table. What sorts, filters or prints the table has to include them.</summary>
/// <param name="Header">The number of the row with their names.</param>
/// <param name="First">The place of the first, from 0.</param>
internal sealed partial record AddedColumns(int Header, int First, IReadOnlyList<string> Names)
{
    private const double Width = 24;

    /// <summary>Whether sorting the table would leave them behind.</summary>
    public bool AreApart { get; private init; }

    public int Last => First + Names.Count - 1;

    /// <summary>Next to the table if there is room, and else behind all other cells.</summary>
    /// <param name="read">The places of the named columns that were read.</param>
    public static AddedColumns Place(SheetValues sheet, int header, List<int> read, IReadOnlyList<string> names)
    {
        var merged = sheet.Structure.Merged.FindAll(range => range.Bottom >= header);
        bool IsFree(int column) => !sheet.IsUsed(column, header) && !merged.Exists(range => range.HasColumn(column));
        var next = read.DefaultIfEmpty().Max() + 1;
        while (!IsFree(next))
            next++;
        var first = Enumerable.Range(next, names.Count).All(IsFree) ? next
            : merged.Select(range => range.Right + 1).Append(sheet.Width).Max();
        var sorted = sheet.Structure.Tables.Append(sheet.Structure.Filter).OfType<CellRange>()
            .Where(range => range.Top == header && read.Exists(range.HasColumn));
        var end = sorted.Select(range => range.Right + 1).DefaultIfEmpty(next).Min();
        return new(header, first, names) { AreApart = end < first };
    }

    public void Widen(AutoFilter filter)
    {
        if (CellRange.Parse(filter.Reference) is not { } range || range.Top != Header || !Adjoins(range))
            return;
        filter.Reference = $"{range with { Right = Last }}";
        Widen(filter.GetFirstChild<SortState>());
    }

    public void Widen(SortState? sort)
    {
        if (CellRange.Parse(sort?.Reference) is { } range && Adjoins(range))
            sort!.Reference = $"{range with { Right = Last }}";
    }

    public void Widen(TableDefinitionPart part)
    {
        if (part.Table is not { TableColumns: { } columns } table || CellRange.Parse(table.Reference) is not { } range
            || range.Top != Header || range.Right != First - 1)
            return;
        table.Reference = $"{range with { Right = Last }}";
        if (table.AutoFilter is { } filter)
            Widen(filter);
        Widen(table.SortState);
        var id = columns.Elements<TableColumn>().Max(column => column.Id!.Value);
        foreach (var name in Names)
        {
            var column = columns.AppendChild(new TableColumn { Id = ++id, Name = name });
            if (part.QueryTableParts.FirstOrDefault()?.QueryTable?.QueryTableRefresh is { } query)
                AddUnbound(query, column);
        }
        columns.Count = (uint)columns.ChildElements.Count;
    }

    /// <summary>Widens a sheet's print area, and the name under which its filter's range is kept again.</summary>
    public void Widen(Workbook book, string sheet)
    {
        var place = book.Descendants<Sheet>().TakeWhile(other => other.Name != sheet).Count();
        foreach (var name in book.Descendants<DefinedName>().Where(name => name.LocalSheetId?.Value == place))
            if (name.Name?.Value is "_xlnm.Print_Area" or "_xlnm._FilterDatabase")
                name.Text = NamedRange().Replace(name.Text, Widened);

        string Widened(Match found) =>
            CellRange.Parse(found.Value) is { } range && range.Bottom > Header && Adjoins(range)
                ? found.Groups["start"] + WorkbookFile.LettersOf(Last) + found.Groups["row"] : found.Value;
    }

    /// <summary>A sheet's column formats, with these columns visible. People hide all that they do not use.</summary>
    public IEnumerable<Column> Shown(List<Column> spans)
    {
        if (Names.Count == 0)
            return spans;
        var before = spans.Select(span => Part(span, 1, First));
        var after = spans.Select(span => Part(span, Last + 2, WorkbookFile.MostColumns));
        var own = new Column { Min = (uint)First + 1, Max = (uint)Last + 1, Width = Width, CustomWidth = true };
        return before.Append(own).Concat(after).Where(span => span.Min!.Value <= span.Max!.Value);
    }

    private static Column Part(Column span, int from, int to)
    {
        var part = (Column)span.Clone();
        part.Min = Math.Max(span.Min?.Value ?? 1, (uint)from);
        part.Max = Math.Min(span.Max?.Value ?? 1, (uint)to);
        return part;
    }

    // A query lists the columns that it does not fill, too (ECMA-376, part 1, 18.12).
    private static void AddUnbound(QueryTableRefresh query, TableColumn column)
    {
        var fields = query.QueryTableFields ??= new();
        var last = fields.Elements<QueryTableField>().Max(each => each.Id?.Value) ?? 0;
        var id = Math.Max(query.NextId?.Value ?? 1, last + 1);
        fields.AppendChild(new QueryTableField { Id = id, DataBound = false, TableColumnId = column.Id!.Value });
        fields.Count = (uint)fields.ChildElements.Count;
        query.NextId = id + 1;
        query.UnboundColumnsRight = (query.UnboundColumnsRight?.Value ?? 0) + 1;
        column.QueryTableFieldId = id;
        column.UniqueName = $"{column.Id}";
    }

    [GeneratedRegex(@"(?<=!)(?<start>[$A-Z0-9]+:\$?)[A-Z]+(?<row>[$0-9]*)")]
    private static partial Regex NamedRange();

    private bool Adjoins(CellRange range) => range.HasColumn(First - 1) && range.Right < Last;
}
