using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>What operators do to a cluster under a run, and what happens to its Redis.</summary>
public sealed class OutageTests(UninterruptedRun uninterrupted) : IDisposable
{
    // Longer than whatever asks a Redis waits for an answer.
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(20);

    private readonly TemporaryFolder _folder = new();

    private string Run => _folder["run"];

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_loses_nothing_while_its_redis_is_away_and_silos_end_in_order_without_one()
    {
        await using var redis = await Redis.Start(_folder);
        await using var coordinating = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        await using var hosting = await Silo.Start(_folder, redis.Cluster("ours"));
        await using var client = Train(redis);
        // The next stage begins with a new epoch of its trainer, which stands in the Redis.
        await client.Until(() => SmallRun.NewestCheckpoint(Run) > 2, "a checkpoint");
        await redis.Process.Kill();
        await Task.Delay(Outage);
        await redis.StartAgain();
        await AssertSucceeds(client);
        // What silos say of it is a sentence, and not what its clients throw.
        Assert.All([coordinating, hosting], s => Assert.DoesNotContain("RedisConnectionException", s.Process.Output,
            StringComparison.Ordinal));

        await redis.Process.Kill();
        foreach (var silo in new[] { hosting, coordinating })
        {
            silo.Process.Terminate();
            var ended = await silo.Process.End();
            Assert.Equal((0, $"no Redis answers at {redis.Address}: this silo ends without handing over its work\n"),
                (ended.ExitCode, ended.Errors));
        }
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task Silos_say_in_a_sentence_that_their_redis_hangs_and_a_run_loses_nothing()
    {
        await using var redis = await Redis.Start(_folder);
        await using var coordinating = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        await using var hosting = await Silo.Start(_folder, redis.Cluster("ours"));
        await using var client = Train(redis);
        await client.Until(() => SmallRun.NewestCheckpoint(Run) > 2, "a checkpoint");
        Silo[] silos = [coordinating, hosting];
        var before = silos.Select(s => s.Process.Output.Length).ToList();
        redis.Process.Freeze();
        await Task.Delay(Outage);
        redis.Process.Thaw();
        await AssertSucceeds(client);
        foreach (var (silo, length) in silos.Zip(before))
        {
            await silo.Process.Until(() => silo.Process.Output.Contains($"the Redis at {redis.Address} is back", StringComparison.Ordinal),
                "a word of its return");
            var said = silo.Process.Output[length..].Split('\n');
            Assert.Single(said, l => l.Contains($"no Redis answers at {redis.Address}: this silo goes on", StringComparison.Ordinal));
            Assert.DoesNotContain(said, l => l.Contains(": Orleans", StringComparison.Ordinal)
                || l.Contains(": Polly", StringComparison.Ordinal));
        }
    }

    [SlowFact]
    public async Task A_run_says_that_it_waits_for_a_host_and_a_silo_ends_when_its_redis_comes_back_empty()
    {
        await using var redis = await Redis.Start(_folder);
        await using var coordinating = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        await using var hosting = await Silo.Start(_folder, redis.Cluster("ours"));
        await using var client = Train(redis);
        await client.Until(() => SmallRun.NewestCheckpoint(Run) > 2, "a checkpoint");
        await hosting.Kill();
        await client.Line("note: waiting for a model host");
        Assert.DoesNotContain("deadlock", coordinating.Process.Output + hosting.Process.Output);
        var step = (int)SmallRun.Metrics(Run)[^1]["step"]!;
        Assert.Matches($"waiting for a model host.* {step}/", (await _folder.Client("show", Run)).Output);
        Assert.Matches($"waiting for.* {step}/", (await _folder.Client("runs", "--cluster", coordinating.Gateway)).Output);
        await Reported("waiting for a model host");

        await redis.Process.Kill();
        await Reported("waiting for the cluster's Redis");
        Directory.Delete(_folder["appendonlydir"], recursive: true);
        await redis.StartAgain();
        var ended = await coordinating.Process.End();
        Assert.Equal(1, ended.ExitCode);
        Assert.StartsWith($"the Redis at {redis.Address} no longer lists this silo", ended.Errors);

        async Task Reported(string reason)
        {
            using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while (!(await coordinating.Metrics()).Contains($"reason=\"{reason}", StringComparison.Ordinal))
                await Task.Delay(200, patience.Token);
            Assert.StartsWith(reason, (string?)Assert.Single((await coordinating.Health())["waiting_runs"]!.AsObject()).Value);
        }
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task All_silos_are_replaced_one_after_another_under_a_run()
    {
        await using var redis = await Redis.Start(_folder);
        string[][] hosts = [["--no-model-host"], ["--model-host", "host-1"], ["--model-host", "host-2"]];
        var silos = new List<Silo>();
        try
        {
            foreach (var host in hosts)
                silos.Add(await Silo.Start(_folder, [.. redis.Cluster("ours"), .. host]));
            await using var client = Train(redis);
            await client.Until(() => SmallRun.NewestCheckpoint(Run) > 2, "a checkpoint");
            foreach (var (i, host) in hosts.Index())
            {
                await silos[i].AssertEndsWhenTerminated();
                silos.Add(await Silo.Start(_folder, [.. redis.Cluster("ours"), .. host]));
            }
            await AssertSucceeds(client);
        }
        finally
        {
            foreach (var silo in silos)
                await silo.DisposeAsync();
        }
    }

    private ConsoleProcess Train(Redis redis) =>
        _folder.StartClient(SmallRun.Train(Run, "--cluster", $"redis://{redis.Address}/ours"));

    private async Task AssertSucceeds(ConsoleProcess client)
    {
        var ended = await client.End();
        Assert.True(ended.ExitCode == 0, ended.ToString());
        await SmallRun.AssertSame(await uninterrupted.Folder, Run);
    }
}
