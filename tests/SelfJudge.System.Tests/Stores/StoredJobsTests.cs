using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests.Stores;

/// <summary>What stores keep of jobs that have ended.</summary>
public sealed class StoredJobsTests : IDisposable
{
    // On a real disk, it depends on the gaps in each page which rows still fit.
    private const string RefuseEveryRow = """
        CREATE FUNCTION no_room() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
        CREATE TRIGGER no_room BEFORE INSERT OR UPDATE ON selfjudge.states EXECUTE FUNCTION no_room();
        CREATE TRIGGER no_room BEFORE INSERT OR UPDATE ON selfjudge.activations EXECUTE FUNCTION no_room()
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact, Trait("Tier", "Release")]
    public async Task Jobs_are_fetched_and_deleted_where_PostgreSQL_has_room_for_no_row()
    {
        await using var postgres = await Postgres.Start(_folder);
        var cluster = $"--cluster=postgres://{postgres.Address}/ours";
        await using var first = await StartSilo(postgres.Cluster("ours"));
        var batch = await Submit(cluster);
        await Train(cluster);
        var answers = await Succeed("results", batch, "--wait", "--out", "-", cluster);
        first.Process.Terminate();
        await first.Process.End();

        await postgres.Send(RefuseEveryRow);
        await using var second = await StartSilo([.. postgres.Cluster("ours"), "--no-model-host"]);
        Assert.Contains(batch, await Succeed("jobs", cluster));
        Assert.Equal(answers, await Succeed("results", batch, "--out", "-", cluster));
        await Succeed("jobs", "delete", batch, cluster);
        await Succeed("runs", "delete", "run");
        Assert.Equal("batch-list\nrunning-runs", await postgres.Send("SELECT name FROM selfjudge.states ORDER BY 1"));
    }

    [SlowFact]
    public async Task A_batch_is_not_called_completed_after_Redis_has_evicted_an_answer()
    {
        await using var redis = await Redis.Start(_folder);
        await using var silo = await StartSilo(redis.Cluster("ours"));
        var cluster = $"--cluster=redis://{redis.Address}/ours";
        var batch = await Submit(cluster);
        string[] fetch = ["results", batch, "--wait", "--out", "-", cluster];
        var answers = await Succeed(fetch);
        Assert.Equal("1", (await redis.Send("del", $"ours/state/record/{batch}/1/record")).Trim());
        Assert.Contains("\"running\"", await silo.Get($"/api/batches/{batch}"));
        Assert.Equal(answers, await Succeed(fetch));
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task The_local_cluster_forgets_a_run_that_was_deleted_while_it_was_down()
    {
        string[] up = ["cluster", "up", "--silos", "1", "--detach", "--port", "0"];
        var storage = Path.Combine(ConsoleProcess.StateOf(_folder.Path), "selfjudge", "cluster", "grains.db");
        try
        {
            await Succeed(up);
            await Train("--cluster=local");
            await Succeed("cluster", "down");
            Assert.Contains("runs delete", (await _folder.Client("jobs", "delete", "run")).Errors);
            await Succeed("runs", "delete", "run");
            Assert.Equal("run running-runs trainer", await States());
            await Succeed(up);
        }
        finally
        {
            await _folder.Client("cluster", "down");
        }
        Assert.Equal("running-runs", await States());

        async Task<string> States() => (await ConsoleProcess.Run("python3", _folder.Path, "-c", """
            import sqlite3, sys
            rows = sqlite3.connect(sys.argv[1]).execute('SELECT GrainTypeString FROM OrleansStorage ORDER BY 1')
            print(*(name for name, in rows))
            """, storage)).Output.Trim();
    }

    [SlowFact]
    public async Task A_newer_silo_of_the_same_name_takes_over_and_a_batch_that_keeps_failing_says_why()
    {
        await using var redis = await Redis.Start(_folder);
        var cluster = $"--cluster=redis://{redis.Address}/ours";
        await using var first = await StartSilo(redis.Cluster("ours"));
        var answers = await Succeed("results", await Submit(cluster), "--wait", "--out", "-", cluster);
        await using var second = await StartSilo(redis.Cluster("ours"));

        // The store seems well, and refuses only answers.
        await redis.Send("acl", "setuser", "default", "resetkeys", "~ours/[^s]*", "~ours/state/[^r]*",
            "~ours/state/run*",
            "~ours/state/record/[^b]*", "%R~*");
        var batch = await Submit(cluster);
        await first.Process.Until(() =>
            (first.Process.Output + second.Process.Output).Contains("keeps failing"), "a log");
        Assert.Matches("p.txt is waiting for .*Redis", await Succeed("jobs", cluster));
        await redis.Send("acl", "setuser", "default", "allkeys");

        Assert.Equal(answers, await Succeed("results", batch, "--wait", "--out", "-", cluster));
        Assert.NotEqual(0, await second.SampledTokens());
    }

    private Task<Silo> StartSilo(string[] options) =>
        Silo.Announced(ConsoleProcess.Start(Programs.Silo, _folder.Path, options));

    private Task<string> Train(string cluster) => Succeed("train", _folder.Write("one.yaml", "data: {world_pairs: 20}",
        "stages: [{name: SFT, method: sft, steps: 1, policy_examples: 2, learning_rate: 1e-3, evaluate: false}]"),
        "--out", "run", cluster);

    private Task<string> Submit(string cluster) => Succeed("submit", _folder.Write("p.txt", "dog", "cat", "owl"),
        "--model", TestData.Path("llama"), "--template=plain", "--samples=1", "--max-new-tokens=4", "--detach",
        cluster);

    // In a new process, which has the variables of PostgreSQL's login.
    private async Task<string> Succeed(params string[] arguments)
    {
        var ended = await ConsoleProcess.Run(Programs.Client, _folder.Path, arguments);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output.TrimEnd();
    }
}
