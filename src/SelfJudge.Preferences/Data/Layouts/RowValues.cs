using System.Globalization;
using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>What a row holds under its keys. What is missing, or of another kind, is said as <see cref="KeyNotFoundException"/>.</summary>
internal static class RowValues
{
    /// <summary>The value of a key; null where there is none, or it is null.</summary>
    public static JsonElement? Value(this JsonElement row, string key) =>
        row.ValueKind == JsonValueKind.Object && row.TryGetProperty(key, out var value) && value.ValueKind != JsonValueKind.Null ? value
            : null;

    public static List<string> Columns(this JsonElement row) =>
        row.ValueKind == JsonValueKind.Object ? [.. row.EnumerateObject().Select(column => column.Name)] : [];

    public static string Text(this JsonElement row, string key) =>
        row.Value(key) is { ValueKind: JsonValueKind.String } value ? value.GetString()! : throw row.NoText(key);

    /// <summary>Whether a row has a key, even with null. An empty cell of a table is null too.</summary>
    public static bool Has(this JsonElement row, string key) => row.ValueKind == JsonValueKind.Object && row.TryGetProperty(key, out _);

    public static KeyNotFoundException NoText(this JsonElement row, string key) => row.Has(key) && row.Value(key) is null
        ? new($"\"{key}\" is null or empty: fill it in, or remove the row") : NoText(key, row.Value(key));

    public static KeyNotFoundException NoText(string key, JsonElement? found = null) => new($"the row has no text \"{key}\""
        + (found is { ValueKind: JsonValueKind.Number } ? ": it holds a number; write that between quotes" : ""));

    /// <summary>A text that may be left out.</summary>
    public static string TextOrNone(this JsonElement row, string key) => row.Value(key) is null ? "" : row.Text(key);

    /// <summary>A number, also where it is written as a text; true is 1 and false 0.</summary>
    public static double Number(this JsonElement row, string key) => row.Value(key) switch
    {
        { ValueKind: JsonValueKind.True } => 1,
        { ValueKind: JsonValueKind.False } => 0,
        { ValueKind: JsonValueKind.Number or JsonValueKind.String } value
            when double.TryParse(value.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
                && double.IsFinite(number) => number,
        { ValueKind: JsonValueKind.String } word when Truth(word.GetString()!) is { } truth => truth ? 1 : 0,
        _ => throw new KeyNotFoundException($"the row has no number \"{key}\""),
    };

    /// <summary>Yes or no, as data sets and spreadsheets write it; null for anything else.</summary>
    public static bool? Truth(string text) => text.Trim().ToLowerInvariant() switch
    {
        "true" or "1" or "1.0" or "yes" or "good" or "chosen" or "desirable" or "like" or "thumbs_up" => true,
        "false" or "0" or "0.0" or "-1" or "no" or "bad" or "rejected" or "undesirable" or "dislike" or "thumbs_down" => false,
        _ => null,
    };

    public static IEnumerable<JsonElement> Items(this JsonElement row, string key) =>
        row.Value(key) is { ValueKind: JsonValueKind.Array } list ? list.EnumerateArray()
            : throw new KeyNotFoundException($"\"{key}\" is no list");

    /// <summary>What a row is or has, for a message that something else was expected.</summary>
    public static string Describe(this JsonElement row)
    {
        if (row.ValueKind != JsonValueKind.Object)
            return $"it is not an object but {Article(row.ValueKind)}";
        var keys = row.EnumerateObject().Select(p => p.Name).Take(6).ToList();
        return keys.Count < 6 && row.EnumerateObject()
            .Where(p => p.Value.ValueKind == JsonValueKind.Array && p.Value.GetArrayLength() > 0
            && p.Value[0].ValueKind == JsonValueKind.Object && !p.Value[0].Has("role") && !p.Value[0].Has("from"))
            .Select(p => p.Name).FirstOrDefault() is { } list
            ? $"it has a list \"{list}\": where that holds the rows, make it the file, without the object around it"
            : keys.Count == 0 ? "it is empty"
                : $"it has {string.Join(", ", keys.Select(k => $"\"{k}\""))}{(keys.Count == 6 ? ", …" : "")}";
    }

    private static string Article(JsonValueKind kind) => kind switch
    {
        JsonValueKind.Array => "a list",
        JsonValueKind.String => "a text",
        JsonValueKind.Number => "a number",
        _ => kind.ToString().ToLowerInvariant(),
    };
}
