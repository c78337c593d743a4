using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Grains.Serving;

/// <summary>Serves the model of a run that has just ended.</summary>
internal static class RunServing
{
    /// <summary>Repeats a call of <see cref="IServingGrain.Switch"/> until it has its outcome.</summary>
    public static async Task<string[]> UntilSwitched(Func<Guid, Task<string[]?>> ask)
    {
        var id = Guid.NewGuid();
        while (true)
            if (await ask(id) is { } warnings)
                return warnings;
    }

    /// <summary>Returns warnings.</summary>
    /// <exception cref="RefusedException">The model cannot be served.</exception>
    public static async Task<string[]> Serve(string name, RunFolder run, IGrainFactory grains)
    {
        if (RunResult.Load(run.Result).IsRejected)
            return [$"the served model {name} stays as it is, because {run.Name} is rejected"];
        try
        {
            var serving = grains.GetGrain<IServingGrain>(0);
            return await UntilSwitched(id => serving.Switch(id, name, RunId.RealPath(run.Path)));
        }
        catch (RefusedException e)
        {
            throw new RefusedException($"its model and answers are done, but {e.Message}. 'cluster serve' tries again");
        }
    }
}
