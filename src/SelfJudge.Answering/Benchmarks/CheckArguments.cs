using System.Text.Json;

namespace SelfJudge.Answering.Benchmarks;

/// <summary>The <c>kwargs</c> of an instruction. One that is missing or wrong is a <see cref="FormatException"/>.</summary>
internal readonly struct CheckArguments(string kind, JsonElement values)
{
    public string Text(string key) => TextOf(Find(key), key);

    public List<string> Texts(string key)
    {
        var self = this;
        return Find(key) is { ValueKind: JsonValueKind.Array } list && list.GetArrayLength() > 0
            ? [.. list.EnumerateArray().Select(item => self.TextOf(item, key))] : throw Wrong(key, "a list of texts");
    }

    // pandas writes 3.0 in a column that has gaps.
    public int Number(string key, int least = 0) =>
        Find(key) is { ValueKind: JsonValueKind.Number } value && value.TryGetDouble(out var n) && n >= least && n == (int)n ? (int)n
        : throw Wrong(key, $"a whole number of at least {least}");

    public Func<string, bool> AtLeast(string key, Func<string, int> count)
    {
        var least = Number(key);
        return text => count(text) >= least;
    }

    public Func<string, bool> Bound(string relation, string key, Func<string, int> count)
    {
        var isReached = AtLeast(key, count);
        return Text(relation) switch
        {
            "at least" => isReached,
            "less than" => text => !isReached(text),
            _ => throw Wrong(relation, "\"at least\" or \"less than\""),
        };
    }

    private JsonElement Find(string key) =>
        values.ValueKind == JsonValueKind.Object && values.TryGetProperty(key, out var value) ? value : default;

    private string TextOf(JsonElement value, string key) =>
        value.ValueKind == JsonValueKind.String && value.GetString()!.Trim() is { Length: > 0 } text ? text : throw Wrong(key, "a text");

    private FormatException Wrong(string key, string wanted) => new($"{kind} needs \"{key}\" in its kwargs: {wanted}");
}
