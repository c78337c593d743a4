using Orleans.Storage;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed class CallerGrainTests
{
    [Fact]
    public async Task A_run_is_under_way_only_with_its_owner_written_down()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await GrainCluster.Start();
        var (caller, run) = (cluster.Grains.GetGrain<ICallerGrain>("ann"), RunId.Of(folder.Path));
        Task Start() => caller.Start(TestRuns.Request(TestRuns.SelfJudge(steps: 1), folder.Path), new CallerQuota(null, null));
        Assert.False(await caller.Has(run));
        // After another's write, its own fails.
        await cluster.Storage.WriteStateAsync("caller", caller.GetGrainId(), new GrainState<CallerState>(new CallerState()));
        await Assert.ThrowsAsync<InconsistentStateException>(Start);
        Assert.Equal(RunState.Created, (await cluster.Grains.GetGrain<IRunGrain>(run).GetStatus()).State);

        File.WriteAllText(folder.In("result.json"), "mine");
        await Assert.ThrowsAsync<RunFolderException>(Start);
        Assert.False(await caller.Has(run));
    }
}
