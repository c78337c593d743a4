using System.Globalization;
using System.Text.Json;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Preferences.Data;

/// <summary>Typed values as texts, the same in every culture.</summary>
internal static class CellTexts
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly string[] DateFormats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    public static string Of(object? value) => value switch
    {
        DateTime { TimeOfDay.Ticks: 0, Kind: DateTimeKind.Unspecified } day => day.ToString(DateFormats[0], Invariant),
        DateTime time => time.ToString(DateFormats[1], Invariant),
        JsonElement { ValueKind: not JsonValueKind.String } json => JsonSerializer.Serialize(json, JsonStyle.Unescaped),
        _ => Convert.ToString(value, Invariant) ?? "",
    };

    /// <summary>The date that <see cref="Of"/> has written; null for any other text.</summary>
    public static DateTime? DateOf(string text) =>
        DateTime.TryParseExact(text, DateFormats, Invariant, DateTimeStyles.RoundtripKind, out var date)
            && Of(date) == text ? date : null;

    /// <summary>Whether a value is a number of which a double keeps every digit.</summary>
    public static bool IsDouble(JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Number || !double.IsFinite(value.GetDouble()))
            return false;
        return !value.TryGetDecimal(out var exact)
            ? value.GetRawText().ContainsAny('e', 'E')
            : decimal.TryParse(Of(value.GetDouble()), NumberStyles.Float, Invariant, out var kept) && kept == exact;
    }
}
