using System.Text.Json.Serialization;

namespace SelfJudge.Preferences.Data;

/// <summary>The cells of one row of a table, before it is known whether it is a title, a header or data.</summary>
internal sealed record TableRecord(string[] Cells)
{
    /// <summary>A workbook's cells with their types; null in a text file.</summary>
    public object?[]? Values { get; init; }

    /// <summary>Whether it was passed over as a comment. It then has no cells.</summary>
    public bool IsComment { get; init; }

    /// <summary>Whether it begins with a # that is not in quotes.</summary>
    public bool MayBeComment { get; init; }

    /// <summary>Whether a blank follows each of its delimiters.</summary>
    public bool IsSpaced { get; init; }

    /// <summary>What is wrong with its quotes.</summary>
    public string? Problem { get; init; }

    /// <summary>Where each cell stands among the characters of its text file.</summary>
    public IReadOnlyList<(long Start, long End)> Spans { get; init; } = [];

    /// <summary>What its sheet shows it to be instead of data.</summary>
    public string? Skipped { get; init; }

    /// <summary>Whether its cell in a column is merged into another.</summary>
    public Predicate<int>? IsCovered { get; init; }

    public int Filled => Cells.Count(cell => !string.IsNullOrWhiteSpace(cell));

    public static TableRecord Of(object?[] values) => new(Array.ConvertAll(values, CellTexts.Of)) { Values = values };

    /// <summary>Its cells as the names of columns.</summary>
    public string[] Names() => Array.ConvertAll(Cells, cell => cell.Trim());
}

/// <summary>What has to be known beside a table's rows to write it as it was.</summary>
internal sealed record TableShape
{
    public char Separator { get; init; } = ',';

    /// <summary>The column that takes the answers; null if they get one of their own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Fill { get; init; }

    /// <summary>Whether each answer gets a doubt, a check and a hash.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReviewed { get; init; }

    /// <summary>Whether the file has the columns of earlier results, which the new ones replace.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRefreshed { get; init; }

    /// <summary>Whether each answer gets a grader's score.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsScored { get; init; }

    /// <summary>Null unless answers can be written into a copy of the table's workbook.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WorkbookPlace? Workbook { get; init; }

    /// <summary>The file whose blank cells a batch fills; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Source { get; init; }

    /// <summary>The columns whose names are made up, because the header leaves them blank.</summary>
    public IReadOnlyList<string> Unnamed { get; init; } = [];

    /// <summary>The columns with dates, which rows hold as texts in ISO 8601.</summary>
    public IReadOnlyList<string> Dates { get; init; } = [];

    /// <summary>Null unless the header has several rows, or a name twice.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WrittenHeader? Header { get; init; }

    /// <summary>The header's rows for some of the table's columns, and for new ones.</summary>
    public IEnumerable<IEnumerable<string>> HeaderOf(IEnumerable<string> columns) =>
        Header?.RowsOf(columns) ?? [columns.Select(name => Unnamed.Contains(name) ? "" : name)];
}

/// <summary>A header as its file has it.</summary>
/// <param name="Names">What rows call each column.</param>
/// <param name="Place">The row from which those names were made.</param>
internal sealed record WrittenHeader(string[] Names, string[][] Rows, int Place)
{
    public IEnumerable<IEnumerable<string>> RowsOf(IEnumerable<string> columns) => Rows.Select((row, place) =>
        columns.Select(name => row.ElementAtOrDefault(Array.IndexOf(Names, name)) ?? (place == Place ? name : "")));
}
