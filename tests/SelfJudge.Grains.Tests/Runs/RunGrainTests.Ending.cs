using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    [Fact]
    public async Task An_answer_without_a_grade_is_left_out_of_a_tasks_score()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()],
            configure: silo => silo.AddGrader("picky", new PickyGrader()));
        var recipe = Sheet(examples: 100, blanks: 3);
        var graded = TestRuns.SelfJudge(steps: 1).Stages[0] with { From = "SFT", Judge = "grader:picky" };
        var status = await Complete(cluster, "run", recipe with { Stages = [.. recipe.Stages, graded] });

        Assert.Equal(RunState.Completed, status.State);
        var task = RunResult.Load(_folder.In("run/result.json")).Task!;
        Assert.Equal([-10, -10], task.Models.Select(model => model.Score.Mean));
        Assert.Matches(@"scored both answers in only \d+ of 20 rows", task.Conclusion);
    }

    [SlowTheory, InlineData(20, true), InlineData(25, false)]
    public async Task A_task_with_fewer_than_five_held_out_examples_warns(int examples, bool warns)
    {
        await using var cluster = await GrainCluster.Start();
        var status = await Complete(cluster, "run", Sheet(examples, blanks: 0));

        Assert.Equal(RunState.Completed, status.State);
        Assert.Equal(warns, $"{status.Message}".Contains("not really compared"));
        Assert.Equal(warns, File.ReadAllText(_folder.In("run/report.html")).Contains("not really compared"));
    }

    [SlowTheory, InlineData(true), InlineData(false)]
    public async Task A_run_is_cancelled_while_its_models_answer_and_can_be_resumed(bool hasTask)
    {
        await using var cluster = await GrainCluster.Start();
        var recipe = hasTask ? Sheet(examples: 25, blanks: 3)
            : TestRuns.SelfJudge(steps: 1) with { Evaluation = new() { Baseline = "start", Prompts = 6 } };
        var gate = new Gate();
        cluster.Host.OnSample = _ => File.Exists(_folder.In("run/stages.json")) ? gate.Pass() : Task.CompletedTask;
        await Run(cluster, "run").Start(TestRuns.Request(recipe, _folder.In("run")));
        await gate.Reached;
        await Run(cluster, "run").Cancel();

        Assert.Equal(RunState.Cancelled, (await End(cluster, "run")).State);
        Assert.False(File.Exists(_folder.In("run/result.json")));
        gate.Open();
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", recipe)).State);
    }

    // A fifth of the examples is held out. The last row is an example too.
    private Recipe Sheet(int examples, int blanks)
    {
        var rows = Enumerable.Range(1, examples + blanks).Select(n => $"{n:b}".Replace("0", " cat").Replace("1", " dog")
            + (n < examples || n == examples + blanks ? ",hot" : ","));
        File.WriteAllLines(_folder.In("sheet.csv"), rows.Prepend("animals,text"));
        return RecipeFile.Parse($$"""
            revision: 6
            task: {fill: text, from: [animals]}
            model: {path: '{{Start()}}'}
            data: {pairs: '{{_folder.In("sheet.csv")}}'}
            sampling: {max_new_tokens: 20}
            stages: [{name: SFT, method: sft, steps: 1, learning_rate: 0.001, policy_examples: 2}]
            """, "sheet");
    }

    private sealed class PickyGrader : IGrader
    {
        public Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation)
        {
            double? score = candidates.Prompt[^1].Content.EndsWith("cat", StringComparison.Ordinal) ? null : -10;
            return Task.FromResult<IReadOnlyList<double?>>([.. candidates.Texts.Select(_ => score)]);
        }
    }
}
