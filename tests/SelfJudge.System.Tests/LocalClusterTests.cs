using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>The cluster of <c>cluster up</c>, and its jobs.</summary>
public sealed class LocalClusterTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();

    private JsonNode State =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(ConsoleProcess.StateOf(_folder.Path), "selfjudge", "cluster", "cluster.json")))!;

    public async ValueTask DisposeAsync()
    {
        await _folder.Client("cluster", "down");
        _folder.Dispose();
    }

    [Theory]
    [InlineData("no local cluster is up: start one", "cluster", "status")]
    [InlineData("no local cluster is up: start one", "cluster", "add")]
    [InlineData("no local cluster is up: start one", "watch", "batch_0123456789ab")]
    [InlineData("no local cluster is up: start one", "runs", "--cluster", "local")]
    [InlineData("no run with results is called 'nursry' here", "results", "nursry", "--out", "a.csv")]
    [InlineData("no local cluster has been started yet", "cluster", "logs")]
    [InlineData("--devices names 2 devices, which takes --silos 3", "cluster", "up", "--silos", "2", "--devices", "cpu,cpu")]
    [InlineData("--cluster-id and --listen need --redis or --postgres", "cluster", "up", "--cluster-id", "ours")]
    [InlineData("--detach and --out contradict each other", "submit", "p.jsonl", "--detach", "--out", "a.jsonl")]
    [InlineData("start is not a command of 'selfjudge cluster': did you mean up?", "cluster", "start")]
    [InlineData("--modle is not an option of 'selfjudge submit': did you mean --model?", "submit", "p.txt", "--modle", "m")]
    [InlineData("--workers 0: must be a whole number from 1 to 1024", "silo", "--workers", "0")]
    public async Task What_cannot_be_done_is_said(string message, params string[] arguments)
    {
        var ended = await _folder.Client(arguments);
        Assert.Equal(1, ended.ExitCode);
        Assert.StartsWith(message, ended.Errors, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task A_run_and_a_batch_outlive_the_death_of_all_silos_and_down_leaves_no_process()
    {
        var up = await Succeed("cluster", "up", "--detach", "--port", "0", "--simulated-speed", "150");
        Assert.Matches("consoles: --cluster local, which is 127.0.0.1:[0-9]+\nbrowser:  http://127.0.0.1:[0-9]+/cluster\n", up);
        Assert.StartsWith("the local cluster is up already", (await _folder.Client("cluster", "up")).Errors, StringComparison.Ordinal);
        var prompts = _folder.Write("prompts.jsonl", Enumerable.Range(0, 100).Select(i => $$"""{"id": "p{{i}}", "prompt": "dog {{i}}"}"""));
        string[] submit = ["submit", prompts, "--model", TestData.Path("llama"), "--template", "plain", "--samples", "2",
            "--max-new-tokens", "8"];
        var batch = (await Succeed([.. submit, "--detach"])).TrimEnd();
        await Until(async () => (int)JsonNode.Parse(await Succeed("show", batch, "--json"))!["done"]! > 0);
        Assert.Matches($"batch {batch} is cancelled: [0-9]{{1,2}} of 100", await Succeed("cancel", batch));
        var early = await _folder.Client("results", batch, "--out", "fetched.jsonl");
        Assert.Equal(3, early.ExitCode);
        Assert.InRange(File.ReadAllLines(_folder["fetched.jsonl"]).Length, 1, 99);

        var run = _folder["elsewhere/run"];
        await Succeed(SmallRun.Train(run, ["--cluster", "local", "--detach", .. SmallRun.Set("stages.JSFT.steps=100000")]));
        await Until(() => Task.FromResult(SmallRun.NewestCheckpoint(run) > 0));
        await Succeed("resume", batch);
        Assert.Matches($"(?s) run +run +run +running .* {batch} +batch +prompts.jsonl +running", await Succeed("jobs"));

        // With the first silo go the membership and all others.
        var before = Processes();
        await using var watcher = _folder.StartClient("watch", batch[..10]);
        await watcher.Until(() => watcher.Output.Contains("/100 prompts", StringComparison.Ordinal), "its progress");
        using (var coordinator = System.Diagnostics.Process.GetProcessById(before[1]))
            coordinator.Kill();
        await Until(() => Task.FromResult(State["silos"]!.AsArray().All(silo => (int)silo!["restarts"]! == 1)));
        var reached = SmallRun.NewestCheckpoint(run);
        await Until(() => Task.FromResult(SmallRun.NewestCheckpoint(run) > reached));
        await watcher.Line($"batch {batch} is completed");
        var fetched = await _folder.Client("results", batch, "--out", "fetched.jsonl");
        Assert.Equal(0, fetched.ExitCode);
        Assert.Contains("mean length: ", fetched.Errors, StringComparison.Ordinal);
        await Succeed([.. submit, "--out", "direct.jsonl"]);
        Assert.Equal(File.ReadAllLines(_folder["direct.jsonl"]), File.ReadAllLines(_folder["fetched.jsonl"]));
        Assert.Contains("prompts.jsonl:1: no result of batch", (await _folder.Client("results", batch, "--out", prompts)).Errors);

        Assert.Equal("host-1 on cpu has joined the cluster\n", await Succeed("cluster", "add"));
        Assert.StartsWith("host-2 did not start: --device", (await _folder.Client("cluster", "add", "--device", "abacus")).Errors);
        Assert.Matches("host-1 +healthy", await Succeed("cluster", "top"));
        Assert.Contains("coordinator ended and is started again", await Succeed("cluster", "logs", "supervisor"));
        await Succeed("jobs", "delete", batch);
        Assert.Contains("knows no batch", (await _folder.Client("show", batch)).Errors);

        var all = Processes();
        var stopped = Regex.Match(await Succeed("cluster", "down"), "run run stopped after step ([0-9]+) of JSFT");
        Assert.Equal($"{SmallRun.Metrics(run).Count}", stopped.Groups[1].Value);
        Assert.DoesNotContain(before.Union(all), IsRunning);
        // It was made with --out, and is listed all the same.
        Assert.Matches(" run +smoke ", await Succeed("runs"));

        Assert.Matches("(?s)^as last time: --silos=3 .*--simulated-speed=150.*run run goes on", await Succeed("cluster", "up", "--detach"));
        Assert.StartsWith("run run: running", await Succeed("show", run), StringComparison.Ordinal);
        Assert.StartsWith("run run is cancelled", await Succeed("cancel", run), StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task A_host_leaves_without_any_prompt_being_graded_twice_and_a_frozen_one_is_replaced()
    {
        await Succeed("cluster", "up", "--silos", "3", "--detach", "--port", "0", "--simulated-speed", "40");
        _folder.Write("rewards.py", ["def long(prompts, completions):", "    open('graded', 'a').write(prompts[0] + '\\n')",
            "    return [len(text) for text in completions]"]);
        string[] prompts = [.. Enumerable.Range(100, 90).Select(i => $"dog {i}")];
        await Succeed("submit", _folder.Write("prompts.txt", prompts), "--model", TestData.Path("llama"), "--template", "plain",
            "--samples", "2", "--max-new-tokens", "6", "--grader", "rewards.py:long", "--detach");
        await Until(() => Task.FromResult(File.Exists(_folder["graded"])));

        Assert.Equal("host-1 has left the cluster\n", await Succeed("cluster", "remove"));

        Assert.Equal(90, (await Succeed("results", "prompts.txt", "--wait", "--short", "--out", "-")).Count(c => c == '\n'));
        Assert.Equal(prompts, File.ReadAllLines(_folder["graded"]).Order());
        Assert.DoesNotContain("host-1", await Succeed("cluster", "status"), StringComparison.Ordinal);
        var ends = State["silos"]!.AsArray().Select(silo => (string?)silo!["last_end"]);
        Assert.All(ends, end => Assert.True(end is null, end));
        await ConsoleProcess.Run("sh", _folder.Path, "-c", $"kill -STOP {Processes()[2]}");
        await Until(() => Task.FromResult((int)State["silos"]![1]!["restarts"]! == 1));
        var log = await Succeed("cluster", "logs");
        Assert.True(log.Contains("host-0 ended and is started again: it was frozen", StringComparison.Ordinal), log);
        Assert.DoesNotContain("Orleans.", log, StringComparison.Ordinal);
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task Commands_are_answered_right_after_a_host_is_killed()
    {
        await Succeed("cluster", "up", "--silos", "2", "--detach", "--port", "0");
        await Succeed("cluster", "status");
        using var host = System.Diagnostics.Process.GetProcessById(Processes()[2]);

        host.Kill();
        var printed = await Task.WhenAll(Succeed("cluster", "status"), Succeed("jobs"));

        Assert.Contains("coordinator", printed[0], StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task A_command_is_answered_when_the_coordinator_dies_while_it_connects()
    {
        Needs.Linux("/proc");
        await Succeed("cluster", "up", "--silos", "1", "--detach", "--port", "0");
        using var coordinator = System.Diagnostics.Process.GetProcessById(Processes()[1]);
        // The port of a frozen silo still takes connections, so the console waits there for an answer.
        await ConsoleProcess.Run("sh", _folder.Path, "-c", $"kill -STOP {coordinator.Id}");
        var earlier = UnreadGreetings();
        var status = Succeed("cluster", "status");
        await Until(() => Task.FromResult(UnreadGreetings() > earlier));

        coordinator.Kill();

        Assert.Contains("healthy", await status, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Two_hosts_that_are_added_at_once_get_a_name_each()
    {
        await Succeed("cluster", "up", "--silos", "1", "--detach", "--port", "0");
        var said = await Task.WhenAll(Succeed("cluster", "add"), Succeed("cluster", "add"));
        Assert.Equal(["host-1", "host-2"], said.Select(line => line.Split(' ')[0]).Order());
    }

    [SlowFact]
    public async Task With_Redis_the_silos_end_when_their_supervisor_is_killed()
    {
        await using var redis = await Redis.Start(_folder);
        var address = redis.Cluster("ours").SkipWhile(word => word != "--redis").ElementAt(1);
        await using var supervisor = _folder.StartClient("cluster", "up", "--silos", "1", "--redis", address, "--port", "0");
        Assert.Equal($"consoles: --cluster local, which is redis://{address}/selfjudge", await supervisor.Line("consoles:"));
        var asked = await ConsoleProcess.Run("env", _folder.Path, "SELFJUDGE_CLUSTER=local", Programs.DotNet, Programs.Client, "runs");
        Assert.StartsWith($"no runs under way in the cluster at redis://{address}", asked.Output, StringComparison.Ordinal);
        var all = Processes();
        await supervisor.Kill();
        await Until(() => Task.FromResult(!all.Exists(IsRunning)));
        Assert.Equal("no local cluster is up\n", await Succeed("cluster", "down"));
    }

    [SlowFact]
    public async Task With_access_tokens_only_those_who_may_submit_edit_and_teach()
    {
        string[] roles = ["look", "submit"];
        var tokens = _folder.Write("tokens", roles.Select(role => $"{role} {role} {role.PadRight(32, '0')}"));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_folder["tokens"], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await Succeed("cluster", "up", "--silos", "1", "--detach", "--port", "0", "--tokens", tokens,
            "--runs-root", Directory.CreateDirectory(_folder["runs"]).FullName,
            "--models-root", TestData.Path("llama"));
        using var http = new HttpClient { BaseAddress = new((string)State["pages"]!) };

        foreach (var (role, status) in roles.Zip([403, 404]))
            foreach (var route in new[] { "review?page=1&row=a&version=0", "review/teach?learn=next" })
            {
                http.DefaultRequestHeaders.Authorization = new("Bearer", role.PadRight(32, '0'));
                using var reply = await http.PostAsync($"/runs/unknown/{route}", new StringContent("text"));
                Assert.Equal(status, (int)reply.StatusCode);
            }
    }

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_run_that_a_page_has_started_is_found_by_consoles_and_can_be_deleted_once_cancelled(bool byPage)
    {
        var run = _folder["run"];
        await using (var first = _folder.StartClient(SmallRun.Train(run, SmallRun.Set("stages.JSFT.steps=100000"))))
        {
            await first.Until(() => SmallRun.NewestCheckpoint(run) > 0, "a checkpoint");
            await first.Kill();
        }
        await Succeed("cluster", "up", "--silos", "1", "--detach", "--port", "0");
        using var http = new HttpClient { BaseAddress = new((string)State["pages"]!) };
        http.DefaultRequestHeaders.Add("X-Requested-With", "test");

        await Post("resume");
        Assert.DoesNotContain("stopped", await Succeed("show", run), StringComparison.Ordinal);
        var second = await _folder.Client("resume", run);
        Assert.Contains("is executing run run", second.Errors, StringComparison.Ordinal);
        var early = await _folder.Client("runs", "delete", run);
        Assert.Contains("is under way", early.Errors, StringComparison.Ordinal);

        await Succeed("cancel", run);
        if (!byPage)
            await Succeed("cluster", "down");
        await (byPage ? Post("delete") : Succeed("runs", "delete", run));
        Assert.False(Directory.Exists(run));

        async Task Post(string verb)
        {
            using var reply = await http.PostAsync($"/runs/run/{verb}", null);
            Assert.True(reply.IsSuccessStatusCode, await reply.Content.ReadAsStringAsync());
        }
    }

    [SlowFact]
    public async Task A_detached_run_can_be_deleted_once_cancelled_and_a_dry_run_keeps_its_address()
    {
        var run = _folder["run"];
        await Succeed("cluster", "up", "--silos", "1", "--detach", "--port", "0");
        var train = SmallRun.Train(run, SmallRun.Set("stages.JSFT.steps=100000"));
        await Succeed([.. train, "--cluster", "local", "--detach"]);
        await Succeed("cancel", run);

        await Succeed("runs", "delete", run, "--dry-run");
        Assert.True(File.Exists(Path.Combine(run, "silo.json")));
        await Succeed("runs", "delete", run);
        Assert.False(Directory.Exists(run));
    }

    // A process that has ended stays listed until its parent has looked at it.
    private static bool IsRunning(int process)
    {
        Needs.Linux("/proc");
        try
        {
            return !File.ReadAllText($"/proc/{process}/status").Contains("(zombie)", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task Until(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(4));
        while (!await condition())
            await Task.Delay(TimeSpan.FromMilliseconds(200), limit.Token);
    }

    // The gateway's open connections (state 01) in which the 32 bytes wait that a console sends first.
    private int UnreadGreetings()
    {
        var port = int.Parse($"{State["cluster"]}".Split(':')[^1]);
        return Regex.Count(File.ReadAllText("/proc/net/tcp"), $@": \w+:{port:X4} \S+ 01 \w+:00000020 ");
    }

    // The supervisor's first.
    private List<int> Processes() => [(int)State["process_id"]!, .. State["silos"]!.AsArray().Select(silo => (int)silo!["process_id"]!)];

    private async Task<string> Succeed(params string[] arguments)
    {
        var ended = await _folder.Client(arguments);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output;
    }
}
