using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>A cluster whose processes have networks of their own, set up as the how-to says.</summary>
public sealed class MachinesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_console_a_redis_and_two_silos_on_four_machines_are_a_cluster()
    {
        await using var cluster = await MachineCluster.Start(_folder, 4);
        await using var redis = await cluster.StartRedis();
        await using var first = await cluster.StartSilo(1, "--no-model-host");
        await using var second = await cluster.StartSilo(2, "--model-host", "gpu-1");

        await using var console = cluster.StartConsole(3, "submit",
            _folder.Write("prompts.jsonl", """{"prompt": "where does the dog live ?"}"""), "--model", TestData.Path("llama"), "--template",
            "plain", "--samples", "2", "--max-new-tokens", "4", "--out", _folder["answers.jsonl"]);
        var answered = await console.End();
        Assert.True(answered.ExitCode == 0, answered.ToString());
        Assert.Single(File.ReadLines(_folder["answers.jsonl"]));
    }
}
