using ArchUnitNET.Domain;
using ArchUnitNET.Loader;
using SelfJudge.Grains.Runs;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests;

/// <summary>What the compiled code of runs and grains may use. The order of the projects is held by the system tests.</summary>
public sealed class LayerTests
{
    private static readonly Architecture Compiled =
        new ArchLoader().LoadAssemblies(typeof(RunFolder).Assembly, typeof(RunGrain).Assembly).Build();

    // The scores of a policy's answers are a released type of that package, and need no world.
    [SlowFact]
    public void Only_one_type_reaches_the_built_in_worlds() => Assert.Equal(["SelfJudge.Runs.Worlds.WorldGateway"],
        UsersOf(used => used.StartsWith("SelfJudge.World.", StringComparison.Ordinal) && used != "SelfJudge.World.PolicyScores"));

    [SlowFact]
    public void Runs_know_no_actors()
    {
        var users = UsersOf(used => used.StartsWith("Orleans.IGrain", StringComparison.Ordinal));
        Assert.Contains(typeof(RunGrain).FullName, users);
        Assert.DoesNotContain(users, user => user.StartsWith("SelfJudge.Runs.", StringComparison.Ordinal));
    }

    // The log of metrics uses TorchSharp's writer of TensorBoard files.
    [SlowFact]
    public void Neither_computes_with_tensors()
    {
        Assert.Equal(["SelfJudge.Runs.Logs.MetricsLog"], UsersOf(used => used.StartsWith("TorchSharp.", StringComparison.Ordinal)));
        Assert.Empty(UsersOf(used => used.StartsWith("SelfJudge.Modeling.Kernels.", StringComparison.Ordinal)));
    }

    private static List<string> UsersOf(Func<string, bool> isUsed) =>
        [.. Compiled.Types.Where(type => type.Dependencies.Any(d => isUsed(d.Target.FullName))).Select(type => type.FullName)];
}
