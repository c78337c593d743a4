using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Votes between two models that were talked to side by side: Chatbot Arena, and the judgments of MT-Bench.</summary>
internal static class ArenaRows
{
    private const string OneTurn =
        "; ties, and conversations that differ earlier, give no pair";

    /// <summary>Columns of texts, each of which is a list of turns in JSON.</summary>
    public static RowLayout Votes { get; } = new("Chatbot Arena 55k",
        ["prompt", "response_a", "response_b", "winner_model_a", "winner_model_b"],
        "the winner's answer against the other" + OneTurn,
        row =>
        {
            var questions = Texts(row, "prompt");
            return RowComparison.OfDialogues(Dialogue(questions, Texts(row, "response_a")), Dialogue(questions, Texts(row, "response_b")),
                row.Number("winner_model_a") - row.Number("winner_model_b"));
        });

    /// <summary>Whole conversations.</summary>
    public static RowLayout Conversations { get; } = new("Chatbot Arena and MT-Bench conversations",
        ["conversation_a", "conversation_b", "winner"],
        "the winner's last answer (in MT-Bench, that of the judged `turn`) against the other" + OneTurn,
        row => RowComparison.OfDialogues(Dialogue(row, "conversation_a"), Dialogue(row, "conversation_b"), row.Text("winner") switch
        {
            "model_a" => 1,
            "model_b" => -1,
            "tie" or "tie (bothbad)" or "both_bad" => 0,
            var other => throw new KeyNotFoundException($"\"winner\" is '{other}', and none of model_a, model_b, tie"),
        }))
    { Keys = ["turn"] };

    private static List<Turn> Dialogue(JsonElement row, string key)
    {
        var turns = RowTurns.Dialogue(row.Value(key)!.Value, key);
        // A judgment of the first turn says nothing of the second.
        if (row.Value("turn") is not null)
            turns = [.. turns.Take(turns.Index().Where(t => t.Item.Role == Role.Assistant).Select(t => t.Index + 1)
                .ElementAtOrDefault((int)row.Number("turn") - 1))];
        return turns is [.., { Role: Role.User }, { Role: Role.Assistant }] ? turns
            : throw new KeyNotFoundException($"\"{key}\" does not end with an answer to a user's turn");
    }

    private static List<Turn> Dialogue(List<string> questions, List<string> answers) =>
        questions.Count > 0 && questions.Count == answers.Count
            ? [.. questions.Zip(answers).SelectMany(t => new[] { new Turn(Role.User, t.First), new Turn(Role.Assistant, t.Second) })]
            : throw new KeyNotFoundException("the numbers of questions and answers differ");

    private static List<string> Texts(JsonElement row, string key)
    {
        try
        {
            // An answer that a model did not give is null.
            return row.Value(key) is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray().Select(t => t.ToString())]
                : [.. JsonSerializer.Deserialize<string?[]>(row.Text(key))!.Select(t => t ?? "")];
        }
        catch (JsonException)
        {
            throw new KeyNotFoundException($"\"{key}\" is not a JSON list of texts");
        }
    }
}
