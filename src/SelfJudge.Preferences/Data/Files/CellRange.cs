using System.Globalization;
using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Data;

/// <summary>A rectangle of a sheet, with its edges. Rows count from 1, and columns from 0.</summary>
internal sealed partial record CellRange(int Top, int Left, int Bottom, int Right)
{
    public IEnumerable<int> Columns => Enumerable.Range(Left, Right - Left + 1);

    /// <summary>Reads B2, $B$2:C9, B:C or 2:9; null for anything else.</summary>
    /// <param name="down">With <paramref name="across"/>, how far the parts without a $ are moved.</param>
    public static CellRange? Parse(string? text, int down = 0, int across = 0)
    {
        var corners = Array.ConvertAll($"{text}".Split(':'), corner => Corner().Match(corner));
        if (!Array.TrueForAll(corners, corner => corner.Length > 0))
            return null;
        var rows = Places("row", down, digits => int.Parse(digits, CultureInfo.InvariantCulture));
        var columns = Places("column", across, WorkbookFile.PlaceOf);
        return new(rows.Min() ?? 1, columns.Min() ?? 0,
            rows.Max() ?? WorkbookFile.MostRows, columns.Max() ?? WorkbookFile.MostColumns - 1);

        int?[] Places(string part, int moved, Func<string, int> read) =>
            Array.ConvertAll(corners, corner => corner.Groups[part].Value switch
            {
                "" => (int?)null,
                ['$', .. var absolute] => read(absolute),
                var relative => read(relative) + moved,
            });
    }

    public static string Address(int row, int column) => $"{WorkbookFile.LettersOf(column)}{row}";

    public bool HasColumn(int column) => Left <= column && column <= Right;

    public bool Has(int row, int column) => Top <= row && row <= Bottom && HasColumn(column);

    public override string ToString() => $"{Address(Top, Left)}:{Address(Bottom, Right)}";

    [GeneratedRegex(@"\A(?<column>\$?[A-Za-z]{1,3})?(?<row>\$?[0-9]{1,7})?\z")]
    private static partial Regex Corner();
}
