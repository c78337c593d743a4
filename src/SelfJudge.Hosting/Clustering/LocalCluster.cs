using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>A silo of the local cluster.</summary>
/// <param name="Device">Null for a silo that only coordinates.</param>
internal sealed record LocalSilo(string Name, string? Device, int Workers)
{
    public int ProcessId { get; init; }
    public int Restarts { get; init; }

    /// <summary>Why it could not be started; null if it was.</summary>
    public string? Problem { get; init; }

    /// <summary>Where other silos reach it.</summary>
    public string Address { get; init; } = "";

    /// <summary>How its last process ended; null if none has.</summary>
    public string? LastEnd { get; init; }

    /// <summary>Whether it is to be removed.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Identifies the request that added it, because only the supervisor can choose a free name.</summary>
    public Guid? Ticket { get; init; }
}

/// <summary>What the supervisor of the local cluster tells other commands.</summary>
/// <param name="ProcessId">The supervisor's.</param>
/// <param name="Cluster">The address for consoles.</param>
internal sealed record LocalClusterState(int ProcessId, string Cluster, TlsFiles? Tls, IReadOnlyList<LocalSilo> Silos)
{
    public Uri? Pages { get; init; }

    /// <summary>The addresses of the silos that were removed. The cluster itself knows only that they are gone.</summary>
    public IReadOnlyList<string> Removed { get; init; } = [];
}

/// <summary>What the next <c>cluster up</c> takes over.</summary>
internal sealed record KeptCluster
{
    /// <summary>The options with which it was started.</summary>
    public string[] Options { get; init; } = [];

    /// <summary>The folder to which their paths refer.</summary>
    public string Directory { get; init; } = ".";

    public LocalClusterState? Last { get; init; }

    /// <summary>The folders of the runs that the supervisor has stopped and will continue, by their ids.</summary>
    public Dictionary<string, string> PausedRuns { get; init; } = [];

    /// <summary>The unfinished batches when it went down, a line each.</summary>
    public string[] Batches { get; init; } = [];
}

/// <summary>The folder of the cluster that <c>cluster up</c> starts. Commands and the supervisor talk through its files.</summary>
internal static class LocalCluster
{
    /// <summary>What <c>--cluster</c> calls it.</summary>
    public const string Name = "local";

    private static readonly JsonSerializerOptions Json = new(JsonStyle.SnakeCase) { WriteIndented = true };

    public static string Folder => Path.Combine(KnownRuns.StateFolder, "cluster");
    public static string Storage => Path.Combine(Folder, "grains.db");
    public static string Logs => Path.Combine(Folder, "logs");

    /// <summary>Whether a supervisor is running. Its lock goes with its process, however that ends.</summary>
    public static bool IsUp
    {
        get
        {
            if (!File.Exists(LockFile))
                return false;
            using var held = TryLock();
            return held is null;
        }
    }

    /// <summary>Null unless the cluster is up and has been healthy.</summary>
    public static LocalClusterState? State
    {
        get
        {
            try
            {
                return IsUp ? Read<LocalClusterState>(StateFile) : null;
            }
            catch (FileNotFoundException)
            {
                return null;
            }
        }
    }

    public static KeptCluster Kept => File.Exists(KeptFile) ? Read<KeptCluster>(KeptFile) : new KeptCluster();

    public static bool IsToStop => File.Exists(StopFile);

    private static string LockFile => Path.Combine(Folder, "supervisor.lock");
    private static string StateFile => Path.Combine(Folder, "cluster.json");
    private static string KeptFile => Path.Combine(Folder, "kept.json");

    private static string StopFile => Path.Combine(Folder, "stop");
    private static string Requests => Path.Combine(Folder, "requests");

    public static string LogOf(string silo) => Path.Combine(Logs, $"{silo}.log");

    /// <exception cref="UserError">The cluster is not up.</exception>
    public static LocalClusterState Require() => State ?? throw new UserError(IsUp ? "the local cluster is starting: ask again in a moment"
        : "no local cluster is up: start one with 'selfjudge cluster up --detach', or name another with --cluster");

    /// <summary>Makes this process the supervisor, until the result is disposed.</summary>
    /// <exception cref="UserError">There is one already.</exception>
    public static async Task<IDisposable> Supervise(TimeProvider time)
    {
        // The storage holds prompts and answers.
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(Folder);
        else
            Directory.CreateDirectory(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var held = TryLock();
        // Checking whether the cluster is up holds the lock for an instant.
        for (var attempt = 0; held is null && attempt < 10; attempt++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), time);
            held = TryLock();
        }
        if (held is null)
            throw new UserError("the local cluster is up already: 'cluster status' shows it, 'cluster serve' "
                + "changes its served models, and 'cluster down' stops it");
        BusyFiles.Delete(StateFile);
        BusyFiles.Delete(StopFile);
        Directory.CreateDirectory(Logs);
        Directory.CreateDirectory(Requests);
        _ = TakeRequests();
        return held;
    }

    /// <summary>Only the supervisor calls this.</summary>
    public static void Keep(Func<KeptCluster, KeptCluster> change)
    {
        lock (Json)
            AtomicFolder.WriteFile(KeptFile, JsonSerializer.Serialize(change(Kept), Json));
    }

    public static void Publish(LocalClusterState state)
    {
        Keep(kept => kept with { Last = state });
        AtomicFolder.WriteFile(StateFile, JsonSerializer.Serialize(state, Json));
    }

    /// <summary>Has the supervisor start a model host, and waits until it has joined.</summary>
    /// <exception cref="UserError">It did not start.</exception>
    public static async Task<LocalSilo> Add(string device, int? workers, TimeProvider time, CancellationToken cancellation)
    {
        var silos = Require().Silos;
        var ticket = Guid.NewGuid();
        var share = Environment.ProcessorCount / (1 + silos.Count(silo => silo is { Device: TorchDevices.Cpu, Problem: null }));
        Ask(new LocalSilo("", device, workers ?? Math.Max(1, share)) { Ticket = ticket });
        LocalSilo? added;
        while ((added = Require().Silos.FirstOrDefault(silo => silo.Ticket == ticket)) is null)
            await Task.Delay(TimeSpan.FromMilliseconds(100), time, cancellation);
        return added.Problem is { } problem ? throw new UserError($"{added.Name} did not start: {problem}") : added;
    }

    public static void AskToStop() => File.WriteAllText(StopFile, "");

    /// <summary>Asks the supervisor to add a silo, or to remove one that is leaving.</summary>
    public static void Ask(LocalSilo silo) =>
        AtomicFolder.WriteFile(Path.Combine(Requests, $"{Guid.NewGuid():N}.json"), JsonSerializer.Serialize(silo, Json));

    /// <summary>The silos that were asked for since the last call.</summary>
    public static List<LocalSilo> TakeRequests()
    {
        var files = Directory.GetFiles(Requests, "*.json").Where(file => !AtomicFolder.IsTemporary(file)).ToList();
        var silos = files.ConvertAll(Read<LocalSilo>);
        files.ForEach(BusyFiles.Delete);
        return silos;
    }

    private static T Read<T>(string file) => JsonSerializer.Deserialize<T>(BusyFiles.ReadAllText(file), Json)!;

    private static FileStream? TryLock()
    {
        try
        {
            return new FileStream(LockFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
