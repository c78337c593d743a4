using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>A response that was rewarded, and where it came from: one line of <c>samples.jsonl</c>.</summary>
public sealed record SampleRow
{
    public required long RunStep { get; init; }
    public required string Stage { get; init; }
    public required int Step { get; init; }
    public required int PromptIndex { get; init; }
    public required string Prompt { get; init; }
    public required string Response { get; init; }
    public required double Reward { get; init; }
    public required ulong Seed { get; init; }
    public required long PolicyVersion { get; init; }
    public required IReadOnlyList<int> PromptIds { get; init; }
    public required IReadOnlyList<int> ResponseIds { get; init; }

    internal static SampleRow Of(long runStep, TripletBatch batch, RewardedCompletion r) =>
        new SampleRow
        {
            RunStep = runStep,
            Stage = batch.Stage,
            Step = batch.Step,
            PromptIndex = batch.PromptIndex,
            Prompt = r.Prompt,
            Response = r.Completion.Text,
            Reward = r.Reward,
            Seed = r.Completion.Seed,
            PolicyVersion = r.Completion.PolicyVersion,
            PromptIds = r.PromptIds,
            ResponseIds = r.Completion.Ids,
        };
}

/// <summary>Logs every rewarded response with its lineage. ReST learns from the samples that it gathered here.</summary>
public sealed class SampleLog : IDisposable
{
    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict) { Converters = { new FiniteNumbers() } };

    private readonly RunFolder _folder;
    private readonly StepJournal<SampleRow> _journal;

    /// <param name="isWritten">Whether rows will be written.</param>
    public SampleLog(RunFolder folder, long lastRunStep, bool isWritten) =>
        (_folder, _journal) = (folder, new StepJournal<SampleRow>(folder.Samples, Json, r => r.RunStep <= lastRunStep, isWritten));

    /// <summary>Logs rows, which are on disk when the call returns.</summary>
    public void Write(IReadOnlyList<SampleRow> rows) => _journal.Write(rows);

    /// <summary>Reads a stage's samples, ordered by step, prompt and sample.</summary>
    public IEnumerable<SampleRow> Read(string stage) =>
        JsonLines.ReadLog(_folder.Samples, line => JsonLines.Deserialize<SampleRow>(line, Json)).Where(r => r.Stage == stage);

    public void Dispose() => _journal.Dispose();
}
