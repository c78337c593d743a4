using SelfJudge.Abstractions;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>The logs of an open stage. Metrics are written with each step. Triplets, samples and brackets wait for a checkpoint.</summary>
/// <param name="runStep">The last step of the run that is kept. Later rows are dropped.</param>
internal sealed class StageJournal(StageContext context, long runStep) : IAsyncDisposable
{
    private readonly MetricsLog _metrics = new(context.Folder, context.Stage.Name, runStep);
    private readonly TripletLog _triplets = new(context.Folder, runStep);
    private readonly SampleLog _samples = new(context.Folder, runStep, context.Stage.Spec.LeavesRewards);
    private readonly BracketLog _brackets = new(context.Folder, runStep, context.Stage.Spec.IsRollout);
    private readonly StepJournal<TournamentRow> _tournaments =
        TournamentLog.Open(context.Folder, runStep, context.Stage.Spec.IsRollout);
    private Unwritten _unwritten = new([], [], [], []);

    /// <summary>The steps that earlier executions logged.</summary>
    public IReadOnlyList<MetricsRow> Earlier => _metrics.Earlier;

    /// <summary>All rewarded samples of the stage. No write may be under way.</summary>
    public IEnumerable<SampleRow> Rewarded => _samples.Read(context.Stage.Name).Concat(_unwritten.Samples);

    /// <param name="trained">The step's batches with only the triplets that were learned.</param>
    public void Add(MetricsRow row, IReadOnlyList<TripletBatch> trained, IReadOnlyList<TripletBatch> sampled,
        DateTimeOffset updateBegan)
    {
        _metrics.Write(row);
        _unwritten.Triplets.AddRange(trained.SelectMany(b => TripletRow.Of(row.RunStep, b, PromptOf(b))));
        _unwritten.Samples.AddRange(sampled.SelectMany(b => b.Rewarded.Select(r => SampleRow.Of(row.RunStep, b, r))));
        _unwritten.Brackets.AddRange(sampled.Where(b => b.Shown is not null && b.PromptIndex < BracketLog.PromptsOf(context.Stage, b.Step))
            .Select(b => BracketRow.Of(row.RunStep, b.Stage, b.Step, b.PromptIndex, PromptOf(b), b.Shown!)));
        var now = context.Host.Time.GetUtcNow();
        var update = new PromptSpan($"Trainer's step {row.StageStep}", context.Host.Name, updateBegan, now);
        _unwritten.Tournaments.AddRange(sampled.Zip(trained).Where(both => both.First.Shown is not null)
            .Select(both => TournamentRow.Of(row, PromptOf(both.First), both.First, both.Second, update)));
    }

    /// <summary>Writes the waiting rows in the background, and then the checkpoint. So the logs are never behind a checkpoint.</summary>
    public Task WriteBefore(Action checkpoint)
    {
        var rows = _unwritten;
        _unwritten = new([], [], [], []);
        return Task.Run(() =>
        {
            _samples.Write(rows.Samples);
            _brackets.Write(rows.Brackets);
            _tournaments.Write(rows.Tournaments);
            _triplets.Write(rows.Triplets);
            checkpoint();
        });
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await _metrics.DisposeAsync();
        }
        finally
        {
            _triplets.Dispose();
            _samples.Dispose();
            _brackets.Dispose();
            _tournaments.Dispose();
        }
    }

    private IReadOnlyList<Turn> PromptOf(TripletBatch batch) => context.Data.PromptOf(context.Stage, batch.Step, batch.PromptIndex);

    private sealed record Unwritten(List<TripletRow> Triplets, List<SampleRow> Samples, List<BracketRow> Brackets,
        List<TournamentRow> Tournaments);
}
