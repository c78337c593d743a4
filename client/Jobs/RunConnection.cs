using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Jobs;

/// <summary>A run that another process or a cluster executes, and the connection by which it is asked for.</summary>
internal sealed class RunConnection : IAsyncDisposable
{
    private readonly Session _session;
    private readonly ClusterAddress _cluster;

    private RunConnection(Session session, ClusterAddress cluster, string id, RunFolder folder, bool isByFolder)
    {
        _session = session;
        _cluster = cluster;
        Id = id;
        Folder = folder;
        IsByFolder = isByFolder;
        Grain = session.Grains.GetGrain<IRunGrain>(id);
    }

    public IRunGrain Grain { get; }

    public string Id { get; }

    public RunFolder Folder { get; }

    /// <summary>Whether its folder is ours to read.</summary>
    public bool IsByFolder { get; }

    /// <summary>The connection to whoever executes the run in a folder.</summary>
    /// <param name="tls">Certificates in place of those that the folder names.</param>
    /// <exception cref="UserError">Nobody does, or he does not answer.</exception>
    public static async Task<RunConnection> Open(RunFolder folder, TlsFiles? tls)
    {
        if (RunAddress.Find(folder) is not { } address || address.ProcessId == RunAddress.Elsewhere && File.Exists(folder.Result))
            throw new UserError(File.Exists(folder.Result)
                ? $"no process is executing run {folder.Name}: it is completed; 'show {folder.Path}' prints its result"
                : $"no process is executing run {folder.Name}; 'show {folder.Path}' shows its progress, 'resume {folder.Path}' continues "
                    + $"it");
        if (address.Cluster is not { } cluster)
            throw new UserError($"process {address.ProcessId} is about to execute run {folder.Name}: ask again in a moment");
        cluster = cluster with { Tls = tls ?? cluster.Tls };
        return new RunConnection(await Session.Connect(cluster), cluster, address.RunId, folder, true);
    }

    /// <summary>The connection to a run by what a cluster calls it: its id, or its name or folder where that is one run's alone.</summary>
    /// <exception cref="UserError">The cluster does not answer, or knows no such run, or several.</exception>
    public static async Task<RunConnection> Open(ClusterAddress cluster, string run)
    {
        var session = await Session.Connect(cluster);
        try
        {
            var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(run));
            var found = (await session.Grains.GetGrain<IClusterGrain>(0).Runs())
                .Where(r => r.Folder == path || RunId.NameOf(r.Folder) == run || RunNames.Abbreviates(run, r.RunId, RunId.NameOf(r.Folder)))
                .ToList();
            if (found.Count > 1)
                throw new UserError($"the cluster at {cluster} has several runs '{run}': name one by its id, "
                    + string.Join(" or ", found.Select(r => r.RunId)));
            // One that ended long ago is known by its id alone.
            var status = found.Count == 1 ? found[0] : await session.Grains.GetGrain<IRunGrain>(run).GetStatus();
            return status.Folder.Length > 0
                ? new RunConnection(session, cluster, status.RunId, new RunFolder(status.Folder), false)
                : throw new UserError(
                    $"the cluster at {cluster} knows no run '{run}'; 'runs --cluster {cluster}' lists those that it knows");
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Where the run stands.</summary>
    /// <exception cref="OrleansException">Nobody answers any more.</exception>
    /// <exception cref="TimeoutException">Likewise.</exception>
    public Task<RunStatus> GetStatus() =>
        _cluster.AskRun(Id, () => IsByFolder && _cluster.Store is null ? RemoteRun.GetStatus(Grain, Folder) : Grain.GetStatus());

    public ValueTask DisposeAsync() => _session.DisposeAsync();
}
