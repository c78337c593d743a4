using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Consoles of a cluster, whose runs are not theirs.</summary>
public sealed class ClusterConsoleTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Run => _folder["one"];

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_is_handed_to_a_cluster_which_goes_on_with_it_whatever_consoles_do()
    {
        await using var silo = await Silo.Start(_folder);
        string[] there = ["--cluster", silo.Gateway];
        var handed = await Succeed([.. SmallRun.Train(Run, [.. there, "--detach", .. SmallRun.Set("stages.JSFT.steps=100000")])]);
        var id = handed.Split('\n')[^2].Split(' ')[1];
        Assert.StartsWith("one-", id, StringComparison.Ordinal);
        Assert.EndsWith($"run {id} goes on in the cluster at {silo.Gateway}; follow it with: selfjudge watch {Run}, stop it with: "
            + $"selfjudge cancel {Run}\n", handed, StringComparison.Ordinal);

        Assert.Matches($"{id} +smoke +running +JSFT +[0-9]+/100000", await Succeed(["runs", .. there]));
        Assert.StartsWith($"run {id}: running, JSFT ", await Succeed(["show", "one", .. there]), StringComparison.Ordinal);
        Assert.StartsWith("run one: running, ", await Succeed(["show", Run]), StringComparison.Ordinal);

        // Who follows, by the run's folder, its name, or as whoever asks for the same run, leaves without it.
        string[][] following = [["watch", Run], ["watch", "one", .. there], ["resume", Run, .. there]];
        foreach (var command in following)
        {
            await using var follower = _folder.StartClient(command);
            await follower.Until(() => follower.Output.Contains(" s  JSFT ", StringComparison.Ordinal), "a word of the run");
            follower.Interrupt();
            var left = await follower.End();
            Assert.True(left.ExitCode == (command[0] == "watch" ? 0 : 3), left.ToString());
            Assert.Contains(command[0] == "watch" ? "\nrun one goes on\n" : $"\nrun {id} goes on in the cluster at {silo.Gateway}; ",
                left.Output, StringComparison.Ordinal);
        }

        Assert.Matches("^run one is cancelled after step [0-9]+ of JSFT\n$", await Succeed(["cancel", id, .. there]));
        Assert.Matches($"{id} +smoke +cancelled +JSFT ", await Succeed(["runs", .. there]));
        Assert.StartsWith("run one: cancelled, ", await Succeed(["show", Run]), StringComparison.Ordinal);
        var unknown = await _folder.Client("watch", "two", "--cluster", silo.Gateway);
        Assert.Equal($"the cluster at {silo.Gateway} knows no run 'two'; 'runs --cluster {silo.Gateway}' lists those that it knows\n",
            unknown.Errors);
    }

    [SlowFact]
    public async Task A_cluster_says_what_it_consists_of()
    {
        await using var first = await Silo.Start(_folder, "--no-model-host");
        await using var second = await Silo.Start(_folder, "--primary", first.Address, "--model-host", "mine");
        // What its device is, a host says within a second or so.
        var status = "";
        for (var tries = 0; tries < 100 && !status.Contains(" cpu ", StringComparison.Ordinal); tries++)
            status = await Succeed(["cluster", "status", "--cluster", first.Gateway]);
        Assert.Matches($"(?m)^ +{first.Address} +coordinator +healthy$", status);
        Assert.Matches($"(?m)^ +{second.Address} +mine +healthy +cpu +0$", status);
    }

    [Fact]
    public async Task Only_a_cluster_can_be_handed_a_run()
    {
        var refused = await _folder.Client(SmallRun.Train(Run, "--detach"));
        Assert.Equal((1, "--detach hands the run to a cluster: name one by --cluster; without one this process executes it\n"),
            (refused.ExitCode, refused.Errors));
        Assert.False(Directory.Exists(Run));
    }

    private async Task<string> Succeed(string[] arguments)
    {
        var ended = await _folder.Client(arguments);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output;
    }
}
