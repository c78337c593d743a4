using SelfJudge.Hosting.Aligning;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;

namespace SelfJudge.Client.Tests.Align;

/// <summary>A machine that measures nothing, so that its plans are the same everywhere.</summary>
internal sealed class FixedMachine(string device = "cpu", long memory = 16_000_000_000)
    : PlanMachine(new(device, 4, memory, new() { Name = "plan", Workers = 2 }))
{
    public override TimeSpan Spent => TimeSpan.FromSeconds(10);

    public override Task<RunSpeeds> Measure(Recipe recipe, TrainingData data, TimeSpan time,
        CancellationToken cancellation)
    {
        var steps = recipe.Stages.ToDictionary(stage => stage.Name, stage => stage.Spec.IsRollout ? 7.0 : 2);
        return Task.FromResult(new RunSpeeds(steps, 0.2, 0.3, 0.5) { ProbedPair = 0.1 });
    }
}
