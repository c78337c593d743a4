using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>Every layout that is known. A new one is a new entry: its columns, its rule in words, and what of a row is what.</summary>
internal static class KnownLayouts
{
    /// <summary>The columns that pairs are written in, here and in TRL.</summary>
    public static RowLayout Trl { get; } = new("TRL", ["prompt", "chosen", "rejected"],
        "`chosen` against `rejected`; each column is a text, or a list of turns", row => Pair(row, Prompt(row)));

    /// <summary>Layouts of pairs.</summary>
    public static IReadOnlyList<RowLayout> Pairs { get; } =
    [
        Trl,
        HhDialogue.Layout,
        UltraFeedback.Layout,
        new("PKU-SafeRLHF", ["prompt", "response_0", "response_1", "better_response_id"],
            "the more helpful response, named by `better_response_id`, against the other",
            row => RowComparison.Of(User(row, "prompt"), row.Text("response_0"), row.Text("response_1"),
                Choice(row, "better_response_id"))),
        new("SHP", ["history", "human_ref_A", "human_ref_B", "labels"],
            "A against B if `labels` is 1, otherwise B against A",
            row => RowComparison.Of(User(row, "history"), row.Text("human_ref_B"), row.Text("human_ref_A"), Choice(row, "labels"))),
        new("Nectar", ["prompt", "answers"],
            "the best `rank` against a random lower one",
            row => RowComparison.OfBest(HhDialogue.Prompt(row.Text("prompt")) ?? User(row, "prompt"),
                row.Items("answers").Select(a => (a.Text("answer"), -a.Number("rank"))))) { Keys = ["answer", "rank"] },
        new("Orca DPO", ["question", "chosen", "rejected"],
            "`chosen` against `rejected`, with an optional `system` message",
            row => RowComparison.Of(RowTurns.Behind(row.TextOrNone("system"), User(row, "question")), row.Text("chosen"),
                row.Text("rejected"))) { Keys = ["system"] },
        new("Distilabel Orca", ["input", "generations", "chosen", "rejected"],
            "`chosen` against `rejected`, with an optional `system` message",
            row => RowComparison.Of(RowTurns.Behind(row.TextOrNone("system"), User(row, "input")), row.Text("chosen"),
                row.Text("rejected"))) { Keys = ["system"] },
        new("HelpSteer2 preferences", ["prompt", "response_1", "response_2", "preference_strength"],
            "a positive `preference_strength` prefers the second response, a negative one the first",
            row => RowComparison.Of(HelpSteer(row), row.Text("response_2"), row.Text("response_1"), row.Number("preference_strength"))),
        new("HelpSteer2 ratings", ["prompt", "response", "helpfulness"],
            "the highest `helpfulness` among a prompt's rows against a random lower one",
            rows => [RowComparison.OfBest(HelpSteer(rows[0]), rows.Select(r => (r.Text("response"), r.Number("helpfulness"))))])
            { Together = "prompt" },
        DialoguePairs.HelpSteer3,
        DialoguePairs.Axolotl,
        new("Stack Exchange paired", ["question", "response_j", "response_k"],
            "`response_j` against `response_k`",
            row => RowComparison.Of(User(row, "question"), row.Text("response_j"), row.Text("response_k"))),
        ArenaRows.Votes,
        ArenaRows.Conversations,
        new("Summarize from feedback", ["info", "summaries", "choice"],
            "the summary that `choice` names against the other; the prompt is the post with its title and subreddit, or the article, and "
            + "`TL;DR:`",
            row => row.Items("summaries").Select(s => s.Text("text")).ToList() is [var first, var second]
                ? RowComparison.Of([new Turn(Role.User, Post(row.Value("info")!.Value))], first, second, Choice(row, "choice"))
                : throw new KeyNotFoundException("\"summaries\" must have two entries"))
            { Keys = ["subreddit", "title", "post", "article"] },
        new("WebGPT comparisons", ["question", "answer_0", "answer_1", "score_0", "score_1"],
            "the higher score against the lower",
            row => RowComparison.Of([new Turn(Role.User, row.Value("question") is { ValueKind: JsonValueKind.Object } question
                ? question.Text("full_text") : row.Text("question"))], row.Text("answer_0"), row.Text("answer_1"),
                row.Number("score_0") - row.Number("score_1"))) { Keys = ["full_text"] },
        TournamentRows.Layout,
        LabelExports.LabelStudio,
        LabelExports.Argilla,
        MessageTrees.Trees,
        MessageTrees.Messages,
        new("KTO", ["prompt", "completion", "label"],
            "a completion labelled true against a random one of the same prompt labelled false",
            rows => KtoRows(rows)) { Together = "prompt" },
        new("LLaMA-Factory, Alpaca", ["instruction", "chosen", "rejected"],
            "`chosen` against `rejected`; an optional `input` follows `instruction`",
            row => RowComparison.Of(Alpaca(row), row.Text("chosen"), row.Text("rejected"))) { Keys = ["input", "system", "history"] },
        new("LLaMA-Factory, ShareGPT", ["conversations", "chosen", "rejected"],
            "`chosen` against `rejected`; the prompt is the `conversations`",
            row =>
            {
                var turns = RowTurns.Prompt(row.Value("conversations")!.Value, "conversations");
                return Pair(row, RowTurns.Behind(row.TextOrNone("system"), turns));
            }) { Keys = ["system"] },
        new("OpenAI preferences", ["input", "preferred_output", "non_preferred_output"],
            "`preferred_output` against `non_preferred_output`; the prompt is the `messages` of `input`",
            row =>
            {
                var messages = row.Value("input")!.Value.Value("messages")
                    ?? throw new KeyNotFoundException("\"input\" has no \"messages\"");
                return Pair(row, RowTurns.Prompt(messages, "messages"), "preferred_output", "non_preferred_output");
            }) { Keys = ["messages"] },
        new("Triplets with capitalized columns", ["Prompt", "Chosen", "Rejected"],
            "`Chosen` against `Rejected`; the prompt has only its last turn",
            row => RowComparison.Of(User(row, "Prompt"), row.Text("Chosen"), row.Text("Rejected"))),
    ];

