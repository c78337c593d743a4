using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Files;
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

/// <summary>
/// Logs every rewarded response with its lineage. ReST learns from the samples that it gathered here. A resumed run drops the rows after
/// its checkpoint.
/// </summary>
public sealed class SampleLog : IDisposable
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new FiniteNumbers() }
    };

    private readonly RunFolder _folder;
    private readonly StreamWriter? _writer;

    /// <param name="isWritten">Whether rows will be written. If so, the file is opened now, so that a trainer that later loses the run
    /// writes into a file that its successor has already replaced.</param>
    public SampleLog(RunFolder folder, long lastRunStep, bool isWritten)
    {
        _folder = folder;
        if (isWritten || File.Exists(folder.Samples))
            AtomicFolder.WriteFile(folder.Samples,
                string.Concat(ReadAll().Where(r => r.RunStep <= lastRunStep).Select(r => JsonSerializer.Serialize(r, Json) + "\n")));
        if (isWritten)
            _writer = new StreamWriter(folder.Samples, append: true);
    }

    /// <summary>Logs rows, which are on disk when the call returns.</summary>
    public void Write(IReadOnlyList<SampleRow> rows)
    {
        if (rows.Count == 0)
            return;
        foreach (var row in rows)
            _writer!.WriteLine(JsonSerializer.Serialize(row, Json));
        _writer!.Flush();
        ((FileStream)_writer.BaseStream).Flush(flushToDisk: true);
    }

    /// <summary>What a stage has gathered, in the order of its steps, prompts and samples.</summary>
    public IEnumerable<SampleRow> Read(string stage) => ReadAll().Where(r => r.Stage == stage);

    public void Dispose() => _writer?.Dispose();

    // A crash may have cut the last line short. That step was then not finished.
    private IEnumerable<SampleRow> ReadAll() => JsonLines.ReadLog(_folder.Samples, line => JsonLines.Deserialize<SampleRow>(line, Json));
}
