namespace SelfJudge.Modeling.Native;

/// <summary>Linux's control groups, by which containers, systemd and Slurm limit memory.</summary>
internal static class ControlGroups
{
    /// <summary>The smallest limit of this process's group and of its parents; null if there is none.</summary>
    public static long? MemoryLimit(string memberships = "/proc/self/cgroup", string mount = "/sys/fs/cgroup")
    {
        var groups = Read(memberships).Split('\n').Select(line => line.Split(':', 3)).Where(parts => parts.Length == 3);
        // Version 2 names no controller. A container may see only its own group, at the top of the mount.
        return Limits("", "memory.max").Concat(Limits("memory", "memory.limit_in_bytes")).Min();

        IEnumerable<long?> Limits(string controller, string file)
        {
            var own = groups.FirstOrDefault(parts => parts[1].Split(',').Contains(controller))?[2] ?? "/";
            for (var group = own; group is not null; group = Path.GetDirectoryName(group))
                if (long.TryParse(Read(Path.Join(mount, controller, group, file)), out var limit))
                    yield return limit;
        }
    }

    private static string Read(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllText(file) : "";
        }
        catch (UnauthorizedAccessException)
        {
            return "";
        }
    }
}
