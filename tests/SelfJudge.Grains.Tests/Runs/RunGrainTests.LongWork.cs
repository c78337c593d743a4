using Microsoft.Extensions.Time.Testing;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Grains.Training;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    private const string Sign = nameof(ISignsOfLife.IsWorkingOn);

    private static readonly LongCallOptions Impatient = new() { Period = TimeSpan.FromMilliseconds(100), MissedSigns = 25 };

    [SlowFact]
    public async Task Triplets_of_more_than_a_mebibyte_reach_the_trainer()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost { Length = _ => 768 }],
            trainer: new TrainerGrainOptions { TripletTimeout = TimeSpan.FromSeconds(10) });
        var stage = new StageRecipe { Name = "GRPO", Method = StageMethod.Grpo, Steps = 1, LearningRate = 1, Prompts = 1, Samples = 256 };
        cluster.Host.Says = FakeModelHost.AlwaysA;
        var ended = await Complete(cluster, "run", TestRuns.SelfJudge() with
        {
            Stages = [stage with { Grpo = stage.Grpo with { ComparisonStrategy = ComparisonStrategy.Bracket } }],
        });
        Assert.Equal((RunState.Completed, null), (ended.State, ended.Message));
        Assert.Equal(256, File.ReadLines(_folder.In("run/samples.jsonl")).Count());
    }

    [Fact]
    public async Task An_evaluation_says_how_many_answers_it_has()
    {
        var (gate, asked) = (new Gate(), 0);
        await using var cluster = await GrainCluster.Start();
        cluster.Host.OnSample = _ => Interlocked.Increment(ref asked) > 3 + 2 ? gate.Pass() : Task.CompletedTask;
        var ending = Complete(cluster, "run",
            TestRuns.SelfJudge(steps: 1) with { Evaluation = new EvaluationRecipe { Baseline = "start", Prompts = 5 } });
        RunPhase? phase = null;
        await cluster.Calls.Answered.Until(async _ => (phase = (await Ask(cluster, "run")).Phase) is { Done: 2 });
        gate.Open();
        Assert.Equal(("answers of start", 5, true), (phase!.Name, phase.Count, phase.SecondsLeft > 0));
        Assert.Null((await ending).Phase);
    }

    [SlowFact]
    public async Task Samples_may_take_longer_than_any_silence_and_than_the_trainer_waits()
    {
        var (time, gate) = (new FakeTimeProvider(), new Gate());
        await using var cluster = await GrainCluster.Start([new FakeModelHost { Time = time, OnSample = _ => gate.Pass() }],
            patience: Impatient);
        var ending = Complete(cluster, "run", TestRuns.SelfJudge(steps: 1));
        await gate.Reached;
        while (!ending.IsCompleted && (cluster.Calls.Begun.Items.Count(c => c.Method == "BeginStep") < 3
            || cluster.Calls.Count(Sign, $"run/{TestRuns.Stage}/0") < 2 * Impatient.MissedSigns))
        {
            time.Advance(TimeSpan.FromMinutes(1));
            await Task.Delay(50);
        }
        gate.Open();
        Assert.Equal((RunState.Completed, null), ((await ending).State, (await ending).Message));
        Assert.Equal(1, cluster.Calls.Begun.Items.Count(c => c.Method == "OpenStage"));
        Assert.Equal(3 + 3, cluster.Calls.Begun.Items.Count(c => c.Method is "Play" or "PlayTimed")); // no prompt or tournament twice
    }

    [SlowFact]
    public async Task A_grain_that_falls_silent_is_named()
    {
        var gate = new Gate();
        await using var cluster = await GrainCluster.Start([new FakeModelHost { OnSample = _ => gate.Pass() }], patience: Impatient);
        cluster.Host.Load("policy");
        cluster.Calls.IsLost = (method, _) => method == Sign;
        var silence = await Assert.ThrowsAsync<TimeoutException>(() =>
            cluster.Grains.GetGrain<IPromptGrain>("prompt").Play(TestRequests.Prompt(), default));
        gate.Open();
        Assert.StartsWith("policy-replica/fake gave no sign of life for 3 s while it was asked for Sample", silence.Message);
    }

    [Fact]
    public async Task Checkpoints_are_due_by_time_too()
    {
        var time = new FakeTimeProvider();
        await using var cluster = await GrainCluster.Start([new FakeModelHost { Time = time }]);
        cluster.Host.OnStep = _ => Task.Run(() => time.Advance(TimeSpan.FromMinutes(2)));
        await Complete(cluster, "run", TestRuns.SelfJudge(steps: 7, checkpointEvery: 100) with { KeepCheckpoints = 10 });
        Assert.Equal([3, 6, 7], Directory.GetFiles(_folder.In("run/checkpoints"), "step-*")
            .Select(f => int.Parse(Path.GetFileNameWithoutExtension(f)["step-".Length..])).Order());
    }
}
