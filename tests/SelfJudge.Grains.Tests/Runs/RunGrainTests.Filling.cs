using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    // Two models answer the five held-out examples before the first blank row is asked.
    private const int HeldOutCalls = 10, Chunk = 128, Blanks = 300;

    private string Filled => _folder.In("run/filled.jsonl");

    [Fact]
    public async Task A_fill_stops_within_a_chunk_and_goes_on_elsewhere_to_the_same_bytes()
    {
        var recipe = Sheet(examples: 25, Blanks);
        await CancelInSecondChunk();
        Assert.Equal(24 + Chunk, File.ReadAllLines(Filled).Length);
        // A kill may leave a part of a line.
        File.WriteAllBytes(Filled, File.ReadAllBytes(Filled)[..^20]);

        await using var cluster = await GrainCluster.Start();
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", recipe)).State);
        Assert.Equal(Blanks - Chunk + 1, cluster.Host.Sampled.Items.Count);
        await Complete(cluster, "whole", recipe);
        Assert.Equal(25 + Blanks, File.ReadAllLines(Filled).Length);
        Assert.Equal(File.ReadAllBytes(_folder.In("whole/filled.jsonl")), File.ReadAllBytes(Filled));
    }

    [SlowFact]
    public async Task A_fill_begins_anew_if_it_is_resumed_with_another_sheet()
    {
        await CancelInSecondChunk();
        var recipe = Sheet(examples: 30, blanks: 3);
        File.Delete(_folder.In("run/data-hashes.json"));

        await using var cluster = await GrainCluster.Start();
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", recipe)).State);
        await Complete(cluster, "whole", recipe);
        Assert.Equal(File.ReadAllBytes(_folder.In("whole/filled.jsonl")), File.ReadAllBytes(Filled));
    }

    private async Task CancelInSecondChunk()
    {
        await using var cluster = await GrainCluster.Start();
        var gate = new Gate();
        cluster.Host.OnSample = call => call.Number > HeldOutCalls + Chunk ? gate.Pass() : Task.CompletedTask;
        await Run(cluster, "run").Start(TestRuns.Request(Sheet(examples: 25, Blanks), _folder.In("run")));
        await gate.Reached;
        var phase = (await Ask(cluster, "run")).Phase!;
        Assert.Equal(("blank cells", Chunk, Blanks), (phase.Name, phase.Done, phase.Count));
        Assert.True(File.Exists(Filled));
        await Run(cluster, "run").Cancel();
        Assert.Equal(RunState.Cancelled, (await End(cluster, "run")).State);
    }
}
