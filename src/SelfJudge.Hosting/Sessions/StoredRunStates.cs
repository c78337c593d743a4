using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Serving;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Files;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting.Sessions;

/// <summary>Removes what clusters store about runs that are deleted.</summary>
internal static class StoredRunStates
{
    // Both have a file for each run's id. They are not in a run's folder, which may be a stranger's.
    private static string Addresses => Path.Combine(KnownRuns.StateFolder, "run-clusters");
    private static string Postponed => Path.Combine(LocalCluster.Folder, "deleted-runs");

    /// <summary>Remembers the cluster that has got a run. The local one is always asked.</summary>
    public static void Note(string run, ClusterAddress cluster)
    {
        try
        {
            if (!cluster.IsLocal)
                AtomicFolder.WriteFile(NewFile(Addresses, run),
                    JsonSerializer.Serialize(new Noted(cluster, cluster.Tls)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A user without a home folder can name the cluster to 'runs delete'.
        }
    }

    /// <param name="named">A cluster to ask besides the remembered ones.</param>
    /// <exception cref="RunFolderException">A cluster is executing one of the runs.</exception>
    public static async Task Remove(IReadOnlyList<RunFolder> runs, ClusterAddress? named)
    {
        foreach (var cluster in ClustersOf(runs, named))
            await TryRemove(runs, cluster);
        var isLocalDone = LocalCluster.State is { } local
            ? await TryRemove(runs, ClusterAddress.Parse(local.Cluster) with { Tls = local.Tls })
            : !Directory.Exists(LocalCluster.Folder);
        foreach (var run in runs)
            try
            {
                if (!isLocalDone)
                    File.Create(NewFile(Postponed, run.Id)).Close();
                File.Delete(AddressOf(run));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A full disk is a reason to delete runs, and must not prevent it.
            }
    }

    /// <summary>Asks a run's cluster whether it has stopped the run. A stranger's cluster is not asked.</summary>
    public static async Task<bool> HasStaleAddress(RunFolder run, ClusterAddress? named)
    {
        var known = ClustersOf([run], named).Concat(LocalCluster.State is null ? [] : [ClusterAddress.Local(null)]);
        if (File.Exists(run.Result) || known.FirstOrDefault(one => RunAddress.Names(run, one)) is not { } cluster)
            return false;
        try
        {
            await using var session = await Session.Connect(cluster);
            var status = await cluster.AskRun(run.Id, session.Grains.GetGrain<IRunGrain>(run.Id).GetStatus);
            return RunAddress.IsStale(run, cluster, status);
        }
        catch (Exception e) when (Failures.Explain(e) is not null)
        {
            // The run then counts as under way, and the refusal to remove it says what to do.
            return false;
        }
    }

    /// <summary>Tells the local cluster of the runs that were deleted while it was down.</summary>
    public static async Task CatchUp(IGrainFactory grains)
    {
        foreach (var file in Directory.Exists(Postponed) ? Directory.GetFiles(Postponed) : [])
        {
            await grains.GetGrain<IRunRemovalGrain>(Path.GetFileName(file)).Forget();
            File.Delete(file);
        }
    }

    /// <summary>The clusters that may know some runs, apart from the local one.</summary>
    public static IEnumerable<ClusterAddress> ClustersOf(IEnumerable<RunFolder> runs, ClusterAddress? named) =>
        runs.Select(Remembered).Prepend(named).OfType<ClusterAddress>().DistinctBy(cluster => $"{cluster}")
            .Where(cluster => !cluster.IsLocal);

    /// <summary>What the local cluster serves, and those other clusters that answer.</summary>
    public static async Task<List<ServedName>> Served(IEnumerable<ClusterAddress> clusters)
    {
        var served = ServedRuns.Local().ToList();
        foreach (var cluster in clusters)
            try
            {
                await using var session = await Session.Connect(cluster);
                served.AddRange(await session.Grains.GetGrain<IServingGrain>(0).List());
            }
            catch (Exception e) when (Failures.Explain(e) is not null)
            {
                // One that is long gone serves nothing.
            }
        return served;
    }

    private static string AddressOf(RunFolder run) => Path.Combine(Addresses, run.Id);

    private static ClusterAddress? Remembered(RunFolder run) =>
        File.Exists(AddressOf(run)) && JsonSerializer.Deserialize<Noted>(File.ReadAllText(AddressOf(run))) is { } noted
            ? noted.Cluster with { Tls = noted.Tls } : null;

    private static string NewFile(string folder, string run) =>
        Path.Combine(Directory.CreateDirectory(folder).FullName, run);

    // A cluster that is long gone must not keep a run on the disk.
    private static async Task<bool> TryRemove(IEnumerable<RunFolder> runs, ClusterAddress cluster)
    {
        try
        {
            await using var session = await Session.Connect(cluster);
            foreach (var run in runs)
                if (!await session.Grains.GetGrain<IRunRemovalGrain>(run.Id).Forget())
                    throw new RunFolderException($"run {run.Name} is under way at {cluster}: cancel it first");
            return true;
        }
        catch (Exception e) when (e is not RunFolderException && Failures.Explain(e) is { } reason)
        {
            Notes.Say($"note: the cluster at {cluster} may keep the recipe and status of a deleted run: {reason}");
            return false;
        }
    }

    private sealed record Noted(ClusterAddress Cluster, TlsFiles? Tls);
}
