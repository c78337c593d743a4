using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Answering.Benchmarks;

/// <summary>IFEval's files, and the settings that model cards measure it with.</summary>
public static class Ifeval
{
    private const int KeysShown = 5;

    /// <summary>The sampling options: greedy for a single answer, and random for a tournament, whose samples must differ.</summary>
    public static SamplingOptions Sampling(int samples) => new(Temperature: samples == 1 ? 0 : 0.7, MaxNewTokens: 1280);

    /// <summary>Rows of <c>key</c>, <c>prompt</c>, <c>instruction_id_list</c> and <c>kwargs</c>.</summary>
    /// <exception cref="DataException">A row is malformed, or a key occurs twice; the message names file and line.</exception>
    public static IReadOnlyList<Question> ReadQuestions(string path)
    {
        var keys = new HashSet<int>();
        return PreferenceFiles.ReadRows(path, row =>
        {
            if (KeyOf(row) is not { } key || TextOf(row, "prompt") is not { } prompt
                || Find(row, "instruction_id_list", JsonValueKind.Array) is not { } kinds
                || Find(row, "kwargs", JsonValueKind.Array) is not { } arguments)
                throw new FormatException("a question has a whole number \"key\", a text \"prompt\", and the lists "
                    + "\"instruction_id_list\" and \"kwargs\", as in IFEval's input_data.jsonl");
            if (!keys.Add(key))
                throw new FormatException($"the key {key} stands twice: give each question its own");
            return new Question(key, prompt, InstructionsOf(kinds, arguments));
        });
    }

    /// <exception cref="FormatException">The lists do not go together, or an instruction is unknown.</exception>
    internal static IReadOnlyList<Instruction> InstructionsOf(JsonElement kinds, JsonElement arguments) =>
        kinds.ValueKind == JsonValueKind.Array && arguments.ValueKind == JsonValueKind.Array && kinds.GetArrayLength() > 0
            && kinds.GetArrayLength() == arguments.GetArrayLength()
            ? [.. kinds.EnumerateArray().Zip(arguments.EnumerateArray(), (kind, given) => IfevalChecks.Of(kind.ToString(), given))]
            : throw new FormatException("\"instruction_id_list\" and \"kwargs\" need the same number of entries, at least one");

    /// <summary>The response to each question, from rows of <c>response</c> with the question's <c>prompt</c> or <c>key</c>.</summary>
    /// <exception cref="DataException">A question has no response or two, or a row answers no question.</exception>
    public static IReadOnlyList<string> ReadResponses(string path, IReadOnlyList<Question> questions)
    {
        var (byPrompt, byKey) = (questions.ToLookup(q => q.Prompt.Trim()), questions.ToLookup(q => q.Key));
        var responses = new Dictionary<int, string>();
        _ = PreferenceFiles.ReadRows(path, row =>
        {
            var asked = TextOf(row, "prompt") is { } prompt ? byPrompt[prompt.Trim()] : KeyOf(row) is { } key ? byKey[key] : null;
            if (asked is null || TextOf(row, "response") is not { } response)
                throw new FormatException("an answer has a text \"response\", and its question's \"prompt\" or \"key\"");
            return asked.FirstOrDefault(q => responses.TryAdd(q.Key, response)) ?? throw new FormatException(asked.Any()
                ? $"question {asked.First().Key} is answered twice: keep one answer"
                : "the row answers none of the questions: name the questions that it was made for, or remove it");
        });
        var missing = questions.Select(q => q.Key).Where(key => !responses.ContainsKey(key)).ToList();
        return missing.Count == 0 ? [.. questions.Select(q => responses[q.Key])]
            : throw new DataException($"{path}: {missing.Count} of {questions.Count} questions have no answer (keys "
                + $"{string.Join(", ", missing.Take(KeysShown))}{(missing.Count > KeysShown ? ", …" : "")}): add their answers, or leave "
                + "these questions out");
    }

    private static int? KeyOf(JsonElement row) =>
        Find(row, "key", JsonValueKind.Number) is { } value && value.TryGetDouble(out var key)
            && key == (int)key ? (int)key : null; // pandas writes 1 as 1.0

    private static string? TextOf(JsonElement row, string key) => Find(row, key, JsonValueKind.String)?.GetString();

    private static JsonElement? Find(JsonElement row, string key, JsonValueKind kind) =>
        row.ValueKind == JsonValueKind.Object && row.TryGetProperty(key, out var value) && value.ValueKind == kind ? value : null;
}
