using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Native;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting.Sessions;

/// <summary>A connection to grains: to a named cluster, or to a silo that this process starts for itself.</summary>
internal sealed class Session : IAsyncDisposable
{
    private static bool _hasToldOfDtype;

    private readonly IAsyncDisposable? _silo;
    private readonly IHost? _client;
    private FolderLock? _lock;

    private Session(IGrainFactory grains, IAsyncDisposable? silo, IHost? client, FolderLock? @lock)
    {
        Grains = grains;
        _silo = silo;
        _client = client;
        _lock = @lock;
    }

    public IGrainFactory Grains { get; }

    /// <summary>The embedded silo's dashboard; null on a named cluster.</summary>
    public Uri? Dashboard { get; private init; }

    /// <summary>The name of the embedded silo's model host.</summary>
    public const string EmbeddedHost = "embedded";

    /// <summary>Starts a silo in this process that executes a run in <paramref name="folder"/>.</summary>
    /// <exception cref="UserError">The folder cannot be written, or another process executes the run.</exception>
    public static async Task<Session> Embed(RunFolder folder, DeviceChoice device, bool verbose)
    {
        var held = FolderLock.Take(folder, RunMarker.Run);
        try
        {
            var server = await Start(folder.Storage, device, verbose);
            var o = server.Options;
            new RunAddress(folder.Id, Environment.ProcessId, new ClusterAddress(new IPEndPoint(IPAddress.Loopback, o.GatewayPort), null),
                server.Dashboard.ToString()).Write(folder);
            return new Session(server.Grains, server, null, held) { Dashboard = server.Dashboard };
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Starts a silo in this process whose grains leave nothing behind.</summary>
    public static async Task<Session> Embed(DeviceChoice device, bool verbose)
    {
        var server = await Start(null, device, verbose);
        return new Session(server.Grains, server, null, null) { Dashboard = server.Dashboard };
    }

    /// <summary>Connects to a cluster.</summary>
    /// <exception cref="UserError">Nobody answers there.</exception>
    public static async Task<Session> Connect(ClusterAddress cluster)
    {
        if (LocalCluster.State is { Pages.Port: var pages } && cluster.Gateway?.Equals(new IPEndPoint(IPAddress.Loopback, pages)) == true)
            throw new UserError($"--cluster {cluster} names the port of the pages, and a gateway is meant: write --cluster local");
        var client = await cluster.Connect();
        return new Session(client.Services.GetRequiredService<IGrainFactory>(), null, client, null);
    }

    /// <summary>Connects to a cluster if one is named, and otherwise starts a silo in this process.</summary>
    public static Task<Session> Open(ClusterAddress? cluster, DeviceChoice device, bool verbose) =>
        cluster is null ? Embed(device, verbose) : Connect(cluster);

    /// <summary>Connects to a named cluster, to have it execute a run in <paramref name="folder"/>: on a silo that sees it too, if there is
    /// one.</summary>
    /// <exception cref="UserError">Nobody answers there, the folder cannot be written, or another process executes the run.</exception>
    public static async Task<Session> Connect(ClusterAddress cluster, RunFolder folder)
    {
        var session = await Connect(cluster);
        try
        {
            session._lock = FolderLock.Take(folder, RunMarker.Run);
            new RunAddress(folder.Id, RunAddress.Elsewhere, cluster, "").Write(folder);
            StoredRunStates.Note(folder.Id, cluster);
            session._lock.LetOthersIn();
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Says whether the cluster goes on with the run when this connection ends.</summary>
    public void HandOver(bool isHandedOver) => _lock!.HandOver(isHandedOver);

    private static async Task<SelfJudgeServer> Start(string? storage, DeviceChoice device, bool verbose)
    {
        if (TorchRuntime.Problem is { } problem)
            throw new UserError(problem);
        if (WeightDtypes.NoteOn(device.Dtype) is { } note && !Interlocked.Exchange(ref _hasToldOfDtype, true))
            Notes.Say($"--dtype {$"{device.Dtype}".ToLowerInvariant()}: {note}");
        if (WeightDtypes.WarningFor(device.Dtype, device.Device) is { } warning && !Interlocked.Exchange(ref _hasToldOfDtype, true))
            Notes.Say(warning);
        var host = new ModelHostOptions { Name = EmbeddedHost, Device = device.Device, Dtype = device.Dtype, Workers = device.Workers };
        host = host with { Say = Notes.Say };
        var building = Task.Run(() => SelfJudgeServer.Build(new ServerOptions
        {
            Storage = storage,
            ModelHost = device.GathersBatches ? host : host with { BatchWindow = TimeSpan.Zero },
            Graders = device.Graders,
            IsEmbedded = true,
            LogToConsole = verbose
        }));
        // Meanwhile on another core. If it fails, the model host tries again and reports why.
        await Task.Run(TorchRuntime.EnsureLoaded).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var server = await building;
        await server.StartAsync();
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        if (_silo is not null)
            await _silo.DisposeAsync();
        if (_client is not null)
        {
            // Orleans sends cancellations in the background. Without them the hosts would finish work that nobody waits for.
            if (Termination.IsRequested)
                await Task.Delay(TimeSpan.FromSeconds(1), WallClock.Time);
            await _client.StopAsync();
            _client.Dispose();
        }
        _lock?.Dispose();
    }
}
