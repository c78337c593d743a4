using SelfJudge.Abstractions;

namespace SelfJudge.Hosting;

internal enum JobKind { Run, Batch, Served }

/// <summary>What runs and batches have in common.</summary>
/// <param name="Activity">A run's stage, or how a batch answers.</param>
/// <param name="Done">Steps of the stage, or prompts.</param>
[GenerateSerializer, Immutable, Alias("sj.JobSummary")]
internal sealed record JobSummary(string Id, JobKind Kind, string Name, RunState State, string Activity, int Done, int Total,
    double? SecondsLeft, string? Message)
{
    public bool IsActive => State is RunState.Running or RunState.Cancelling;

    /// <summary>What it waits for, if that is no device.</summary>
    public string? Waiting => IsActive && Message?.StartsWith("waiting for ", StringComparison.Ordinal) == true ? Message : null;

    public static JobSummary Of(RunStatus run) => new(run.RunId, JobKind.Run, RunId.NameOf(run.Folder), run.State,
        run.Phase?.Name ?? run.Stage, run.Phase?.Done ?? run.Step, run.Phase?.Count ?? run.StageSteps,
        run.Phase?.SecondsLeft ?? run.SecondsLeft, run.Message);

    public static JobSummary Of(BatchStatus batch) => new(batch.Id, JobKind.Batch, batch.Name, batch.State, batch.Description, batch.Done,
        batch.Total, batch.SecondsLeft, batch.Message);

    /// <summary>The runs that the cluster knows, and its batches that are under way.</summary>
    public static async Task<JobSummary[]> List(IGrainFactory grains)
    {
        var runs = grains.GetGrain<IClusterGrain>(0).Runs();
        var batches = await grains.RunningBatches();
        return [.. (await runs).Select(Of), .. batches.Select(Of)];
    }
}
