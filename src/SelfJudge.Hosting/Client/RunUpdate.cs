using SelfJudge.Abstractions;

namespace SelfJudge.Hosting;

/// <summary>A note or a warning as the console would print it, or a run's new status.</summary>
/// <param name="Status">Null for a note.</param>
public sealed record RunUpdate(string Message, RunStatus? Status = null)
{
    public override string ToString() => Message;

    internal static RunUpdate Of(RunStatus status) => new(status switch
    {
        { Waiting: { } waiting } => waiting,
        { Phase: { } phase } => $"{phase.Name}: {phase.Done} of {phase.Count}",
        { State: RunState.Running, StageSteps: > 0 } => $"{status.Stage}: step {status.Step} of {status.StageSteps}",
        _ => $"run {RunId.NameOf(status.Folder)}: {$"{status.State}".ToLowerInvariant()}",
    }, status);
}
