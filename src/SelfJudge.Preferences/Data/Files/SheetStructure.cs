using System.Text.RegularExpressions;
using DocumentFormat.OpenXml;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>What a sheet says about its cells beside their values. It is gathered while they are read.</summary>
internal sealed partial class SheetStructure
{
    public SheetStructure(WorksheetPart sheet)
    {
        foreach (var table in sheet.TableDefinitionParts.Select(part => part.Table))
        {
            if (CellRange.Parse(table?.Reference) is not { } range)
                continue;
            Tables.Add(range);
            if (table!.TotalsRowCount?.Value > 0)
                Totals.Add((range.Bottom, range.Left));
        }
    }

    public List<CellRange> Tables { get; } = [];

    public CellRange? Filter { get; private set; }

    public List<CellRange> Merged { get; } = [];

    /// <summary>Cells that show that their row is one of totals.</summary>
    public List<(int Row, int Column)> Totals { get; } = [];

    public List<int> HiddenRows { get; } = [];

    public bool IsProtected { get; private set; }

    public void Add(OpenXmlElement element)
    {
        if (element is MergeCells merged)
            Merged.AddRange(merged.Elements<MergeCell>().Select(m => CellRange.Parse(m.Reference)).OfType<CellRange>());
        if (element is AutoFilter filter)
            Filter = CellRange.Parse(filter.Reference);
        IsProtected |= element is SheetProtection { Sheet.InnerText: "1" or "true" };
    }

    public void Add(Row row, int number)
    {
        if (row.Hidden?.InnerText is "1" or "true")
            HiddenRows.Add(number);
        foreach (var (column, cell) in WorkbookFile.CellsOf(row))
            if (cell.CellFormula is { } formula && CellRange.Parse(Sum().Match(formula.Text).Groups[1].Value) is { } sum
                && sum.Left == column && sum.Right == column && sum.Bottom < number)
                Totals.Add((number, column));
    }

    [GeneratedRegex(@"\A(?:SUM\(|SUBTOTAL\([0-9]+, ?)([$\w]+:[$\w]+)\)\z")]
    private static partial Regex Sum();
}
