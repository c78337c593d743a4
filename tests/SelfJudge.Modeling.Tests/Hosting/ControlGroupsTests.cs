using SelfJudge.Modeling.Native;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Hosting;

public sealed class ControlGroupsTests
{
    // The layouts are those of cgroups(7).
    [Theory]
    [InlineData(5L, "0::/system.slice/silo.service", "system.slice/silo.service/memory.max=5", "system.slice/memory.max=9")]
    [InlineData(5L, "0::/job/step/task", "job/step/task/memory.max=max", "job/memory.max=5", "other/memory.max=1")]
    [InlineData(5L, "3:cpu:/\n2:blkio,memory:/slurm/job\n0::/", "memory/slurm/memory.limit_in_bytes=5")]
    [InlineData(5L, "2:memory:/docker/unseen", "memory/memory.limit_in_bytes=5")]
    [InlineData(5L, "", "memory.max=5")]
    [InlineData(null, "0::/", "memory.max=max")]
    public void The_smallest_limit_above_the_process_counts(long? limit, string memberships, params string[] files)
    {
        using var folder = new TemporaryFolder();
        foreach (var file in files.Append($"own={memberships}").Select(file => file.Split('=')))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(folder.In(file[0]))!);
            File.WriteAllText(folder.In(file[0]), file[1] + "\n");
        }
        Assert.Equal(limit, ControlGroups.MemoryLimit(folder.In("own"), folder.Path));
    }
}
