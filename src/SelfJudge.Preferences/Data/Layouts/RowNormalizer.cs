using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Preferences.Data;

/// <summary>Brings a row into the form that layouts read: turns as lists, and what is not to be learned under one key.</summary>
internal static class RowNormalizer
{
    /// <summary>The key, of the value true, of a turn that is read and not learned.</summary>
    public const string ContextOnly = "selfjudge_context_only";

    /// <summary>The key of a turn that is read as a call of tools, or as a tool's result.</summary>
    public const string OfTools = "selfjudge_of_tools";

    private static readonly string[] Answers = ["chosen", "rejected", "completion", "rejected_response"];
    private static readonly string[] Dialogues = ["prompt", "messages", "conversations", "rejected_messages", .. Answers];

    private static readonly string[] SingleAnswers = ["output", "completion"];

    // OpenAI's, axolotl's and ms-swift's names.
    private static readonly string[] Weights = ["weight", "train", "training", "loss"];

    /// <summary>Keys of turns that are honoured or named, and have to be read from Parquet files for that.</summary>
    public static IReadOnlyList<string> TurnKeys { get; } =
        [.. Weights, "reasoning_content", "thinking", "tool_calls", "tool_call_id", "name"];

    /// <param name="named">Further columns that hold prompts or responses.</param>
    /// <param name="note">Hears what is changed, and each key of a turn that is not read.</param>
    /// <exception cref="KeyNotFoundException">A column holds turns that cannot be read.</exception>
    public static JsonElement Normalize(JsonElement row, IEnumerable<string> named, Action<string> note, RowLayouts layouts)
    {
        var readsTools = layouts.Rules.ReadsToolColumns;
        if (row.ValueKind != JsonValueKind.Object)
            return row;
        var (columns, isChanged) = (JsonObject.Create(row)!, false);
        foreach (var key in Dialogues.Union(named))
        {
            if (row.Value(key) is { ValueKind: JsonValueKind.String } text
                && WrittenTurns.Parse(text.GetString()!, key, inLowerCase: layouts.ReadsAsBefore) is { } written)
            {
                (columns[key], isChanged) = (written, true);
                note($"\"{key}\" holds turns written as text, which are read as turns");
            }
            if (columns[key] is JsonArray turns)
                foreach (var turn in turns.OfType<JsonObject>().Where(t => t.ContainsKey("role") || t.ContainsKey("from")))
                    isChanged |= readsTools && ($"{turn["role"]}" == "tool" || turn["tool_calls"] is JsonArray { Count: > 0 })
                        ? ReadKeys(turn, _ => { }) | turn.TryAdd(OfTools, true) : ReadKeys(turn, note);
        }
        foreach (var key in layouts.Rules.ReadsJsonAnswers ? SingleAnswers : [])
            if (row.Value(key) is { } answer && IsJsonValue(answer, mayBePair: key == "output"))
                (columns[key], isChanged) = (JsonSerializer.Serialize(answer, JsonStyle.Unescaped), true);
        isChanged |= SplitTranscript(columns, note);
        return isChanged ? JsonSerializer.SerializeToElement(columns) : row;
    }

    private static bool IsJsonValue(JsonElement answer, bool mayBePair) => answer.ValueKind switch
    {
        JsonValueKind.String => false,
        JsonValueKind.Array => !(mayBePair && answer.GetArrayLength() == 2) && !answer.EnumerateArray().Any(IsTurn),
        _ => !IsTurn(answer),
    };

    private static bool IsTurn(JsonElement value) =>
        value.Has("content") || value.Has("tool_calls") || value.Has("from") && value.Has("value");

    private static bool ReadKeys(JsonObject turn, Action<string> note)
    {
        var isLearned = true;
        foreach (var (key, value) in turn.Where(p => !RowTurns.Keys.Contains(p.Key) && p.Value?.ToString() is not (null or "" or "[]")))
            if (Weights.Contains(key) && RowValues.Truth(value!.ToString()) is { } counts)
                isLearned &= counts;
            else
                note($"the key \"{key}\" of turns is not read");
        if (!isLearned)
            turn[ContextOnly] = true;
        return !isLearned;
    }

    // A prompt as HH-RLHF writes dialogues, up to its last "Assistant:". The blank behind that is no part of the responses.
    private static bool SplitTranscript(JsonObject row, Action<string> note)
    {
        string? Text(string key) => row[key] is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;
        if (Text("prompt")?.Trim() is not { } prompt || !prompt.EndsWith("Assistant:", StringComparison.Ordinal)
            || row.Count > 1 && !Answers.Any(row.ContainsKey))
            return false;
        if (HhDialogue.Prompt(prompt) is not { } turns)
        {
            note("\"prompt\" ends with \"Assistant:\" and is read as one turn; for a dialogue, put a blank line before each Human: and "
                + "Assistant:");
            return false;
        }
        row["prompt"] = JsonSerializer.SerializeToNode(turns.Select(t => new { role = $"{t.Role}", content = t.Content }));
        foreach (var key in Answers.Where(key => Text(key) is not null))
            row[key] = Text(key)!.Trim();
        note("\"prompt\" holds a dialogue with Human: and Assistant:, which is read as turns");
        return true;
    }
}