    /// <summary>Layouts of answers that are compared with none: the policy learns them, and no judge does.</summary>
    public static IReadOnlyList<RowLayout> Answers { get; } =
    [
        new("Alpaca", ["instruction", "output"],
            "`output` answers `instruction` and an optional `input`; a list of two outputs is a pair, the better one first",
            row => row.Value("output") is { ValueKind: JsonValueKind.Array } both
                ? both.EnumerateArray().Select(o => o.ToString()).ToList() is [var better, var worse]
                    ? RowComparison.Of(Alpaca(row), better, worse) : throw new KeyNotFoundException("\"output\" must be a text or a list "
                        + "of two texts")
                : RowComparison.OfAnswer(Alpaca(row), row.Text("output"))) { Keys = ["input", "system", "history"] },
        new("ShareGPT", ["conversations"], "the last turn answers those before it", row => Dialogue(row, "conversations"))
            { Keys = ["system"] },
        new("OpenAI messages", ["messages"], "the last turn answers those before it", row => Dialogue(row, "messages")),
        new("TRL, prompt and completion", ["prompt", "completion"], "`completion` answers `prompt`", row =>
        {
            var prompt = RowTurns.Prompt(row.Value("prompt")!.Value, "prompt");
            return RowComparison.Of(prompt, RowTurns.AnswerTurn(row.Value("completion"), "completion", prompt), null);
        }),
    ];

    /// <summary>Prompts alone, to be answered.</summary>
    public static RowLayout Prompts { get; } =
        new("prompts", ["prompt"], "no pair", row => RowComparison.None(Prompt(row), "no responses to compare"));

    /// <summary>The prompt of a row that has no pair.</summary>
    public static IReadOnlyList<Turn> Prompt(JsonElement row)
    {
        if (row.Value("prompt") is { } prompt)
            return RowTurns.Prompt(prompt, "prompt");
        if (OpenDialogue(row) is { } key)
            return RowTurns.Prompt(row.Value(key)!.Value, key);
        if (row.Has("prompt") && row.Value("instruction") is null)
            throw row.NoText("prompt");
        return row.Has("instruction") ? User(row, "instruction")
            : throw new KeyNotFoundException($"the row has no \"prompt\"; {row.Describe()}"
                + (row.ValueKind == JsonValueKind.Object ? "; --columns prompt=NAME takes another column"
                    : "; write rows as {\"prompt\": \"…\"}"));
    }

