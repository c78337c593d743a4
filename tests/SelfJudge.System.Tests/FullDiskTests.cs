using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class FullDiskTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_run_on_a_full_disk_fails_with_its_cause_and_ends_once_there_is_space()
    {
        var run = _folder["disk/run"];
        Directory.CreateDirectory(_folder["disk"]);
        await Mount("size=16m");
        try
        {
            // Room for the logs and some checkpoints of the run, and none for more.
            using (var ballast = File.Create(_folder["disk/ballast"]))
                ballast.Write(new byte[(16 << 20) - (1 << 20)]);
            var failed = await Client(SmallRun.Train(run));
            Assert.True(failed.ExitCode == 1, failed.ToString());
            Assert.Matches($"^the run failed: No space left on device : '{run}/.*'\nwhat it made is in {run}; fix the cause, then "
                + $"go on with: selfjudge resume {run}\n$", failed.Errors);
            var before = SmallRun.NewestCheckpoint(run);
            Assert.InRange(before, 1, SmallRun.Steps - 1);

            File.Delete(_folder["disk/ballast"]);
            var resumed = await Client("resume", run);
            Assert.True(resumed.ExitCode == 0, resumed.ToString());
            Assert.Equal(Enumerable.Range(1, SmallRun.Steps), SmallRun.Metrics(run).Select(r => (int)r["run_step"]!));
            Assert.Empty(Directory.GetFileSystemEntries(run, ".writing-*", SearchOption.AllDirectories));
        }
        finally
        {
            await ConsoleProcess.Run("umount", _folder.Path, _folder["disk"]);
        }
    }

    // In a process of its own: the disk cannot be unmounted while a process that outlives the command has a file open on it.
    private Task<Ended> Client(params IEnumerable<string> arguments) => ConsoleProcess.Run(Programs.Client, _folder.Path, arguments);

    private async Task Mount(string options)
    {
        if (!OperatingSystem.IsLinux())
            Assert.Skip("needs a tmpfs");
        var mounted = await ConsoleProcess.Run("mount", _folder.Path, "-t", "tmpfs", "-o", options, "tmpfs", _folder["disk"]);
        if (mounted.ExitCode != 0)
            Assert.Skip($"needs the right to mount a tmpfs: {mounted.Errors.Trim()}");
    }
}
