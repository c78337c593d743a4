using System.Text.Json;
using SelfJudge.Preferences.Faithfulness;

namespace SelfJudge.Preferences.Tasks;

/// <summary>Tells from examples what kind of answers a task has.</summary>
internal static class AnswerShapes
{
    private const int MostLabels = 500, WordsOfValue = 3, WordsOfLabel = 8;

    public static AnswerKind KindOf(IReadOnlyList<string> answers)
    {
        if (answers.Count(answer => JsonOf(answer) is not null) >= 0.9 * answers.Count)
            return AnswerKind.Json;
        var counts = answers.CountBy(answer => answer).ToList();
        var words = answers.Select(answer => Word.Split(answer).Count).Order().ElementAt(answers.Count / 2);
        // The answers that were seen only once estimate how often a new row needs one that was never seen.
        var isClosed = counts.Count(count => count.Value == 1) <= 0.1 * answers.Count && counts.Count <= MostLabels;
        return isClosed && (words <= WordsOfLabel || 4 * counts.Count <= answers.Count) ? AnswerKind.Label
            : words <= WordsOfValue ? AnswerKind.Value : AnswerKind.Text;
    }

    /// <summary>Whether two people would hardly write the same answer by chance.</summary>
    public static bool IsLong(string answer) => Word.Split(answer).Count > WordsOfLabel;

    /// <summary>The object or list that a text is; null if it is neither.</summary>
    public static JsonElement? JsonOf(string text)
    {
        try
        {
            return text.TrimStart() is ['{' or '[', ..] ? JsonElement.Parse(text) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A JSON schema with the types that the answers have.</summary>
    public static string SchemaOf(IEnumerable<string> answers) => JsonSerializer.Serialize(new
    {
        type = answers.Select(JsonOf).OfType<JsonElement>().Select(json => $"{json.ValueKind}".ToLowerInvariant())
            .Distinct().DefaultIfEmpty("object"),
    });

    /// <summary>In JSON, blanks and the order of keys do not count.</summary>
    public static bool AreEqual(string answer, string key) => JsonOf(key) is { } right && JsonOf(answer) is { } given
        ? JsonElement.DeepEquals(given, right) : answer.Trim() == key.Trim();
}
