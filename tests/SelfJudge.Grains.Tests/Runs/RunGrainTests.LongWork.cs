using Microsoft.Extensions.Time.Testing;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    private const string Sign = nameof(ISignsOfLife.IsWorkingOn);

    private static readonly LongCallOptions Impatient = new() { Period = TimeSpan.FromMilliseconds(100), MissedSigns = 25 };

    [Fact]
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
        Assert.Equal(3 + 3, cluster.Calls.Begun.Items.Count(c => c.Method == "Play")); // prompts and tournaments, none asked twice
    }

    [Fact]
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
