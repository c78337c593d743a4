using System.Text.Json.Serialization;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;

namespace SelfJudge.Abstractions;

/// <summary>One entry of a prompt's timeline.</summary>
/// <param name="Host">The model host that did the work; empty if none did.</param>
[GenerateSerializer, Immutable, Alias("sj.PromptSpan")]
internal sealed record PromptSpan(string What, string Host, DateTimeOffset Began, DateTimeOffset Ended)
{
    public const string Interrupted = "Interrupted";

    /// <summary>What a round of rewriting has written; null for any other entry.</summary>
    [Id(0), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public List<WrittenPassage>? Passages { get; init; }
}

/// <summary>A text for some cells of a row.</summary>
/// <param name="Remark">What speaks against it; null if it is good.</param>
[GenerateSerializer, Immutable, Alias("sj.WrittenPassage")]
internal sealed record WrittenPassage(string Cells, string Text, string? Remark)
{
    public static WrittenPassage Of(Passage passage) => new(RecordFormat.Plain(passage.Cells), passage.Text,
        passage.IsGood ? null : FaithfulnessScore.Describe(passage.Faults) ?? "unusual wording");
}
