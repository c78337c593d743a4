using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>What a run comes to does not depend on the width of the processor's vectors.</summary>
public sealed class VectorWidthTests(UninterruptedRun uninterrupted) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_on_vectors_of_256_bits_ends_with_the_same_bits()
    {
        // The runtime's vectors and LibTorch's.
        var ended = await ConsoleProcess.Run("/usr/bin/env", _folder.Path, ["DOTNET_EnableAVX512=0", "ATEN_CPU_CAPABILITY=avx2",
            Programs.DotNet, "exec", Programs.Client, .. SmallRun.Train(_folder["run"])]);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        await SmallRun.AssertSame(await uninterrupted.Folder, _folder["run"]);
    }
}
