using System.Text.Json;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>Results as a copy of the workbook that their prompts came from.</summary>
/// <param name="path">The results' file.</param>
/// <param name="names">The input's columns and ours. The job is the last.</param>
internal sealed class UsersWorkbook(string path, string[] names, InputTable input, WorkbookPlace place)
{
    private readonly string[] _added = [.. names.Except(place.Columns)];
    private readonly string[] _columns = [.. place.Columns, .. names.Except(place.Columns)];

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
        workbook.CheckFormulas();
        return workbook;
    }

    /// <summary>The rows of a begun file, in the order of the names; null if it has other columns.</summary>
    public IEnumerable<string[]>? Rows()
    {
        var sheet = SheetValues.Load(path, place.Sheet);
        var header = sheet.RecordAt(place.Header, asShown: false).Cells;
        if (!header.Skip(place.Columns.Length).Take(_added.Length).SequenceEqual(_added))
            return null;
        var places = Array.ConvertAll(names, name => Array.IndexOf(_columns, name));
        return input.Prompts.Select(prompt => sheet.RecordAt(prompt.SheetRow, input.Shape.IsReviewed).Cells)
            .Select(cells => Array.ConvertAll(places, column => cells.ElementAtOrDefault(column) ?? ""));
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
        var byNumber = input.Prompts.Zip(rows).Skip(written).ToLookup(row => row.First.SheetRow);
        new WorkbookCopy(place, _added, number =>
            from row in byNumber[number]
            from column in _columns.Index()
            where column.Index >= place.Columns.Length || column.Item == input.Shape.Fill && row.First.IsAsked
            let value = row.Second.Value(column.Item)
            where value is not null
            select (column.Index, value.Value)).Write(original, stream);
        return true;
    }

    private static bool IsBegun(string file) => new FileInfo(file) is { Exists: true, Length: > 0 };

    private void CheckFormulas()
    {
        var column = Array.IndexOf(place.Columns, input.Shape.Fill);
        if (column < 0 || Original is not { } original)
            return;
        var formulas = SheetValues.Load(original, place.Sheet).BlankFormulas;
        if (input.Prompts.Find(prompt => prompt.IsAsked && formulas.Contains((prompt.SheetRow, column))) is { } row)
            throw new UserError($"{original}: the cell {WorkbookFile.LettersOf(column)}{row.SheetRow} looks blank, but "
                + "has a formula: clear such cells, or write the results as .csv");
    }
}
