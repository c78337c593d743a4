namespace SelfJudge.Modeling.Native;

/// <summary>Memory as Linux counts it, and elsewhere as the garbage collector last saw it. Null where the system does not say.</summary>
public static class SystemMemory
{
    /// <summary>Bytes that this process can still take, by the machine's memory and its control group's limit.</summary>
    public static long? Available => Least(ControlGroups.MemoryLimit() - OfProcess("RssAnon:"),
        Read("/proc/meminfo", "MemAvailable:") ?? Total - GC.GetGCMemoryInfo().MemoryLoadBytes);

    /// <summary>The most that this process could still get, with swap space. Only Linux says that reliably.</summary>
    internal static long? Obtainable => Available + Read("/proc/meminfo", "SwapFree:") ?? Total;

    /// <summary>Bytes of the machine, or of its control group's limit where that is less.</summary>
    public static long? Total => Least(ControlGroups.MemoryLimit(),
        Read("/proc/meminfo", "MemTotal:") ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The value in bytes of an entry in <c>/proc/self/status</c>.</summary>
    public static long? OfProcess(string key) => Read("/proc/self/status", key);

    private static long? Least(params long?[] amounts) => amounts.Min();

    private static long? Read(string file, string key) =>
        File.Exists(file) && File.ReadLines(file).FirstOrDefault(l => l.StartsWith(key, StringComparison.Ordinal)) is { } line
            ? 1024 * long.Parse(line[key.Length..].Replace("kB", "", StringComparison.Ordinal)) : null;
}
