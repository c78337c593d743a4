using System.Text.Json;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>Results as a copy of the workbook that their prompts came from.</summary>
/// <param name="path">The results' file.</param>
/// <param name="names">The input's columns and ours. The job is the last.</param>
internal sealed class UsersWorkbook(string path, string[] names, InputTable input, WorkbookPlace place)
{
    private readonly string[] _added = [.. names.Except(place.Columns)];

    // The columns of earlier results, which are written anew or emptied.
    private readonly string[] _reused = input.Shape.IsRefreshed ? [.. ResultColumns.AddedTo([.. place.Columns])] : [];

    // A begun file is the better original, because it keeps what its owner has done to it since.
    private string? Original => IsBegun(path) ? path : place.IsUnchanged() ? place.Path : null;

    /// <summary>Null if the results get a new workbook.</summary>
    /// <exception cref="UserError">An answer would replace a formula.</exception>
    public static UsersWorkbook? Of(string path, string[] names, InputTable input)
    {
        if (input.Shape.Workbook is not { } place || input.Prompts.Exists(prompt => prompt.SheetRow == 0)
            || input.Prompts.DistinctBy(prompt => prompt.SheetRow).Count() < input.Prompts.Count
            || IsBegun(path) && !WorkbookFile.Sheets(path).Contains(place.Sheet))
            return null;
        var workbook = new UsersWorkbook(path, names, input, place);
        var column = Array.IndexOf(place.Columns, input.Shape.Fill);
        if (column >= 0 && workbook.Original is { } original)
            CheckFormulas(original, SheetValues.Load(original, place.Sheet), column, input.Prompts);
        return workbook;
    }

    /// <summary>The rows of a begun file, in the order of the names; null if it has other columns.</summary>
    public IEnumerable<string[]>? Rows()
    {
        var sheet = SheetValues.Load(path, place.Sheet);
        if (Begun(sheet) is not { } added)
            return null;
        var places = Array.ConvertAll(names, name => PlaceOf(name, added));
        return input.Prompts.Select(CellsOf);

        string[] CellsOf(BatchPrompt prompt)
        {
            var row = prompt.SheetRow;
            var cells = sheet.RecordAt(row, input.Shape.IsReviewed).Cells;
            // Neither a merged cell nor a formula that waits to be computed has the value that was read.
            bool LacksValue(int column) => sheet.IsCovered(row, column) || sheet.BlankFormulas.Contains((row, column));
            return [.. names.Zip(places, (name, column) => name != input.Shape.Fill && LacksValue(column)
                ? CellTexts.Of(InputTable.RowOf(prompt).Value(name)) : cells.ElementAtOrDefault(column) ?? "")];
        }
    }

    /// <summary>Returns false, and writes nothing, if the user's workbook is no longer as it was read.</summary>
    /// <param name="written">How many of the rows the file has already.</param>
    public bool TryWrite(Stream stream, List<JsonElement> rows, int written)
    {
        if (Original is not { } original)
        {
            Notes.Say($"note: {place.Path} has changed or is gone, so {Path.GetFileName(path)} gets only its table");
            return false;
        }
        var sheet = SheetValues.Load(original, place.Sheet);
        var read = input.Columns.Except(input.Shape.Unnamed).Select(name => Array.IndexOf(place.Columns, name));
        var added = (original == path || _added.Length == 0 ? Begun(sheet) : null)
            ?? AddedColumns.Place(sheet, place.Header, [.. read], _added);
        if (added.AreApart)
            Warn("other cells are in the way, so sorting the table leaves the new columns behind. Before you sort, "
                + $"extend the table or the selection to column {WorkbookFile.LettersOf(added.Last)}");
        // Rows that still wait must not keep their earlier results.
        var waiting = Enumerable.Repeat(JsonElement.Parse("{}"), _reused.Length > 0 ? input.Prompts.Count : 0);
        var cells = input.Prompts.Zip(rows.Concat(waiting)).Skip(written)
            .SelectMany(row => CellsOf(row.First, row.Second, added));
        new WorkbookCopy(sheet, added, PlaceOf(input.Shape.Fill, added), input.GivenRows, [.. cells])
            .Write(original, stream, Warn);
        return true;
    }

    /// <exception cref="UserError">An answer would replace a formula.</exception>
    public static void CheckFormulas(string file, SheetValues sheet, int column, IEnumerable<BatchPrompt> prompts)
    {
        if (prompts.FirstOrDefault(p => p.IsFilled && sheet.Formulas.Contains((p.SheetRow, column))) is { } row)
            throw new UserError($"{file}: the cell {CellRange.Address(row.SheetRow, column)} looks blank, but has a "
                + "formula: clear such cells, or write the results as .csv");
    }

    private static bool IsBegun(string file) => new FileInfo(file) is { Exists: true, Length: > 0 };

    private IEnumerable<NewCell> CellsOf(BatchPrompt prompt, JsonElement row, AddedColumns added) =>
        from name in _added.Union(_reused).Union(prompt.IsFilled && input.Shape.Fill is { } fill ? [fill] : [])
        let blank = _reused.Length > 0 ? JsonSerializer.SerializeToElement("") : (JsonElement?)null
        select new NewCell(prompt.SheetRow, PlaceOf(name, added), row.Value(name) ?? blank);

    private AddedColumns? Begun(SheetValues sheet) =>
        _added.Length == 0 ? new(place.Header, WorkbookFile.MostColumns, [])
        : sheet.RecordAt(place.Header, asShown: false).Cells.AsSpan().IndexOf(_added) is >= 0 and var first
            ? new(place.Header, first, _added) : null;

    private int PlaceOf(string? name, AddedColumns added) =>
        Array.IndexOf(_added, name) is >= 0 and var i ? added.First + i : Array.IndexOf(place.Columns, name);

    private void Warn(string warning) => Notes.Say($"warning: {Path.GetFileName(path)}: {warning}");
}
