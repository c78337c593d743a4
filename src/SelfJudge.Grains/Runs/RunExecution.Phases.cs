using SelfJudge.Abstractions;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

internal sealed partial class RunExecution
{
    private static readonly TimeSpan PhasePeriod = TimeSpan.FromSeconds(2);

    private PhaseMeter? _evaluating;
    private RunPhase? _measuring;

    // Waits for a call to the trainer, and meanwhile polls the progress of its measuring. Only the call itself can fail the run.
    private async Task<T> Follow<T>(Task<T> call)
    {
        while (await Task.WhenAny(call, Task.Delay(PhasePeriod, time)) != call)
        {
            var asking = Trainer.GetPhase();
            asking.Ignore();
            await Task.WhenAny(call, asking);
            _measuring = asking.IsCompletedSuccessfully ? await asking : null;
        }
        _measuring = null;
        return await call;
    }
}
