using System.Text.Json;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Preferences.Records;

/// <summary>A row's cells by their columns. A JSON object would be searched for each of them.</summary>
internal sealed class RowCells(JsonElement row)
{
    private readonly Dictionary<string, JsonElement> _values = ByColumn(row);

    private HashSet<string> Spellings => field ??= new(_values.Keys, StringComparer.OrdinalIgnoreCase);

    /// <summary>A cell's text, whatever the case of its column; empty if the row lacks it.</summary>
    public string this[string column] => Find(column) switch
    {
        { ValueKind: JsonValueKind.Undefined or JsonValueKind.Null } => "",
        { ValueKind: JsonValueKind.String } text => text.GetString()!.ReplaceLineEndings("\n").Trim(),
        var value => JsonSerializer.Serialize(value, JsonStyle.Unescaped),
    };

    /// <summary>Of two values with one name, the last counts.</summary>
    public static Dictionary<string, JsonElement> ByColumn(JsonElement row)
    {
        Dictionary<string, JsonElement> values = [];
        foreach (var cell in row.EnumerateObject())
            values[cell.Name] = cell.Value;
        return values;
    }

    private JsonElement Find(string column) => _values.TryGetValue(column, out var value) ? value
        : Spellings.TryGetValue(column, out var own) ? _values[own] : default;
}
