using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>Tells from a sheet's cells which of its rows and columns make a task.</summary>
internal sealed class SheetSurvey
{
    private const string OfResults = "added by submit";

    private readonly RevisionRules _rules;
    private readonly List<string> _columns;
    private readonly HashSet<string> _added;

    /// <param name="prompts">The rows of a further sheet, on which the model only practises.</param>
    public SheetSurvey(List<SourceRow> rows, List<SourceRow> prompts, string fill, RevisionRules rules)
    {
        _rules = rules;
        _columns = [.. SheetRows.ColumnsOf(rows).Except([fill])];
        _added = [.. ResultColumns.AddedTo(_columns)];
        Task = new() { Fill = fill };
        Rows = Surveyed(rows);
        Prompts = Surveyed(prompts);
        if (!rules.SurveysSheets)
            return;
        var own = _columns.FindAll(column => !_added.Contains(column));
        ClearPlaceholders(own);
        var filled = Rows.FindAll(row => row.IsFilled);
        var products = SharedTexts.OfProducts(filled, own);
        var answers = filled.DistinctBy(row => products.Count > 0 ? row.Text : (object)row).Select(row => row.Text);
        HasTexts = filled.Count == 0 || AnswerShapes.KindOf([.. answers]) == AnswerKind.Text;
        RemoveVariants(own, [.. SheetRows.ColumnsOf(prompts).Except([fill])]);
        Products = HasTexts ? SharedTexts.OfProducts(Rows, own) : [];
    }

    /// <summary>How its rows are read. <see cref="TaskFrom"/> adds the columns.</summary>
    public TaskRecipe Task { get; private set; }

    /// <summary>The different rows, without variants.</summary>
    public List<SurveyedRow> Rows { get; private set; }

    public List<SurveyedRow> Prompts { get; private set; }

    /// <summary>Whether the answers are free texts, or none is written yet.</summary>
    public bool HasTexts { get; }

    /// <inheritdoc cref="SharedTexts.OfProducts"/>
    public List<List<SurveyedRow>> Products { get; } = [];

    /// <summary>Some filled rows, in which no free text occurs twice.</summary>
    public List<SurveyedRow> Examples => field ??=
        Rows.Where(row => row.IsFilled).DistinctBy(row => HasTexts ? row.Text : (object)row).ToList().Sample();

    /// <summary>For each column, why it does not belong in the record; null if it does.</summary>
    /// <param name="keepsUnused">Whether a column stays although no text has its words.</param>
    /// <param name="awaitsExamples">Whether it stays although no example has it yet.</param>
    public Dictionary<string, string?> Reasons(bool keepsUnused, bool awaitsExamples = false)
    {
        var choice = new RecordColumns(Rows) { AwaitsExamples = awaitsExamples };
        var reasons = _columns.ToDictionary(column => column,
            column => _added.Contains(column) ? OfResults : choice.ReasonToLeaveOut(column));
        if (_rules.SurveysSheets)
            foreach (var (column, reason) in new NeedlessColumns(this, Kept()).Find(keepsUnused))
                reasons[column] = reason;
        // Where texts state every cell, a rare one must not be dropped only because no example has it.
        var isExport = reasons.ContainsValue(NeedlessColumns.Unused);
        if (_rules.ReadsCells && !awaitsExamples && !isExport && choice.AreStated(Kept()))
            foreach (var rare in _columns.Except(_added).Where(choice.IsRare))
                reasons[rare] = null;
        return reasons;

        List<string> Kept() => _columns.FindAll(column => reasons[column] is null);
    }

    /// <summary>The task that writes from some columns.</summary>
    public TaskRecipe TaskFrom(List<string> from)
    {
        // Later sheets are sure to have only the record's columns.
        var needs = from.FindAll(column => Task.Needs.Contains(column, TaskRecipe.Columns));
        if (needs.Count == 0 && HasTexts)
            needs = VariantRows.FindQuoted([.. Rows, .. Prompts.Select(row => new SurveyedRow(row.Cells, ""))], from);
        return Task with { From = from, Ignored = [.. _columns.Except(from)], Needs = needs };
    }

    // Copies of a row would hide that a column differs in all rows.
    private List<SurveyedRow> Surveyed(List<SourceRow> rows) =>
        [.. from row in rows.DistinctBy(row => $"{row.Value}")
            let cells = new RowCells(row.Value!.Value)
            select new SurveyedRow(cells, cells[Task.Fill!])];

    private void ClearPlaceholders(List<string> columns)
    {
        Task = Task with { Placeholders = Placeholders.Find([.. Rows, .. Prompts], columns) };
        var placeholders = new Placeholders(Task.Placeholders);
        Rows = Rows.ConvertAll(Cleared);
        Prompts = Prompts.ConvertAll(Cleared);

        SurveyedRow Cleared(SurveyedRow row) => placeholders.Has(row.Text) ? new(row.Cells, "") : row;
    }

    // Examples that were picked from a large sheet have none of its variants.
    private void RemoveVariants(List<string> columns, List<string> ofPrompts)
    {
        Task = Task with
        {
            VariantKey = !HasTexts ? null
                : VariantRows.FindKey(Rows, columns) ?? VariantRows.FindKey(Prompts, ofPrompts),
            Needs = VariantRows.FindOfMainRows(Rows, columns) is [_, ..] own ? own
                : VariantRows.FindOfMainRows(Prompts, ofPrompts),
        };
        foreach (var rows in new[] { Rows, Prompts })
        {
            var variants = new VariantRows(Task, rows.Select(row => row.Cells));
            rows.RemoveAll(row => variants.ReasonOf(row.Cells, row.IsFilled) is not null);
        }
    }
}
