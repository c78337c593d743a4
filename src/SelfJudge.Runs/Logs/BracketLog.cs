using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>A sample's text, with the seed and policy version that reproduce it.</summary>
public sealed record ShownSample(string Text, ulong Seed, long PolicyVersion);

/// <summary>A prompt with all its samples and their bracket: one line of <c>brackets.jsonl</c>.</summary>
/// <param name="Bracket">Null where the method plays none.</param>
public sealed record BracketRow(long RunStep, string Stage, int Step, int PromptIndex, IReadOnlyList<TurnColumns> Prompt,
    IReadOnlyList<ShownSample> Samples, Bracket? Bracket)
{
    /// <summary>What the judge held against a sample or against one with the same text; null if nothing.</summary>
    internal string? RemarkOn(int sample) => (
        from match in Bracket?.Matches.Concat(Bracket.Further) ?? []
        from judgment in match.Verdict.Judgments
        from side in new[] { (match.First, judgment.RemarkFirst), (match.Second, judgment.RemarkSecond) }
        where Samples[side.Item1].Text == Samples[sample].Text
        select side.Item2).FirstOrDefault();

    internal static BracketRow Of(long runStep, string stage, int step, int index, IEnumerable<Turn> prompt, ShownPrompt shown) =>
        new(runStep, stage, step, index, TurnColumns.Of(prompt),
            [.. shown.Completions.Select(c => new ShownSample(c.Text, c.Seed, c.PolicyVersion))], shown.Bracket);
}

/// <summary>About a hundred prompts of each stage that samples, spread over its steps. So few cost a run next to nothing.</summary>
internal sealed class BracketLog(RunFolder folder, long lastRunStep, bool isWritten) : IDisposable
{
    private const int StepsOfStage = 25, PromptsOfStep = 4;

    private readonly StepJournal<BracketRow> _journal = new(folder.Brackets, Json, r => r.RunStep <= lastRunStep, isWritten);

    /// <summary>How a row is written.</summary>
    public static JsonSerializerOptions Json { get; } = new(JsonLines.Json) { IgnoreReadOnlyProperties = true };

    /// <summary>How many prompts of a step are kept.</summary>
    public static int PromptsOf(StageRecipe stage, int step) =>
        step == 1 || step % (1 + (stage.Spec.SamplingSteps(stage) - 1) / StepsOfStage) == 0 ? PromptsOfStep : 0;

    /// <summary>In the order of training; none for a run that has no such file.</summary>
    /// <exception cref="InvalidDataException">A line is damaged; the message names file and line.</exception>
    public static IEnumerable<BracketRow> Read(RunFolder folder) =>
        JsonLines.ReadLog(folder.Brackets, line => JsonLines.Deserialize<BracketRow>(line, Json) is var row && IsWhole(row) ? row
            : throw new JsonException("its bracket does not fit its prompt and samples"));

    /// <summary>Logs rows, which are on disk when the call returns.</summary>
    public void Write(IReadOnlyList<BracketRow> rows) => _journal.Write(rows);

    public void Dispose() => _journal.Dispose();

    private static bool IsWhole(BracketRow row) => row.Prompt.Count > 0 && (row.Bracket is not { } bracket
        || bracket.Seeding.Order().SequenceEqual(Enumerable.Range(0, row.Samples.Count)) && bracket.Matches
            .SelectMany(m => new[] { m.First, m.Second, m.Winner }).Concat(bracket.Standing).All(bracket.Seeding.Contains));
}
