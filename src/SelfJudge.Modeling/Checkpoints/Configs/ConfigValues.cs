using System.Globalization;
using System.Text.Json.Nodes;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Checked values of a <c>config.json</c>. What is wrong with one is said by its key.</summary>
internal static class ConfigValues
{
    /// <summary>Far beyond any model: a damaged file must not ask for more than memory has.</summary>
    public const int MaxDimension = 1 << 24;

    public static int Dimension(JsonObject json, string key, int most = MaxDimension, int? usual = null) =>
        (json.Value<int>(key) ?? usual) switch
        {
            null => throw new InvalidDataException($"{key} is missing"),
            { } value when value >= 1 && value <= most => value,
            { } value => throw new InvalidDataException($"{key} is {value}; it must be between 1 and {most}"),
        };

    // Far beyond any model on either side, and such that every frequency made of them is a number.
    public static double Positive(double value, string key) => value is >= 1e-30 and <= 1e30 ? value
        : throw new InvalidDataException($"{key} is {value}; it must be more than 0{(value > 0 ? ", and between 1E-30 and 1E+30" : "")}");

    public static float NotNegative(float value, string key) =>
        value >= 0 && float.IsFinite(value) ? value : throw new InvalidDataException($"{key} is {value}; it must be 0 or more");

    public static void CheckFactor(JsonObject json, string key, double neutral)
    {
        if (json.Value<double>(key) is { } factor && !(Math.Abs(factor - neutral) <= 1e-6 * neutral))
            throw new InvalidDataException($"{key} is {JsonFile.Shown(json[key]!)}; supported is {neutral:0.######}");
    }

    /// <summary>Null where the key is left out.</summary>
    public static List<T>? Numbers<T>(JsonObject json, string key)
        where T : struct => json[key] is not { } value ? null
        : value is JsonArray list && list.All(item => item is JsonValue v && v.TryGetValue<T>(out _)) ? [.. list.Select(n =>
            n!.GetValue<T>())]
        : throw new InvalidDataException($"{key} is {JsonFile.Shown(value)}, which is not a list of numbers");

    public static JsonArray ListOf(IEnumerable<int> numbers) => [.. numbers.Select(n => (JsonNode)n)];

    /// <summary>A number with a decimal point: transformers 5 refuses an integer for some keys that are declared as floats.</summary>
    public static JsonNode Fraction(double value) =>
        double.IsInteger(value) ? JsonNode.Parse(value.ToString("F1", CultureInfo.InvariantCulture))! : value;
}
