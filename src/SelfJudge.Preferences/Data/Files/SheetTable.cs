namespace SelfJudge.Preferences.Data;

/// <summary>A sheet's table as its owner sees it: with merged values in each row, without totals and remarks.</summary>
internal sealed class SheetTable
{
    private readonly SheetValues _sheet;
    private readonly RowLayouts _layouts;
    private readonly int _header;
    private readonly string[] _names;
    private readonly HashSet<int> _beside, _totals;
    private readonly int _lastRow = WorkbookFile.MostRows;

    public SheetTable(SheetValues sheet, TableHeader header, RowLayouts layouts)
    {
        _sheet = sheet;
        _layouts = layouts;
        _header = header.Place + 1;
        _names = header.Record.Names();
        var table = sheet.Structure.Tables.Where(range => range.Top == _header && layouts.IsHeader(NamesIn(range)))
            .MaxBy(range => range.Right - range.Left);
        var used = Enumerable.Range(0, _names.Length).Where(column => sheet.IsUsed(column, _header));
        _beside = [.. used.Except(table is null ? NearNames() : ColumnsOf(table))];
        _totals = [.. from cell in sheet.Structure.Totals
                      where cell.Row > _header && !_beside.Contains(cell.Column)
                      select cell.Row];
        if (table is null)
            return;
        // Some programs do not extend a table when rows are typed below it.
        _lastRow = table.Bottom;
        while (!_totals.Contains(_lastRow) && RecordAt(_lastRow + 1).Filled > 0)
            _lastRow++;
    }

    public IEnumerable<TableRecord> Records() => _layouts.ReadsSheetStructure
        ? Enumerable.Range(1, _sheet.Height).Select(RecordAt) : _sheet.Records(_layouts.IsForTask);

    public IEnumerable<string> Notes()
    {
        var isRead = _layouts.ReadsSheetStructure;
        if (_sheet.Structure.HiddenRows.FindAll(row => row > _header && RecordAt(row).Filled > 0) is [_, ..] hidden)
            yield return $"hidden rows are read too: {hidden.Count} from row {hidden[0]} on";
        if (_sheet.Structure.Merged.Find(range => range.Top > _header && range.Bottom > range.Top) is { } merged)
            yield return $"merged cells such as {merged} count for {(isRead ? "each row" : "their first row")}";
        if (_totals.Count > 0 && !isRead)
            yield return $"row {_totals.Min()} has totals, and is read like any other";
        if (_beside.Count > 0 && isRead)
            yield return "what stands beside the table is not read: column "
                + string.Join(", ", _beside.Order().Select(WorkbookFile.LettersOf));
    }

    private TableRecord RecordAt(int number)
    {
        var values = _sheet.ValuesAt(number, _layouts.IsForTask);
        foreach (var column in values.Length == 0 ? [] : _beside)
            values[column] = null;
        var merged = _sheet.MergedAt(number).Where(range => range.Top > _header).ToList();
        foreach (var range in merged.Where(range => range.Left < values.Length && !_beside.Contains(range.Left)))
            values[range.Left] = _sheet.ValuesAt(range.Top, _layouts.IsForTask).ElementAtOrDefault(range.Left);
        return TableRecord.Of(values) with
        {
            Skipped = _totals.Contains(number) ? "a row of totals" : number > _lastRow ? "below the table" : null,
            IsCovered = column => _sheet.IsCovered(number, column),
        };
    }

    private string[] NamesIn(CellRange range) => [.. _names.Take(range.Left..(range.Right + 1))];

    // A column that was typed next to a table belongs to it, too.
    private IEnumerable<int> ColumnsOf(CellRange table)
    {
        var own = NamesIn(table).ToHashSet();
        var others = _sheet.Structure.Tables.FindAll(other => other != table);
        var adjoining = Around(table.Columns, i => _names[i] != "" && !others.Exists(other => other.Has(_header, i)));
        return table.Columns.Concat(adjoining.Concat(Needed()).Where(column => !own.Contains(_names[column])));
    }

    // Without a defined table, a remark is what has no name, and stands apart from all columns that have one.
    private IEnumerable<int> NearNames()
    {
        var named = Enumerable.Range(0, _names.Length).Where(i => _names[i] != "" && !ResultColumns.IsOne(_names[i]));
        return Around(named, column => _sheet.IsUsed(column, _header)).Concat(Needed());
    }

    // Results may have had no room next to the table, and an earlier model may have been taught with a remark.
    private IEnumerable<int> Needed() => Enumerable.Range(0, _names.Length).Where(i =>
        ResultColumns.IsOne(_names[i]) || _layouts.IsHeader([_names[i] == "" ? TableHeader.Unnamed(i) : _names[i]]));

    private HashSet<int> Around(IEnumerable<int> columns, Func<int, bool> joins)
    {
        var all = Enumerable.Range(0, _names.Length);
        var found = columns.Intersect(all).ToHashSet();
        foreach (var column in all.Concat(all.Reverse()))
            if ((found.Contains(column - 1) || found.Contains(column + 1)) && joins(column))
                found.Add(column);
        return found;
    }
}