    /// <summary>The column of a dialogue that ends with the user's turn; null if the row has none.</summary>
    public static string? OpenDialogue(JsonElement row) => Array.Find(["messages", "conversations"], key =>
        row.Value(key) is { ValueKind: JsonValueKind.Array } turns && turns.EnumerateArray().LastOrDefault() is var last
            && $"{last.Value("role") ?? last.Value("from")}".ToLowerInvariant() is "user" or "human");

    private static RowComparison Pair(JsonElement row, IReadOnlyList<Turn> prompt, string chosen = "chosen",
        string rejected = "rejected") =>
        RowComparison.Of(prompt, RowTurns.AnswerTurn(row.Value(chosen), chosen, prompt),
            RowTurns.AnswerTurn(row.Value(rejected), rejected, prompt));

    private static IReadOnlyList<Turn> User(JsonElement row, string key) => [new Turn(Role.User, row.Text(key))];

    // 0 is the first response, 1 the second.
    private static double Choice(JsonElement row, string key) => row.Number(key) switch
    {
        0 => 1,
        1 => -1,
        var other => throw new KeyNotFoundException($"\"{key}\" is {other}, and neither 0 nor 1"),
    };

    private static IEnumerable<RowComparison> KtoRows(IReadOnlyList<JsonElement> rows)
    {
        var prompt = RowTurns.Prompt(rows[0].Value("prompt")!.Value, "prompt");
        return [RowComparison.OfBest(prompt,
            rows.Select(r => (RowTurns.Answer(r.Value("completion"), "completion", prompt), r.Number("label"))))];
    }

    // Several turns are one text, in which marks that no tokenizer has any more stand between them.
    private static IReadOnlyList<Turn> HelpSteer(JsonElement row) =>
        [.. row.Text("prompt").Split("<extra_id_1>").Select((text, i) =>
            i == 0 ? new Turn(Role.User, text.Trim())
            : text.StartsWith("Assistant\n", StringComparison.Ordinal) ? new Turn(Role.Assistant, text["Assistant\n".Length..].Trim())
            : text.StartsWith("User\n", StringComparison.Ordinal) ? new Turn(Role.User, text["User\n".Length..].Trim())
            : throw new KeyNotFoundException("\"prompt\" has a turn that is neither of User nor of Assistant"))];

    // As the paper's own models were asked (Stiennon et al. 2020).
    private static string Post(JsonElement info) =>
        info.Value("article") is null
            ? $"SUBREDDIT: r/{info.Text("subreddit")}\n\nTITLE: {info.TextOrNone("title")}\n\nPOST: {info.Text("post")}\n\nTL;DR:"
            : $"Article:\n\n{info.Text("article")}\n\nTL;DR:";

    public static IReadOnlyList<Turn> Alpaca(JsonElement row)
    {
        var input = row.TextOrNone("input");
        var asked = row.Text("instruction") + (input.Length == 0 ? "" : "\n" + input);
        var earlier = row.Value("history") is null ? [] : row.Items("history").SelectMany(round =>
            round.EnumerateArray().Select(t => t.ToString()).ToList() is [var question, var answer]
                ? new[] { new Turn(Role.User, question), new Turn(Role.Assistant, answer) }
                : throw new KeyNotFoundException("\"history\" has a round that is not a question and its answer"));
        return RowTurns.Behind(row.TextOrNone("system"), [.. earlier, new Turn(Role.User, asked)]);
    }

    private static RowComparison Dialogue(JsonElement row, string key) =>
        RowTurns.Dialogue(row.Value(key)!.Value, key) is var turns && turns is not [.., { Role: Role.Assistant }]
            ? throw new KeyNotFoundException($"\"{key}\" does not end with an answer of the assistant")
        : turns.FindLastIndex(t => t is { Role: Role.Assistant, IsLearned: true }) is >= 0 and var last
            ? RowComparison.Of(RowTurns.Behind(row.TextOrNone("system"), turns[..last]), turns[last], null)
        : RowComparison.None(turns[..^1], "every answer has the weight 0");
}
