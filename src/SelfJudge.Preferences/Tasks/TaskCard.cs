using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Preferences.Tasks;

/// <summary>All that a model needs beside its weights to do the job that it was taught.</summary>
/// <param name="Labels">The only answers that it may give; null if there are others.</param>
/// <param name="Schema">The JSON schema that its answers are held to; null if they are no JSON.</param>
internal sealed record TaskCard(TaskRecipe Task, SamplingOptions Sampling, FaithfulnessScore Judge, string[]? Labels,
    string? Schema, FamiliarInputs? Familiar = null)
{
    private const int UsualSamples = 5;

    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    /// <summary>The size of a batch's tournaments. Where words cannot be checked, the greedy answer stands.</summary>
    [JsonIgnore]
    public int Samples => Judge.ChecksFacts ? UsualSamples : 1;

    /// <summary>By default, a batch plays a tournament only if the first answer has at least this doubt.</summary>
    public int TournamentDoubt { get; init; } = Review.WorthChecking;

    /// <summary>Self-play has shown that whole texts fail for rows with more cells.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MostCellsOfWhole { get; init; }

    /// <summary>Some of the examples, from which a host drafts answers. They change only its speed.</summary>
    public IReadOnlyList<DraftExample> Examples { get; init; } = [];

    /// <summary>Finds what an answer adds to its row; null unless the examples add much to theirs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Grounding? Grounding { get; init; }

    /// <summary>Whether <see cref="SharedCard"/> has made it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsShared { get; init; }

    /// <exception cref="JsonException">The text is no card.</exception>
    public static TaskCard FromJson(string json) =>
        JsonSerializer.Deserialize<TaskCard>(json, Json) ?? throw new JsonException("it is empty");

    /// <summary>A rewritten text may be longer than any sample, unless a user has asked for another limit.</summary>
    public int RewriteWithin(SamplingOptions asked) =>
        asked.MaxNewTokens == Sampling.MaxNewTokens ? int.MaxValue : asked.MaxNewTokens;

    /// <summary>Whether it writes texts whose facts no judge compares with their rows.</summary>
    public bool LeavesFactsUnchecked()
    {
        if (Judge.Habits is null || Examples.Count == 0)
            return Task.Answers == AnswerKind.Text && !Judge.ChecksFacts;
        // Revision 6 also gave its judge to examples that say far more than their rows.
        var texts = Examples.Select(example => new RowText(Task.Format.Read(example.Input), example.Answer)).ToList();
        return Grounding.Fit(texts).ShareOutside(texts) >= Grounding.MuchOutside;
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);
}

internal sealed record DraftExample(string Input, string Answer);
