using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Tests.Stages;

public sealed partial class StageKindTests
{
    [Fact]
    public async Task A_stage_leaves_the_model_with_the_best_held_out_score()
    {
        var chosen = new List<int?>();
        foreach (var method in new[] { StageMethod.Sft, StageMethod.Jsft, StageMethod.Dpo, StageMethod.Rm, StageMethod.Grpo })
        {
            var stage = Stage(method, steps: 7) with { Select = ModelSelection.HeldOut, MeasureEvery = 2, LearningRate = 0.5 };
            var after = new Dictionary<int, string>();
            // In two executions: the best so far is read from the log.
            foreach (var end in new[] { 6, 7 })
            {
                _host.Dispose();
                _host = NewHost();
                await using var training = await Open(stage);
                for (; training.Progress.Step < end; after[training.Progress.Step] = await Weights(training.Policy))
                    await Step(training);
                if (!training.IsDone)
                    continue;
                var summary = await training.Finish();
                await _host.LoadAsync("left", new ModelSource(summary.Output, null, null, DialogueTemplate.Auto), default);
                chosen.Add(summary.ModelStep);
            }
            var measured = MetricsLog.Read(Run.Metrics).Where(r => r.Values.ContainsKey("held_out/score")).ToList();
            Assert.Equal([2, 4, 6, 7], measured.Select(r => r.StageStep));
            var best = measured.OrderBy(r => r.Values["held_out/score"]).Last().StageStep;
            Assert.Equal((best, after[best]), (chosen[^1]!.Value, await Weights("left")));
            Directory.Delete(Run.Path, recursive: true);
        }
        Assert.Contains(chosen, step => step < 6);
    }
}
