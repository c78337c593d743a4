using System.Diagnostics;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>A cluster of which one machine or another is struck again and again while it makes a run.</summary>
public sealed class ChaosTests(ITestOutputHelper output) : IDisposable
{
    private const int DefaultStrikes = 100;
    private const string SeedVariable = "CHAOS_SEED", StrikesVariable = "CHAOS_STRIKES", CalmVariable = "CHAOS_CALM";

    // What is frozen or cut off may be missed, or come back before. The next strike may come before the run has recovered.
    private static readonly TimeSpan LongestAbsence = TimeSpan.FromSeconds(10), LongestCalm = TimeSpan.FromSeconds(10),
        LongestStandstill = TimeSpan.FromMinutes(5), LookPeriod = TimeSpan.FromMilliseconds(20);

    private static readonly string[] Members = ["the Redis", "the coordinating silo", "host-1", "host-2"];
    private static readonly string[] Kinds = ["killed", "told to end", "frozen", "cut off", "not heard"];

    private readonly TemporaryFolder _folder = new();

    private string Run => _folder["run"];

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_comes_to_the_same_end_whatever_strikes_its_cluster()
    {
        var (seed, strikes) = (Given(SeedVariable, Random.Shared.Next(1000)), Given(StrikesVariable, DefaultStrikes));
        var calm = TimeSpan.FromSeconds(Given(CalmVariable, 0)); // at least, after each
        output.WriteLine($"{SeedVariable}={seed} {StrikesVariable}={strikes} {CalmVariable}={calm.TotalSeconds}");
        var random = new Random(seed);
        // Enough for that many.
        var steps = SmallRun.Set($"stages.Self-Judge.steps={strikes * (40 + 30 * (int)calm.TotalSeconds)}", "stages.Self-Judge.prompts=32");
        var undisturbed = await _folder.Client(SmallRun.Train(_folder["undisturbed"], steps));
        Assert.True(undisturbed.ExitCode == 0, undisturbed.ToString());

        await using var cluster = await MachineCluster.Start(_folder, Members.Length + 1);
        await using var processes = new LastingProcesses(cluster.StartRedis, () => cluster.StartSilo(1, "--no-model-host"),
            () => cluster.StartSilo(2, "--model-host", Members[2]), () => cluster.StartSilo(3, "--model-host", Members[3]));
        for (var i = 0; i < processes.Count; i++)
            await processes.Running(i);
        await using var client = cluster.StartConsole(Members.Length, SmallRun.Train(Run, steps));
        await client.Until(() => SmallRun.NewestCheckpoint(Run) > 0, "a checkpoint");

        var clock = Stopwatch.StartNew();
        var steady = Watch(client, processes, clock);
        var struck = new List<(string How, double Since)>();
        while (struck.Count < strikes && !steady.IsCompleted)
        {
            await Task.Delay(calm + random.NextDouble() * LongestCalm);
            var (member, kind, absence) =
                (random.Next(Members.Length), Kinds[random.Next(Kinds.Length)], random.NextDouble() * LongestAbsence);
            var process = await processes.Running(member);
            var (step, since) = (SmallRun.NewestCheckpoint(Run), clock.Elapsed);
            await Strike(cluster, member, process, kind, absence);
            struck.Add((kind, since.TotalSeconds));
            output.WriteLine($"{struck.Count,4}. at {since.TotalSeconds,6:0.0} s, step {step}: {Members[member]} {kind}, "
                + $"{(clock.Elapsed - since).TotalSeconds:0.0} s");
        }
        var standstills = await steady;
        var ended = await client.End();
        Assert.True(ended.ExitCode == 0, ended.ToString());
        foreach (var interruption in SmallRun.Result(Run)["interruptions"]!.AsArray())
            output.WriteLine(interruption!.ToJsonString());
        output.WriteLine($"{struck.Count} strikes in {clock.Elapsed.TotalMinutes:0.0} minutes");
        // From one strike to the next.
        var until = struck.Skip(1).Select(s => s.Since).Append(double.MaxValue);
        var seconds = struck.Zip(until, (s, next) => (s.How, Longest: standstills.Where(g => g.Until > s.Since && g.Since < next)
            .Select(g => g.Until - g.Since).DefaultIfEmpty().Max()));
        foreach (var kind in seconds.GroupBy(s => s.How))
            output.WriteLine($"{kind.Count()} times {kind.Key}: the run stood still for {kind.Average(s => s.Longest):0.0} s in the mean, "
                + $"{kind.Max(s => s.Longest):0.0} s at most");
        await SmallRun.AssertSame(_folder["undisturbed"], Run);
    }

    private static async Task Strike(MachineCluster cluster, int member, ConsoleProcess process, string kind, TimeSpan absence)
    {
        switch (kind)
        {
            case "killed":
                await process.Kill();
                break;
            case "told to end":
                process.Terminate();
                await process.End();
                break;
            case "frozen":
                process.Freeze();
                await Task.Delay(absence);
                process.Thaw();
                break;
            case "cut off":
                await cluster.Machines.Unplug(member);
                await Task.Delay(absence);
                await cluster.Machines.Plug(member);
                break;
            default:
                await cluster.Machines.Mute(member);
                await Task.Delay(absence);
                await cluster.Machines.Unmute(member);
                break;
        }
    }

    private static int Given(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } given ? int.Parse(given) : otherwise;

    /// <summary>When one step of the run was made and when the next, in seconds, up to its end. Fails where it stands still for too
    /// long.</summary>
    private async Task<List<(double Since, double Until)>> Watch(ConsoleProcess client, LastingProcesses cluster, Stopwatch clock)
    {
        var (gaps, newest, since) = (new List<(double, double)>(), SmallRun.NewestCheckpoint(Run), clock.Elapsed);
        for (; !client.HasEnded; await Task.Delay(LookPeriod))
        {
            Assert.True(clock.Elapsed - since < LongestStandstill,
                $"the run stands still\n{client.Output}{client.Errors}\n{cluster.Output}");
            if (SmallRun.NewestCheckpoint(Run) is var now && now == newest)
                continue;
            gaps.Add((since.TotalSeconds, clock.Elapsed.TotalSeconds));
            (newest, since) = (now, clock.Elapsed);
        }
        return gaps;
    }
}
