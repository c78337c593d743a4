using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Judging;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Answering.Graders;

/// <summary>The JSON that programs and addresses are asked and answer in.</summary>
internal static partial class GraderProtocol
{
    /// <summary>The most characters of an answer.</summary>
    public const int LongestAnswer = 1 << 20;

    /// <summary>How often a grader is asked about one prompt before it is given up.</summary>
    public const int Attempts = 3;

    private const int Quoted = 200;

    // Python's json module writes NaN and Infinity without quotes.
    private static readonly string[] NoNumbers = ["NaN", "Infinity"];

    /// <summary>The prompt's row; empty if it is not from a file.</summary>
    public static JsonObject RowOf(Candidates candidates) =>
        candidates.Prompt[^1].Row is { } row && JsonNode.Parse(row) is JsonObject columns ? columns : [];

    public static JsonObject Request(Candidates candidates)
    {
        var row = RowOf(candidates);
        row.Remove("prompt");
        return new JsonObject
        {
            ["prompt"] = new JsonArray([.. candidates.Prompt.Select(turn =>
                new JsonObject { ["role"] = $"{turn.Role}".ToLowerInvariant(), ["content"] = turn.Content })]),
            ["completions"] = new JsonArray([.. candidates.Texts.Select(text => JsonValue.Create(text))]),
            ["row"] = row,
        };
    }

    /// <summary>One line of ASCII, which a program reads rightly whatever its encoding is.</summary>
    public static string Line(JsonObject request) => request.ToJsonString();

    /// <exception cref="GraderException">The text is not the scores of so many completions.</exception>
    public static IReadOnlyList<double?> Scores(string answer, int completions)
    {
        var scores = Parsed(answer) ?? throw new GraderException(Array.Exists(NoNumbers, answer.Contains)
            ? $"answered {Quote(answer)}: give a finite number, or null for no score"
            : $"answered {Quote(answer)}, where {{\"scores\": [a number or null for each completion]}} is expected");
        return RegisteredGrader.FindProblem(scores, completions) is { } problem ? throw new GraderException(problem) : scores;
    }

    public static bool AreScores(string answer) => Parsed(answer) is not null;

    /// <summary>The id that an answer repeats; null if it has none.</summary>
    public static string? IdOf(string answer) => Id().Match(answer) is { Success: true } id ? id.Groups[1].Value : null;

    public static string Quote(string text) => $"'{(text.Length > Quoted ? text[..Quoted] + "…" : text).Trim()}'";

    // Not by parsing: an answer with NaN is no JSON, and is still to be reported as that request's answer.
    [GeneratedRegex("""\A(?=\s*\{.*"scores").*?"id"\s*:\s*"?([0-9]+)""")]
    private static partial Regex Id();

    private static List<double?>? Parsed(string answer)
    {
        try
        {
            return [.. JsonElement.Parse(answer).GetProperty("scores").EnumerateArray().Select(score => score.ValueKind switch
            {
                JsonValueKind.Null => (double?)null,
                JsonValueKind.True => 1,
                JsonValueKind.False => 0,
                _ => score.GetDouble(),
            })];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            return null;
        }
    }
}
