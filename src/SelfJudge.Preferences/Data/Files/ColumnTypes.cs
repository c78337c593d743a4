using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Data;

/// <summary>The types of a table's columns, as Hugging Face's datasets finds them. Leading zeros keep a column text.</summary>
internal sealed partial class ColumnTypes
{
    // What pandas takes for a missing value. In a column of texts these words stay texts.
    private static readonly HashSet<string> Missing = ["", "#N/A", "#N/A N/A", "#NA", "-NaN", "-nan", "<NA>", "N/A", "NA", "NULL", "NaN",
        "None", "n/a", "nan", "null"];

    // A column has stray texts if it has this many other values for each of them.
    private const int ValuesPerStray = 9;

    private readonly Dictionary<string, Kind> _kinds = [];
    private readonly Dictionary<string, long> _balance = [];
    private readonly Dictionary<string, string> _firstText = [];

    public ColumnTypes(IEnumerable<SourceRow> rows)
    {
        foreach (var row in rows.Where(row => row.Value is not null))
            foreach (var cell in row.Value!.Value.EnumerateObject())
                Add(cell.Name, KindOf($"{cell.Value}".Trim()), row);
    }

    // A whole number fits into a column of real ones.
    [Flags]
    private enum Kind { None = 0, Whole = 1, Real = Whole | 2, Truth = 4, Text = 8 }

    /// <summary>The columns that are not text.</summary>
    public IEnumerable<string> Typed =>
        _kinds.Where(column => column.Value is Kind.Whole or Kind.Real or Kind.Truth).Select(column => column.Key);

    /// <summary>The columns that only a few cells keep from having a type, each with the first of those.</summary>
    public IEnumerable<(string Column, string Place)> Strays =>
        _firstText.Where(first => _balance[first.Key] >= 0).Select(first => (first.Key, first.Value));

    /// <summary>The value of a cell in one of the <see cref="Typed"/> columns.</summary>
    public JsonNode? ValueOf(string column, string cell) => Missing.Contains(cell = cell.Trim()) ? null : _kinds[column] switch
    {
        Kind.Truth => bool.Parse(cell),
        Kind.Whole => JsonNode.Parse(cell.TrimStart('+')),
        _ => JsonNode.Parse(Real(double.Parse(cell, CultureInfo.InvariantCulture))),
    };

    /// <summary>A number as JSON, written so that Python reads a float even if it is whole.</summary>
    public static string Real(double number) =>
        number.ToString(CultureInfo.InvariantCulture) is var text && text.AsSpan().ContainsAny('.', 'E') ? text : text + ".0";

    private void Add(string column, Kind kind, SourceRow row)
    {
        _kinds[column] = _kinds.GetValueOrDefault(column) | kind;
        if (kind != Kind.None)
            _balance[column] = _balance.GetValueOrDefault(column) + (kind == Kind.Text ? -ValuesPerStray : 1);
        if (kind == Kind.Text && !_firstText.ContainsKey(column))
            _firstText[column] = row.Place;
    }

    private static Kind KindOf(string cell) => cell switch
    {
        _ when Missing.Contains(cell) => Kind.None,
        _ when bool.TryParse(cell, out _) => Kind.Truth,
        _ when !Number().IsMatch(cell) || !double.IsFinite(double.Parse(cell, CultureInfo.InvariantCulture)) => Kind.Text,
        _ => cell.AsSpan().ContainsAny(".eE") ? Kind.Real : Kind.Whole,
    };

    [GeneratedRegex(@"\A[-+]?((0|[1-9][0-9]*)(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Number();
}
