using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>The rows of a product's sizes, colours or pictures, which get no text of their own.</summary>
/// <param name="sheet">It is read only if the task has a variant key.</param>
internal sealed class VariantRows(TaskRecipe task, IEnumerable<RowCells> sheet)
{
    public const string Reason = "taken for a variant of another row";

    private const int FewestVariants = 3, LongestKey = 200;
    private const double NearlyAll = 0.9;

    private readonly HashSet<string> _keys = task.VariantKey is { } key ? [.. sheet.Select(row => row[key])] : [];

    /// <summary>The column in which rows without a text of their own extend another row's cell; null if none.</summary>
    public static string? FindKey(List<SurveyedRow> rows, List<string> columns) =>
        (from column in columns
         where rows.Sample().Exists(row => BeginningsOf(row[column]).Any())
         let variants = CountVariants(rows, column)
         where variants >= Math.Max(FewestVariants, (1 - NearlyAll) * rows.Count)
         orderby variants descending
         select column).FirstOrDefault();

    /// <summary>The columns that only the main row has, among rows that a cell such as a handle joins.</summary>
    public static List<string> FindOfMainRows(List<SurveyedRow> rows, List<string> columns)
    {
        var examples = rows.FindAll(row => row.IsFilled).Sample();
        // Before any text is written, the first row has to stand for the main ones.
        examples = examples.Count > 0 ? examples : rows[..Math.Min(1, rows.Count)];
        var usual = columns.FindAll(column => examples.Share(row => row[column] != "") >= NearlyAll);
        var blank = rows.FindAll(row => !row.IsFilled).Sample();
        var lacked = usual.FindAll(column => blank.Exists(row => row[column] == ""));
        if (lacked.Count == 0)
            return [];
        var fullestFirst = rows.OrderBy(row => row.IsFilled ? -1 : lacked.Count(column => row[column] == "")).ToList();
        return usual.Except(lacked)
            .Where(key => examples.DistinctBy(row => row[key]).Count() >= NearlyAll * examples.Count)
            .Select(key => OfMainRows(fullestFirst, key, lacked)).FirstOrDefault(own => own.Count > 0, []);
    }

    /// <summary>The columns that nearly all texts quote, if some blank row has only others.</summary>
    public static List<string> FindQuoted(List<SurveyedRow> rows, List<string> from)
    {
        var examples = rows.FindAll(row => row.IsFilled).Sample();
        var quoted = from.FindAll(column => examples.Share(row => row.Quotes(column)) >= NearlyAll);
        var lacking = rows.FindAll(row => Lacks(row.Cells, quoted) && !Lacks(row.Cells, from));
        return quoted.Count > 1 && lacking.Count > 0 && !lacking.Exists(row => row.IsFilled) ? quoted : [];
    }

    /// <summary>Why a row is a variant; null if it is none.</summary>
    public string? ReasonOf(RowCells row, bool isFilled)
    {
        if (task.VariantKey is { } key && BeginningsOf(row[key]).Any(_keys.Contains))
            return $"{Reason}, whose {key} it extends";
        return !isFilled && Lacks(row, task.Needs) ? $"{Reason}, as it has no {task.Needs[0]}" : null;
    }

    private static bool Lacks(RowCells row, IReadOnlyList<string> columns) =>
        columns.Count > 0 && columns.All(column => row[column] == "");

    // A blank alone does not divide, because "Portal 2" is no variant of "Portal".
    private static IEnumerable<string> BeginningsOf(string cell) =>
        from at in Enumerable.Range(0, cell.Length > LongestKey ? 0 : cell.Length).Skip(1)
        where cell[at] is '-' or '–' or '_' or '/' or '('
        select cell[..at].TrimEnd();

    private static int CountVariants(List<SurveyedRow> rows, string column)
    {
        var byCell = rows.Where(row => row[column] != "").ToLookup(row => row[column]);
        // The paths of categories extend each other too.
        if (byCell.Count < NearlyAll * byCell.Sum(same => same.Count()))
            return 0;
        var pairs = (from row in rows
                     from main in BeginningsOf(row[column]).SelectMany(cell => byCell[cell]).Take(1)
                     select (Own: row.Text, Main: main.Text)).ToList();
        var withOwnText = pairs.Where(pair => pair != ("", "")).Share(pair => pair.Own != "" && pair.Own != pair.Main);
        return withOwnText > 1 - NearlyAll ? 0 : pairs.Count;
    }

    private static List<string> OfMainRows(List<SurveyedRow> fullestFirst, string key, List<string> columns)
    {
        var main = fullestFirst.DistinctBy(row => row[key]).ToList();
        var further = fullestFirst.Except(main).ToList();
        if (Math.Min(main.Count, further.Count) < FewestVariants)
            return [];
        var own = columns.FindAll(column => further.TrueForAll(row => row[column] == ""));
        return main.Exists(row => Lacks(row.Cells, own)) ? [] : own;
    }
}
