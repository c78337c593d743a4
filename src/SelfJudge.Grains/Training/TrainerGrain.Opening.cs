using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Training;

/// <summary>
/// Opens stages one call at a time. A run that is activated on another silo may call again while its earlier call is still loading.
/// </summary>
public sealed partial class TrainerGrain
{
    private Task _opening = Task.CompletedTask;

    public Task<StageOpening> OpenStage(StageAssignment assignment)
    {
        var opening = OpenAfter(_opening, assignment);
        _opening = opening;
        return opening;
    }

    private async Task<StageOpening> OpenAfter(Task earlier, StageAssignment assignment)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await LeaveStage();
        state.State.Epoch++;
        await writer.Write(state, GrainContext);
        var warnings = new List<string>();
        var stage = await StageTraining.Open(Run, assignment.Run, assignment.Stage, host, chats, catalog, state.State.Epoch, warnings.Add);
        try
        {
            _at = _at.Open(stage.Epoch);
        }
        catch
        {
            await stage.DisposeAsync();
            throw;
        }
        _open = (stage, new TripletInbox(assignment.Stage, stage.Epoch, stage.Progress.Step));
        foreach (var warning in warnings)
            LogWarning(Run, warning);
        var opening = new StageOpening
        {
            Host = new StageHost(host.Name, stage.Policy, stage.InitialModel, stage.Feedback.Model),
            StepsDone = stage.Progress.Step,
            Steps = stage.Steps,
            PolicyVersion = stage.PolicyVersion,
            Triplets = stage.Progress.Triplets,
            Warnings = warnings,
            Seconds = stage.Progress.Seconds,
            Feedback = stage.Feedback.Kind,
            Epoch = stage.Epoch,
        };
        // Files that came from elsewhere may have a higher epoch than this cluster. The next epoch must exceed it even if they are deleted.
        if (opening.Epoch > state.State.Epoch + 1)
        {
            state.State.Epoch = opening.Epoch - 1;
            await writer.Write(state, GrainContext);
        }
        return opening;
    }
}
