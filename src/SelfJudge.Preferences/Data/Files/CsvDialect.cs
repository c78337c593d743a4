namespace SelfJudge.Preferences.Data;

/// <summary>How a text file writes its table. The header tells, since the texts below it are full of commas.</summary>
internal sealed record CsvDialect(string File, char Delimiter)
{
    private const string Delimiters = ",;\t|";

    public bool HasQuotes { get; private init; } = true;

    public bool HasCommentsOnTop { get; private init; } = true;

    /// <summary>Whether a line without quotes is one cell, whatever it contains.</summary>
    public bool HasOneColumn { get; private init; }

    /// <summary>Whether one blank after each delimiter is left out.</summary>
    public bool DropsBlanks { get; private init; }

    /// <inheritdoc cref="RowLayouts.ReadsAsBefore"/>
    public bool ReadsAsBefore { get; private init; }

    /// <summary>The dialect in which a file has a header that the layouts know; null if there is none.</summary>
    public static (CsvDialect Dialect, TableHeader Header)? Recognize(string file, RowLayouts layouts)
    {
        (CsvDialect Dialect, TableHeader Header)? best = null;
        foreach (var dialect in Candidates(file))
        {
            if (TableHeader.Find(dialect.Records(), layouts) is not { } header)
                continue;
            if (dialect.FindHeaderInComments(header, layouts) is { } hashed)
                return (dialect with { HasCommentsOnTop = false }, hashed);
            if (header.Titles == 0)
                return (dialect, header);
            if (best is null || header.Place < best.Value.Header.Place)
                best = (dialect, header);
        }

        return best;
    }

    /// <exception cref="DataException">The file is no table.</exception>
    public static IEnumerable<SourceRow> Read(string file, RowLayouts layouts, Action<string>? note)
    {
        var (dialect, header) = Of(file, layouts, note);
        return new TableRows(file, dialect.Records(), header, layouts).Read(dialect.Delimiter, note);
    }

    /// <summary>The dialect and the header by which a file's rows are read.</summary>
    public static (CsvDialect Dialect, TableHeader Header) Of(string file, RowLayouts layouts, Action<string>? note)
    {
        var usual = Candidates(file).First() with { ReadsAsBefore = layouts.ReadsAsBefore };
        var (dialect, header) = (layouts.ReadsAsBefore ? null : Recognize(file, layouts))
            ?? (usual, TableHeader.First(usual.Records()));
        if (dialect.IsUnquoted(layouts.ReadsAsBefore ? 0 : header.Place))
        {
            note?.Invoke("its quotes do not enclose cells, so they are read as text");
            dialect = dialect with { HasQuotes = false };
            header = layouts.ReadsAsBefore ? TableHeader.First(dialect.Records()) : header;
        }

        if (header.Record.IsSpaced)
            note?.Invoke("the blank after each delimiter is "
                + (layouts.IsCorrected ? "left out" : $"read as text {RowLayouts.ToCorrect}"));
        dialect = dialect with
        {
            DropsBlanks = header.Record.IsSpaced && layouts.IsCorrected,
            HasOneColumn = header.Record.Cells.Length == 1 && dialect.Delimiter != '\t' && !layouts.ReadsAsBefore,
        };
        return (dialect, header);
    }

    public IEnumerable<TableRecord> Records()
    {
        using var scanner = new CsvScanner(File, this);
        while (scanner.Next() is { } record)
            yield return record;
    }

    // The first line may be a title with other punctuation, and a header may begin with a column named #.
    private static IEnumerable<CsvDialect> Candidates(string file)
    {
        var first = TextLines.Of(file).FirstOrDefault(line => line.Length > 0, "");
        var byName = RowFiles.Ends(file, ".tsv") ? '\t' : ',';
        var likeliest = first.Any(Delimiters.Contains) ? Delimiters.MaxBy(d => first.AsSpan().Count(d)) : byName;
        var dialects = Delimiters.Prepend(likeliest).Distinct().Select(delimiter => new CsvDialect(file, delimiter));
        return dialects.Concat(dialects.Select(dialect => dialect with { HasCommentsOnTop = false }));
    }

    // Below a header that begins with #, a row with a cell such as "question" looks like the header.
    private TableHeader? FindHeaderInComments(TableHeader below, RowLayouts layouts)
    {
        var comments = below.Above.Index().Where(line => line.Item.IsComment).Select(line => line.Index).ToList();
        if (comments is not [.., var last])
            return null;
        var header = TableHeader.Find((this with { HasCommentsOnTop = false }).Records().Take(last + 1), layouts);
        var others = below.Record.Names();
        if (header?.Place != last || header.Record.Names() is not [_, _, ..] names || names.Length != others.Length)
            return null;
        // A comment may well list the columns.
        var repeatsNames = names.Zip(others).Any(both => both.First == both.Second);
        return names[0] == "#" || !repeatsNames ? header : null;
    }

    // Many programs write tabs without quoting. Such a file has lines of equally many cells, and unreadable quotes.
    private bool IsUnquoted(int header)
    {
        var lines = TextLines.Of(File).Skip(header).Where(line => line != "");
        var tabs = lines.Select(line => line.AsSpan().Count('\t'));
        if (Delimiter != '\t' || !ReadsAsBefore && lines.FirstOrDefault() is ['"', ..] || tabs.Distinct().Skip(1).Any())
            return false;
        try
        {
            // Two stray quotes join whole lines. In a table of one column that may be meant.
            var records = Records().Skip(header);
            return records.Any(record => record.Problem is not null)
                || records.Count(record => record.Cells.Length > 1) != tabs.Count(count => count > 0);
        }
        catch (DataException)
        {
            return true;
        }
    }
}
