using Spectre.Console;

namespace SelfJudge.Client;

/// <summary>Tables whose cells are plain text.</summary>
internal static class Tables
{
    public static Table Of(params string[] columns) => new Table().Border(TableBorder.Simple).AddColumns(columns);

    /// <summary>Prints a table in which no cell is broken, so that ids and addresses can be copied. Empty columns are left out.</summary>
    /// <param name="yielding">The column that is shortened if the terminal is too narrow.</param>
    public static void Print(string[] header, IEnumerable<string[]> rows, int? yielding = null)
    {
        List<string[]> lines = [header, .. rows];
        var widths = Enumerable.Range(0, header.Length).Where(column => lines.Skip(1).Any(row => row[column].Length > 0))
            .ToDictionary(column => column, column => lines.Max(row => row[column].Length));
        var excess = Console.IsOutputRedirected ? 0 : widths.Values.Sum(width => width + 2) - AnsiConsole.Profile.Width;
        if (excess > 0 && yielding is { } flexible && widths.TryGetValue(flexible, out var whole))
            widths[flexible] = Math.Max(header[flexible].Length, whole - excess);
        foreach (var row in lines)
            Console.WriteLine(" " + string.Join("  ", widths.Select(column => Fit(row[column.Key], column.Value))).TrimEnd());

        static string Fit(string cell, int width) => cell.Length <= width ? cell.PadRight(width) : cell[..(width - 1)] + "…";
    }

    public static void Add(this Table table, params string[] cells) => table.AddRow([.. cells.Select(Markup.Escape)]);
}
