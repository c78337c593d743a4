using System.Text.Json.Serialization;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>A prompt with a person's answer.</summary>
/// <param name="Place">Its file and row.</param>
/// <param name="Row">That row's cells, as graders get them.</param>
internal sealed record TaskExample(IReadOnlyList<Turn> Prompt, string Answer, string Place, string? Row,
    bool IsHeldOut = false)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Authorship Author { get; init; }

    /// <summary>Other answers that its input has had. They may still stand in a sheet that is sent again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Replaces { get; init; }

    /// <summary>The hash of the text that its reviewer saw; null if that says nothing about its age.</summary>
    [JsonIgnore]
    public string? Seen { get; init; }

    [JsonIgnore]
    public string Key => ExampleData.KeyOf(Prompt);

    public static TaskExample Of(PromptRow row) =>
        new(row.Prompt, row.Given!, row.Place, row.Prompt[^1].Row) { Author = row.Author };

    public Description ToDescription() => new(Prompt[^1].Content, Answer);

    public IReadOnlyList<Turn> WithRow() => [.. Prompt.SkipLast(1), Prompt[^1] with { Row = Row }];
}
