using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Silos that have a Redis in common.</summary>
public sealed class RedisClusterTests(UninterruptedRun uninterrupted) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task Silos_go_on_without_the_first_of_them_and_clients_find_the_others()
    {
        await using var redis = await Redis.Start(_folder);
        await using var first = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        await using var second = await Silo.Start(_folder, redis.Cluster("ours"));
        var cluster = $"redis://{redis.Address}/ours";
        Assert.Equal($"clients find the cluster by --cluster {cluster}", await second.Process.Line("clients"));
        // By the gateway of the one that has no models: the two are one cluster.
        await AssertAnswers("before.jsonl", cluster);

        await first.Kill();
        await AssertAnswers("after.jsonl", cluster);
        Assert.Equal("healthy", (string)(await second.Health())["status"]!);

        await using var third = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        await second.AssertEndsWhenTerminated();
        var without = await Submit("without.jsonl", cluster);
        Assert.Equal("the cluster has no model host: start a silo with one\n", without.Errors);

        var another = await ConsoleProcess.Run("env", _folder.Path, [$"XDG_DATA_HOME={_folder.Path}", Programs.DotNet, "exec",
            Programs.Client, "train", "--recipe", "smoke", "--cluster", cluster]);
        Assert.StartsWith($"the silo at {third.Gateway} is another user's: ", another.Errors, StringComparison.Ordinal);

        var other = await Submit("other.jsonl", $"redis://{redis.Address}/theirs");
        Assert.Equal($"no silo answers at redis://{redis.Address}/theirs: none of this cluster is running\n", other.Errors);
    }

    [SlowFact]
    public Task Hosts_share_the_prompts_of_a_run_which_ends_the_same_though_one_of_them_dies() =>
        WhileTwoHostsTrain(async (first, second) =>
        {
            Assert.All(await Task.WhenAll(first.SampledTokens(), second.SampledTokens()), tokens => Assert.True(tokens > 0));
            await second.Kill();
        }, _ => Task.CompletedTask);

    [SlowFact]
    public Task A_silo_whose_device_hangs_ends_and_others_do_its_work() =>
        WhileTwoHostsTrain(async (_, second) =>
        {
            // Its other threads go on, and the silo still answers whoever asks whether it is there.
            await HeldThread.Hold(second, "model host host");
            var ended = await second.Process.End();
            Assert.Equal((1, "the device of model host host-2 hangs: this silo ends, and others do its work\n"),
                (ended.ExitCode, ended.Errors));
        }, async coordinating =>
        {
            var hosts = await coordinating.Hosts();
            Assert.Equal(("healthy", "dead"), (hosts["host-1"], hosts["host-2"]));
        });

    [SlowFact]
    public async Task A_run_all_of_whose_silos_died_goes_on_by_itself_when_one_is_there_again()
    {
        await using var redis = await Redis.Start(_folder);
        await using var first = await Silo.Start(_folder, redis.Cluster("ours"));
        await using var client = Train(redis);
        await client.Until(() => SmallRun.NewestCheckpoint(Run) > 2, "a checkpoint");
        await first.Kill();
        // At the same address a silo takes the place of the one before it at once.
        await using var second = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--silo-port", first.Address.Split(':')[1]]);
        await AssertSameEnd(client);
        AssertInterrupted(first, "host-0");
    }

    [SlowFact]
    public async Task Where_no_redis_answers_silo_and_client_say_so_at_once()
    {
        var silo = await ConsoleProcess.Run(Programs.Silo, _folder.Path, "--clustering", "redis", "--redis", "127.0.0.1:1");
        Assert.Equal((1, "no Redis answers at 127.0.0.1:1: Connection refused\n"), (silo.ExitCode, silo.Errors));
        var client = await Submit("answers.jsonl", "redis://127.0.0.1:1/ours");
        Assert.Equal((1, "no Redis answers at 127.0.0.1:1: Connection refused\n"), (client.ExitCode, client.Errors));
    }

    private string Run => _folder["run"];

    private ConsoleProcess Train(Redis redis) =>
        _folder.StartClient(SmallRun.Train(Run, "--cluster", $"redis://{redis.Address}/ours"));

    /// <param name="strike">Ends the second host, when both have samples of the second stage.</param>
    /// <param name="then">Looks at the cluster after the run, by the silo that coordinates.</param>
    private async Task WhileTwoHostsTrain(Func<Silo, Silo, Task> strike, Func<Silo, Task> then)
    {
        await using var redis = await Redis.Start(_folder);
        await using var coordinating = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        // Slow, so that the run is not over before it is struck.
        Task<Silo> Host(string name) =>
            Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", name, "--simulated-speed", "400"]);
        await using var first = await Host("host-1");
        await using var second = await Host("host-2");
        // A silo's first answer about its metrics or health can take longer than the rest of the run.
        await Task.WhenAll(first.SampledTokens(), second.SampledTokens(), second.Health());
        await using var client = Train(redis);
        await client.Until(() => SmallRun.NewestCheckpoint(Run) > SmallRun.JsftSteps + 1, "a checkpoint of self-training");
        await strike(first, second);
        var ended = await AssertSameEnd(client);
        // A host that goes while it has nothing to do for the run is done without, and nothing is interrupted.
        if (!ended.Output.Contains("was without model host host-2", StringComparison.Ordinal))
            AssertInterrupted(second, "host-2");
        await then(coordinating);
    }

    private async Task<Ended> AssertSameEnd(ConsoleProcess client)
    {
        var ended = await client.End();
        Assert.True(ended.ExitCode == 0, ended.ToString());
        await SmallRun.AssertSame(await uninterrupted.Folder, Run);
        return ended;
    }

    private void AssertInterrupted(Silo ended, string host)
    {
        var cause = (string)Assert.Single(SmallRun.Result(Run)["interruptions"]!.AsArray())!["cause"]!;
        Assert.Equal($"the silo at {ended.Address} with model host {host} ended", cause);
        Assert.Contains(cause, File.ReadAllText(Path.Combine(Run, "report.html")), StringComparison.Ordinal);
    }

    private async Task AssertAnswers(string file, string cluster)
    {
        var submitted = await Submit(file, cluster);
        Assert.True(submitted.ExitCode == 0, submitted.ToString());
        Assert.Single(File.ReadLines(_folder[file]));
    }

    private Task<Ended> Submit(string file, string cluster) =>
        _folder.Client("submit", _folder.Write("prompts.jsonl", """{"prompt": "where does the dog live ?"}"""), "--model",
            TestData.Path("llama"), "--template", "plain", "--samples", "2", "--max-new-tokens", "4", "--out", _folder[file],
            "--cluster", cluster);
}
