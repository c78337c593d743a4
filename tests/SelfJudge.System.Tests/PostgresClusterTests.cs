using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Silos that have a PostgreSQL in common.</summary>
public sealed class PostgresClusterTests(UninterruptedRun uninterrupted) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_whose_model_host_dies_goes_on_by_itself_on_another_to_the_same_end()
    {
        await using var postgres = await Postgres.Start(_folder);
        // Two that start at once: one of them makes the tables.
        var starting = (string[])["--no-model-host", "--model-host=host-1"];
        var silos = await Task.WhenAll(starting.Select(host => Silo.Start(_folder, [.. postgres.Cluster("ours"), host])));
        await using var coordinating = silos[0];
        await using var first = silos[1];
        var run = _folder["run"];
        await using var client = _folder.StartClient(SmallRun.Train(run, "--cluster", $"postgres://{postgres.Address}/ours"));
        await client.Until(() => SmallRun.NewestCheckpoint(run) > 2, "a checkpoint");
        await first.Kill();
        await using var second = await Silo.Start(_folder, [.. postgres.Cluster("ours"), "--model-host", "host-2"]);
        var ended = await client.End();
        Assert.True(ended.ExitCode == 0, ended.ToString());
        await SmallRun.AssertSame(await uninterrupted.Folder, run);
        Assert.Equal($"the silo at {first.Address} with model host host-1 ended",
            (string)Assert.Single(SmallRun.Result(run)["interruptions"]!.AsArray())!["cause"]!);
        var hosts = SmallRun.Result(run)["hosts"]!.AsArray();
        Assert.Equal(["host-1", "host-2"], hosts.SelectMany(h => h!["trained"]!.AsArray()).Select(h => (string)h!).Distinct());
        Assert.Equal("""{"stage":"evaluation","trained":[],"sampled":["host-2"]}""", hosts[^1]!.ToJsonString());
    }
}
