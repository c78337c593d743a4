using System.Text.RegularExpressions;
using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>Cells that a formula reads.</summary>
/// <param name="Sheet">Null for any sheet.</param>
internal sealed record FormulaInput(string? Sheet, CellRange Range);

/// <summary>Finds the cells that a workbook's formulas name: directly, by a defined name or by a table.</summary>
internal sealed partial class FormulaInputs(WorkbookPart book)
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    private readonly ILookup<string, string> _names =
        book.Workbook!.Descendants<DefinedName>().ToLookup(name => $"{name.Name}", name => name.Text, AnyCase);

    private readonly ILookup<string, (string Sheet, Table Table)> _tables = WorkbookFile.Worksheets(book)
        .SelectMany(sheet => sheet.Part.TableDefinitionParts, (sheet, part) => (sheet.Name, Table: part.Table!))
        .ToLookup(each => $"{each.Table.DisplayName}", AnyCase);

    /// <param name="down">With <paramref name="across"/>, how far the cell is from the one whose formula it shares.
    /// </param>
    public IEnumerable<FormulaInput> Of(string formula, string sheet, int row, int down = 0, int across = 0)
    {
        var texts = new List<string> { formula };
        for (var i = 0; i < texts.Count; i++)
            foreach (Match token in Token().Matches(texts[i]))
            {
                var name = token.Groups["name"].Value;
                texts.AddRange([.. _names[name].Except(texts)]);
                if (CellRange.Parse(token.Groups["range"].Value, down, across) is { } range)
                    yield return new(token.Groups["sheet"].Value is [_, ..] own ? SheetOf(own) : sheet, range);
                foreach (var (home, table) in _tables[name])
                    if (PartOf(table, token.Groups["part"].Value, row) is { } part)
                        yield return new(home, part);
            }
    }

    private static string? SheetOf(string written) => written.Contains(':', StringComparison.Ordinal) ? null
        : written.Trim('\'').Replace("''", "'", StringComparison.Ordinal);

    // Such as [hours] or [[#This Row],[from]:[to]]. What is not understood means the whole table.
    private static CellRange? PartOf(Table table, string part, int row)
    {
        if (CellRange.Parse(table.Reference) is not { } range)
            return null;
        var items = part.Split('[', ']').ToHashSet(AnyCase);
        var named = table.Descendants<TableColumn>().Index().Where(column => items.Contains($"{column.Item.Name}"))
            .Select(column => range.Left + column.Index).ToList();
        if (named.Count > 0)
            range = range with { Left = named[0], Right = named[^1] };
        return items.Contains("#This Row") ? range with { Top = row, Bottom = row } : range;
    }

    [GeneratedRegex("""
        "[^"]*"
        | ((?<sheet> ('[^']*')+ | [\w.]+(:[\w.]+)? )!)?
          ( (?<range> \$?[A-Z]{1,3}\$?\d+(:\$?[A-Z]{1,3}\$?\d+)? | \$?[A-Z]{1,3}:\$?[A-Z]{1,3} | \$?\d+:\$?\d+ )
            (?![\w.(\[])
          | (?<name> [\w.\\]+ ) (?<part> \[ ([^\[\]] | \[[^\[\]]*\])* \] )? )
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Token();
}
