using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Answering.Answers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Evaluation.Comparisons;

/// <summary>Two answers to one prompt and what the judge said: a line of the output file, keys in snake_case.</summary>
internal sealed record ComparedPrompt
{
    public required int Index { get; init; }

    /// <summary>The same in every line of a file: both sides, judge, sampling and seed by their hash.</summary>
    public required string Job { get; init; }
    public required IReadOnlyList<PromptTurn> Prompt { get; init; }
    public required string AnswerA { get; init; }
    public required string AnswerB { get; init; }

    /// <summary>The answer's length; null where a file of answers does not say it.</summary>
    public required int? TokensA { get; init; }
    public required int? TokensB { get; init; }

    /// <summary>a, b or tie; null where the judge gave no verdict.</summary>
    public required string? Winner { get; init; }
    public required double? ScoreA { get; init; }
    public required double? ScoreB { get; init; }

    /// <summary>Whether either order alone gives the same verdict; null where the judge was not asked or knows no order.</summary>
    public required bool? OrdersAgree { get; init; }

    /// <summary>Per template; "forward" shows answer A first, "swapped" answer B.</summary>
    public required IReadOnlyList<TemplateJudgment> Judgments { get; init; }

    /// <summary>What a chat model answered where it named neither.</summary>
    public required IReadOnlyList<string> Unreadable { get; init; }

    /// <summary>What graders gave two identical answers, which have no judgments.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? GradeOfBoth { get; init; }

    /// <summary>How every line begins.</summary>
    public const string Beginning = "{\"index\":";

    public static ComparedPrompt Of(int index, string job, IReadOnlyList<Turn> prompt, GivenAnswer a, GivenAnswer b, PairJudgment judgment)
    {
        var verdict = judgment.Verdict;
        return new ComparedPrompt
        {
            Index = index,
            Job = job,
            Prompt = PromptTurn.Of(prompt),
            AnswerA = a.Answer,
            AnswerB = b.Answer,
            TokensA = a.Tokens,
            TokensB = b.Tokens,
            Winner = verdict?.Winner switch { 1 => "a", 2 => "b", 0 => "tie", _ => null },
            ScoreA = verdict?.ScoreFirst,
            ScoreB = verdict?.ScoreSecond,
            OrdersAgree = verdict is { Judgments.Count: > 0 } ? verdict.OrdersAgree : null,
            Judgments = verdict?.Judgments ?? [],
            Unreadable = judgment.Unreadable,
        };
    }

    [JsonIgnore]
    public PairJudgment Judgment => new(
        Winner is null ? null
        : Judgments.Count > 0 ? Verdict.Of(Judgments) with { Winner = WinnerNumber }
        : new Verdict(WinnerNumber, Winner == "a" ? 1 : 0, Winner == "b" ? 1 : 0, ScoreA ?? 0, ScoreB ?? 0, []), Unreadable);

    private int WinnerNumber => Winner switch { "a" => 1, "b" => 2, _ => 0 };

    public string ToJson() => JsonSerializer.Serialize(this, PromptResult.Json);

    /// <exception cref="JsonException">The line is not of a comparison.</exception>
    public static ComparedPrompt FromJson(string line) =>
        JsonSerializer.Deserialize<ComparedPrompt>(line, PromptResult.Json) ?? throw new JsonException("the line is empty");
}

/// <summary>What a comparison came to: the last line of the output file, under the key "summary".</summary>
/// <param name="InconsistentPairs">What pairs count as on which the judge's two orders disagree.</param>
internal sealed record ComparisonResult(AnswerStyle A, AnswerStyle B, string Judge, IReadOnlyList<string> JudgeTemplates, string? Note,
    InconsistentPairs InconsistentPairs, ComparisonSummary Result)
{
    /// <summary>The graders' mean scores of both sides; null with another judge.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScoreGain? Scores { get; init; }

    /// <summary>How its line begins.</summary>
    public const string Beginning = "{\"summary\":";

    public string ToJson() => JsonSerializer.Serialize(new { summary = this }, PromptResult.Json);

    public static ComparisonResult Of(string a, string b, string judge, IReadOnlyList<string> templates, string? note,
        InconsistentPairs inconsistent, IReadOnlyList<ComparedPrompt> lines) => new(
        AnswerStyle.Of(a, [.. lines.Select(l => ThoughtMarks.SplitAny(l.AnswerA).Answer)], [.. lines.Select(l => l.TokensA)]),
            AnswerStyle.Of(b, [.. lines.Select(l => ThoughtMarks.SplitAny(l.AnswerB).Answer)], [.. lines.Select(l => l.TokensB)]),
        judge, templates, note, inconsistent, ComparisonSummary.Of([.. lines.Select(l => l.Judgment)],
            lines.Count(l => l.AnswerA == l.AnswerB && l.Winner is not null)));
}
