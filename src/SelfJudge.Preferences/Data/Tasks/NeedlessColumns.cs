using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Finds the columns of an export that would only lengthen a record, or spoil what is learned.</summary>
/// <param name="columns">Those that are still in question.</param>
internal sealed partial class NeedlessColumns(SheetSurvey sheet, List<string> columns)
{
    public const string GivesAway = "a copy or an excerpt of the answer", Unused = "not used by the texts";

    // In a sheet that was made for its task, a column may matter in ways that words do not show.
    private const int FewestUnused = 5, FewestTexts = 20;

    private readonly List<SurveyedRow> _sample = sheet.Rows.Sample();
    private readonly ColumnUse _use = new(sheet.Examples);
    private readonly Dictionary<string, string> _reasons = [];

    private List<string> Kept => columns.FindAll(column => !_reasons.ContainsKey(column));

    /// <summary>Each such column with its reason.</summary>
    /// <param name="keepsUnused">For replies and translations, which use a cell without sharing its words.</param>
    public Dictionary<string, string> Find(bool keepsUnused)
    {
        LeaveOut("the same in all rows", column => IsConstant(column) && !_use.IsStated(column));
        LeaveOut(GivesAway, column => sheet.Examples.Share(row => row[column] == row.Text) == 1);
        // A label may well depend on an address or an hour.
        if (!sheet.HasTexts)
            return _reasons;
        LeaveOut("bookkeeping", IsBookkeeping);
        var inputs = Kept;
        LeaveOut(GivesAway, column => _use.IsExcerpt(column, ComesWithText(column)) || _use.IsTemplate(column, inputs));
        LeaveOut("differs among rows with one text", column => DiffersInProducts(column) && !_use.IsEchoed(column));
        var unused = Kept.Where(_use.IsUnused).ToHashSet();
        if (!keepsUnused && unused.Count >= FewestUnused && sheet.Examples.Count >= FewestTexts
            && Kept.Exists(_use.IsEchoed))
            LeaveOut(Unused, unused.Contains);
        LeaveOut("a copy of another column", Copies().Contains);
        return _reasons;
    }

    // A reason that would leave nothing to write from has misread the task.
    private void LeaveOut(string reason, Predicate<string> applies)
    {
        var found = Kept.FindAll(applies);
        if (found.Count < Kept.Count)
            found.ForEach(column => _reasons[column] = reason);
    }

    private bool IsConstant(string column)
    {
        var first = sheet.Rows[0][column];
        return sheet.Rows.Concat(sheet.Prompts).All(row => row[column] == first);
    }

    private bool IsBookkeeping(string column)
    {
        var rows = _sample.FindAll(row => row[column] != "");
        var cells = rows.ConvertAll(row => row[column]);
        if (cells.Share(TimeStamp().IsMatch) >= 0.9 || cells.Share(Barcode().IsMatch) >= 0.9)
            return !_use.IsStated(column) && !_use.IsEchoed(column);
        return (cells.Share(Address().IsMatch) >= 0.9 || rows.Share(row => ListsVariants(row, column)) >= 0.9
            || IsSlug(column, rows)) && !_use.IsQuoted(column);
    }

    private bool ListsVariants(SurveyedRow row, string column) =>
        sheet.Task.VariantKey is { } key && row[key] != "" && row[column].AsSpan().Count(row[key]) > 1;

    // Such as "oak-stool" beside "Oak Stool".
    private bool IsSlug(string column, List<SurveyedRow> rows) => rows.Share(row => Slug().IsMatch(row[column])) >= 0.7
        && 2 * rows.DistinctBy(row => row[column]).Count() > rows.Count
        && rows.Share(row => row.StemsOf(column).Share(stem => IsInWords(row, stem)) >= 0.5) >= 0.7;

    private bool IsInWords(SurveyedRow row, string stem) => char.IsLetter(stem[0]) && columns.Exists(column =>
        row.StemsOf(column).Contains(stem) && !Slug().IsMatch(row[column]) && !Address().IsMatch(row[column]));

    private bool ComesWithText(string column) =>
        _sample.Where(row => !row.IsFilled).Share(row => row[column] == "")
        > 0.5 + sheet.Examples.Share(row => row[column] == "");

    private bool DiffersInProducts(string column) =>
        sheet.Products.Share(same => same.Exists(row => row[column] != same[0][column])) > 0.5;

    // Two columns of few values may be equal by chance.
    private HashSet<string> Copies() => [.. Kept
        .Where(column => _sample.DistinctBy(row => row[column]).Count() > 5)
        .GroupBy(column => string.Join('\0', sheet.Rows.Concat(sheet.Prompts).Select(row => row[column])))
        .SelectMany(equal => equal.Skip(1))];

    [GeneratedRegex(@"\A\d{1,4}[-./]\d\d?[-./]\d{1,4},?[ T]\d\d?:\d\d[\d:.+\- APMUTCZ]*\z")]
    private static partial Regex TimeStamp();

    [GeneratedRegex(@"\A'?\d{10,}\z")]
    private static partial Regex Barcode();

    [GeneratedRegex(@"\A(\w+://\S+|\S+\.(jpe?g|png|gif|webp|avif|svg|pdf|html?|mp4))(\z|[,;|])",
        RegexOptions.IgnoreCase)]
    private static partial Regex Address();

    [GeneratedRegex(@"\A[\p{Ll}\d]+([-_]+[\p{Ll}\d]+)+\z")]
    private static partial Regex Slug();
}
