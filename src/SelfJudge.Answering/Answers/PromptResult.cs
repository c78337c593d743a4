using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Answering.Answers;

/// <summary>What became of one submitted prompt: a line of the output file, keys in snake_case.</summary>
/// <param name="Index">The prompt's place in the input, from 0.</param>
/// <param name="Job">The same in every line of a file: model, templates, sampling and seed by their hash.</param>
/// <param name="Answer">The text of the completion that won.</param>
/// <param name="Winner">Its index among the completions.</param>
/// <param name="Seeding">The completions in their order of entry.</param>
internal sealed record PromptResult(int Index, string Job, IReadOnlyList<PromptTurn> Prompt, string Answer, int Winner,
    IReadOnlyList<CompletionResult> Completions, IReadOnlyList<int> Seeding, IReadOnlyList<MatchResult> Matches)
{
    /// <summary>How every line begins.</summary>
    public const string Beginning = "{\"index\":";

    /// <summary>How results are written and read.</summary>
    public static readonly JsonSerializerOptions Json = new(JsonStyle.Strict)
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new SnakeCaseEnums() },
    };

    /// <summary>The same for a file that holds one object.</summary>
    public static readonly JsonSerializerOptions IndentedJson = new(Json) { WriteIndented = true };

    /// <summary>The prompt's own id, as its row has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? Id { get; init; }

    /// <summary>The winner's thoughts, without their marks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Thoughts => Completions.ElementAtOrDefault(Winner)?.Thoughts;

    /// <summary>What the winner says after them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Response => Completions.ElementAtOrDefault(Winner)?.Response;

    /// <summary>Whether the prompt was too long, so that the model did not see its beginning.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PromptCut { get; init; }

    /// <summary>In a learning batch, how many of its updates the policy had when it wrote the answer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? PolicyVersion { get; init; }

    /// <summary>In a learning batch, the trainer's step that got the prompt's triplets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Step { get; init; }

    /// <summary>Why the prompt has no answer. It then has no completions, and its winner is -1.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Error { get; init; }

    /// <summary>This and the next two are set for a model that has learned a task; see <see cref="Review"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Doubt { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Check { get; init; }

    [JsonPropertyName(ResultColumns.Hash), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hash { get; init; }

    /// <summary>Whether a person has written or confirmed the answer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ByPerson { get; init; }

    public static PromptResult Unanswered(string job, int index, BatchPrompt prompt)
    {
        var text = prompt.Given ?? "";
        PromptResult own = new(index, job, prompt.Turns, text, -1, [], [], []) { Id = prompt.Id, Error = prompt.Error };
        var author = prompt.Origin == CellOrigin.Corrected ? AnswerHash.OfCorrection : AnswerHash.OfPerson;
        return prompt.Origin switch
        {
            CellOrigin.Input => own,
            CellOrigin.Unknown => own with { Doubt = 100, Check = "an earlier answer, which nobody has checked" },
            _ => own with
            {
                ByPerson = true,
                Check = Corrections.ByPerson,
                Hash = AnswerHash.Of(prompt.Turns[^1].Content, text, author),
            },
        };
    }

    public static PromptResult Of(string job, BatchPrompt prompt, PromptOutcome outcome) =>
        Of(job, prompt.ToTurns(), outcome) with { Id = prompt.Id, PromptCut = prompt.IsCut };

    public static PromptResult Of(string job, IReadOnlyList<Turn> prompt, PromptOutcome outcome) => new(
        outcome.Index, job, PromptTurn.Of(prompt), outcome.Champion.Text, outcome.Bracket.Champion,
        [.. outcome.Completions.Select((completion, i) => CompletionResult.Of(completion) with { Score = outcome.Scores?[i] })],
        outcome.Bracket.Seeding, [.. outcome.Bracket.Matches.Select(MatchResult.Of)]);

    /// <summary>The result with its review, if its model has a task.</summary>
    public PromptResult Reviewed(TaskCard? card)
    {
        if (card is null || Completions.ElementAtOrDefault(Winner) is null)
            return this;
        var answer = ToAnswer();
        var review = Review.Of(card, answer);
        return this with
        {
            Doubt = review.Doubt,
            Check = review.Check,
            Hash = AnswerHash.Of(answer.Input, answer.Text)
        };
    }

    /// <summary>Its winner. It must have one.</summary>
    public TaskAnswer ToAnswer()
    {
        var (_, _, finish, tokens, logProb) = Completions[Winner];
        return new(Prompt[^1].Content, Response ?? Answer, logProb, tokens, finish == FinishReason.Length)
        {
            IsInputCut = PromptCut,
        };
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <exception cref="JsonException">The line is not a result.</exception>
    public static PromptResult FromJson(string line) =>
        JsonSerializer.Deserialize<PromptResult>(line, Json) ?? throw new JsonException("the line is empty");
}

internal sealed record PromptTurn(Role Role, string Content)
{
    public static IReadOnlyList<PromptTurn> Of(IReadOnlyList<Turn> turns) => [.. turns.Select(t => new PromptTurn(t.Role, t.Content))];
}

/// <summary>One sampled response.</summary>
/// <param name="LogProb">Of its tokens together under the model, in nats.</param>
internal sealed record CompletionResult(string Text, ulong Seed, FinishReason Finish, int Tokens, double LogProb)
{
    /// <summary>What graders gave it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Score { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Thoughts { get; init; }

    /// <summary>What follows its thoughts; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Response { get; init; }

    public static CompletionResult Of(PlayedSample s) => new(s.Text, s.Seed, s.Finish, s.Tokens, s.LogProb)
    {
        Score = s.Score,
        Thoughts = s.Thoughts,
        Response = s.Response,
    };

    public static CompletionResult Of(Completion c) => Of(PlayedSample.Of(c, null));
}

/// <summary>A match between two completions, by index.</summary>
internal sealed record MatchResult
{
    public required int Round { get; init; }
    public required int First { get; init; }
    public required int Second { get; init; }
    public required int Winner { get; init; }
    public required double ScoreFirst { get; init; }
    public required double ScoreSecond { get; init; }

    /// <summary>Whether either order alone gives the same winner; null where the two were identical and nobody was asked.</summary>
    public required bool? OrdersAgree { get; init; }
    public required IReadOnlyList<TemplateJudgment> Judgments { get; init; }

    /// <summary>What likelihood added to the judge's log-odds of the first, in nats; 0 where the judge decided alone.</summary>
    public double Prior { get; init; }

    public static MatchResult Of(Match m) => new()
    {
        Round = m.Round,
        First = m.First,
        Second = m.Second,
        Winner = m.Winner,
        ScoreFirst = m.Verdict.ScoreFirst,
        ScoreSecond = m.Verdict.ScoreSecond,
        OrdersAgree = m.Verdict.Judgments.Count == 0 ? null : m.Verdict.OrdersAgree,
        Judgments = m.Verdict.Judgments,
        Prior = m.Verdict.Prior,
    };

    [JsonIgnore]
    public Verdict Verdict => Judgments.Count == 0 ? Verdict.Identical : Verdict.Of(Judgments, Prior);
}
