using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>
/// Makes rows of the records of a text table or a sheet. Every record below the header that is not blank gives one.
/// Layouts get each cell as a text, and an empty one as no value.
/// </summary>
internal sealed class TableRows(string file, IEnumerable<TableRecord> records, TableHeader header, RowLayouts layouts)
{
    // The places of the unnamed columns that have values.
    private readonly HashSet<int> _unnamed = [];
    private readonly HashSet<string> _dates = [];
    private List<TableRecord> _below = [];
    private bool _hasOtherHeader;

    public WorkbookPlace? Workbook { get; init; }

    /// <summary>Rows are numbered as a spreadsheet shows them.</summary>
    /// <exception cref="DataException">The records are no table.</exception>
    public IEnumerable<SourceRow> Read(char separator, Action<string>? note)
    {
        var isTable = layouts.TableColumns is not null;
        if (header.IsDoubtful && !((isTable || layouts.Named is not null) && HeaderRows.AreAbove(header, records)))
            throw new DataException($"{file}:{header.Place + 1}: this row looks like the header, but what is above it "
                + "is as wide as the table: delete the title, or name the first row's columns"
                + (isTable ? "" : " with --columns"));
        _below = isTable && layouts.ReadsSheetStructure ? HeaderRows.Below(header, records) : [];
        if (header.Titles > 0)
            note?.Invoke($"the header is row {header.Place + 1}, and what is above it is left out as a title");
        var names = Unique(header.Record.Names());
        var renamed = names.Except(header.Record.Names()).ToList();
        if (renamed.Count > 0)
            note?.Invoke($"columns that repeat a name are called {string.Join(", ", renamed)} here");
        if (!layouts.KeepsRows)
            return Rows();
        var types = new ColumnTypes(Rows());
        string[] columns = [.. names.Select((name, i) => name == "" ? MadeUpName(i) : name)];
        var shape = new TableShape
        {
            Separator = separator,
            Unnamed = [.. _unnamed.Select(MadeUpName)],
            Dates = [.. _dates],
            Workbook = Workbook is null || _hasOtherHeader ? null : Workbook with { Columns = columns },
            Header = header.IsDoubtful || _below.Count > 0 || renamed.Count > 0 ? Written(columns) : null,
        };
        return Rows().Select(row => row with { Types = types, Shape = shape });
    }

    private WrittenHeader Written(string[] columns)
    {
        var rows = header.Above.Where(record => record.Filled > 0).Append(header.Record).Concat(_below);
        return new(columns, [.. rows.Select(record => record.Cells)], header.Titles);
    }

    private IEnumerable<SourceRow> Rows()
    {
        var names = Unique(header.Record.Names());
        var surplus = header.Titles > 0 ? header.Place : header.Above.Count(record => record.IsComment);
        foreach (var (place, record) in records.Index().Skip(header.Place))
        {
            if (record.Problem is { } problem)
                throw new DataException(
                    $"{file}:{place + 1}: not CSV: {problem}. A quote inside a quoted text is written twice.");
            surplus += record.IsComment ? 1 : 0;
            if (place == header.Place || record.Filled == 0)
                continue;
            var row = new SourceRow(file, place + 1, null, null) { CleanNumber = place + 1 - surplus };
            if (place <= header.Place + _below.Count)
                row = row with { Skipped = "a further row of the header" };
            else if (record.Skipped is not null)
                row = row with { Skipped = record.Skipped };
            else if (layouts.ReadsSheetStructure && IsFence(record) && header.Above.Any(IsFence))
                row = row with { Skipped = "the end of a code block" };
            else if (!layouts.ReadsAsBefore && header.Repeated(record) is { } repeated)
            {
                _hasOtherHeader |= !Unique(repeated).SequenceEqual(names);
                names = Unique(repeated);
                row = row with { Skipped = "a repeated header" };
            }
            else
                row = IsComment(record, names) ? row with { Skipped = "a comment" } : Filled(row, record, names);
            surplus += row.Skipped is null ? 0 : 1;
            yield return row;
        }
    }

    // A table that was copied from a chat stands between two such lines.
    private static bool IsFence(TableRecord record) =>
        record.Cells is [['`', '`', '`', .. var language]] && language.Trim().All(char.IsAsciiLetter);

    // Prompts begin with # too, so a comment is only what has too few cells to be a row.
    private bool IsComment(TableRecord record, string[] names) =>
        record.MayBeComment && record.Cells.Length < names.Length
        && (record.Cells.Length == 1 && !layouts.IsForAnswers || !layouts.Suffice(names[..record.Cells.Length]));

    private SourceRow Filled(SourceRow row, TableRecord record, string[] names)
    {
        if (record.Cells.Skip(names.Length).Any(cell => cell.Length > 0))
            return row with
            {
                Problem = $"the row has {record.Cells.Length} cells and the header {names.Length}: the first line "
                    + "names the columns, and a text that contains the delimiter stands in double quotes",
            };
        var isGuarded = !layouts.ReadsAsBefore && names.Zip(record.Cells, ResultColumns.MarksResults).Contains(true);
        var texts = new Dictionary<string, string?>();
        var values = new Dictionary<string, object?>();
        foreach (var (i, given) in names.Take(layouts.IsForAnswers ? names.Length : record.Cells.Length).Index())
        {
            var text = record.Cells.ElementAtOrDefault(i) is [_, ..] cell ? cell : null;
            text = isGuarded && text is not null ? FormulaGuard.Removed(text) : text;
            if (given == "" && !string.IsNullOrWhiteSpace(text) && !layouts.ReadsAsBefore)
                _unnamed.Add(i);
            if (given == "" && !_unnamed.Contains(i))
                continue;
            var name = given == "" ? MadeUpName(i) : given;
            var value = record.Values?.ElementAtOrDefault(i);
            texts[name] = text;
            values[name] = value is double or bool ? value : text;
            if (value is DateTime)
                _dates.Add(name);
        }

        var read = JsonSerializer.SerializeToElement(texts);
        var original = record.Values is null ? read : JsonSerializer.SerializeToElement(values);
        var covered = record.IsCovered is { } isCovered ? names.Where((_, i) => isCovered(i)) : [];
        return row with { Value = read, Original = original, Covered = [.. covered] };
    }

    private string MadeUpName(int place)
    {
        var name = TableHeader.Unnamed(place);
        while (header.Record.Cells.Contains(name))
            name += ".1";
        return name;
    }

    // As in pandas, a second "size" is "size.1".
    private string[] Unique(string[] names)
    {
        var twice = names.Where(name => name != "").CountBy(name => name).Where(name => name.Value > 1)
            .ToDictionary(name => name.Key, _ => 0);
        if (twice.Count == 0)
            return names;
        // Of two such columns, either could be meant.
        var decisive = (layouts.TableColumns?.Take(1) ?? layouts.KeysOf(names))
            .Concat(ResultColumns.AddedTo([.. names]));
        if (twice.Keys.Intersect(decisive, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } read)
            throw new DataException($"{file}: two columns are named \"{read}\": rename one");
        var taken = names.ToHashSet();
        return Array.ConvertAll(names, name => twice.ContainsKey(name) && twice[name]++ > 0 ? Numbered(name) : name);

        string Numbered(string name) =>
            Enumerable.Range(twice[name] - 1, names.Length).Select(number => $"{name}.{number}").First(taken.Add);
    }
}
