using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Conversations of OpenAssistant, which branch where several answers were given and ranked.</summary>
internal static class MessageTrees
{
    private const int MostTurns = 200;

    private const string Rule =
        "at each message with ranked answers, the best against a random other one";

    private static readonly string[] Keys = ["text", "role", "replies", "rank", "parent_id"];

    /// <summary>A tree in each row.</summary>
    public static RowLayout Trees { get; } = new("OASST trees", ["message_tree_id", "prompt"], Rule, rows =>
        Comparisons(rows[0].Value("prompt")!.Value, [], message => message.Value("replies") is null ? [] : message.Items("replies")))
    {
        Keys = Keys,
    };

    /// <summary>A message in each row.</summary>
    public static RowLayout Messages { get; } = new("OASST messages", ["message_tree_id", "message_id", "text", "role"], Rule, rows =>
    {
        var replies = rows.ToLookup(r => r.TextOrNone("parent_id"));
        var first = replies[""].ToList();
        return first.Count == 1 && rows.DistinctBy(r => r.Text("message_id")).Count() == rows.Count
            ? Comparisons(first[0], [], message => replies[message.Text("message_id")])
            : throw new KeyNotFoundException(
                "the messages of its \"message_tree_id\" do not form a tree: exactly one must lack a \"parent_id\", and each needs a "
                + "unique \"message_id\"");
    })
    {
        Keys = Keys,
        Together = "message_tree_id",
    };

    private static IEnumerable<RowComparison> Comparisons(JsonElement message, IReadOnlyList<Turn> before,
        Func<JsonElement, IEnumerable<JsonElement>> replies)
    {
        if (before.Count == MostTurns)
            throw new KeyNotFoundException($"the conversation has more than {MostTurns} turns");
        IReadOnlyList<Turn> said = [.. before, new Turn(message.Text("role") == "assistant" ? Role.Assistant : Role.User,
            message.Text("text"))];
        var answers = replies(message).ToList();
        var ranked = answers.Where(a => a.Value("rank") is not null).ToList();
        return (said[^1].Role == Role.User ? [RowComparison.OfBest(said, ranked.Select(a => (a.Text("text"), -a.Number("rank"))))]
            : Enumerable.Empty<RowComparison>()).Concat(answers.SelectMany(a => Comparisons(a, said, replies)));
    }
}
