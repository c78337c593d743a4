using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Messaging;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Client.Commands;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client;

/// <summary>A connection to grains: to a named cluster, or to a silo that this process starts for itself.</summary>
internal sealed class Session : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // How soon a client knows of a silo that has joined or died.
    private static readonly TimeSpan GatewayPeriod = TimeSpan.FromSeconds(3);

    private readonly IAsyncDisposable? _silo;
    private readonly IHost? _client;
    private FolderLock? _lock;

    private Session(IGrainFactory grains, IAsyncDisposable? silo, IHost? client, FolderLock? @lock) =>
        (Grains, _silo, _client, _lock) = (grains, silo, client, @lock);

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
        using var patience = new CancellationTokenSource(Patience);
        var credentials = cluster.OpenCredentials();
        if (cluster.Store is { } server)
            cluster = cluster with { Store = server with { Certificates = credentials as ClusterCertificates } };
        try
        {
            cluster = cluster with { ClusterId = await Probe(cluster, credentials, patience.Token) };
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            throw NoAnswer(cluster, e);
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            throw new UserError(e.Message);
        }
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Logging.ClearProviders();
        builder.Services.AddSelfJudgeExceptions();
        builder.Services.AddSingleton(credentials);
        builder.UseOrleansClient(client =>
        {
            credentials.Configure(client);
            client.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (cluster.ClusterId, cluster.ClusterId));
            if (cluster.Store is { } store)
            {
                store.Configure(client);
                client.UseConnectionRetryFilter<OtherGateways>();
                client.AddOutgoingGrainCallFilter<OtherSilos>();
                client.Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = GatewayPeriod);
            }
            else
                client.UseStaticClustering(cluster.Gateway!);
        });
        var host = builder.Build();
        // The client's own start is slow on a busy machine, and is not the silo's silence.
        var grains = host.Services.GetRequiredService<IGrainFactory>();
        using var answering = new CancellationTokenSource(Patience);
        try
        {
            await host.StartAsync(answering.Token);
        }
        catch (Exception e) when (e is OrleansException or OperationCanceledException or SocketException or AuthenticationException)
        {
            host.Dispose();
            throw e is AuthenticationException ? new UserError(e.Message) : NoAnswer(cluster, e);
        }
        // The silo that is asked may just have died.
        if (cluster.Store is not null)
            await WarnOfVersion(host.Services.GetRequiredService<IGatewayListProvider>(), credentials)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new Session(grains, null, host, null);
    }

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
        if (device.Dtype == WeightDtype.Rounded)
            Console.Error.WriteLine($"--dtype rounded: {WeightDtypes.Rounding}");
        var server = SelfJudgeServer.Build(new ServerOptions
        {
            Storage = storage,
            ModelHost = new ModelHostOptions { Name = EmbeddedHost, Device = device.Device, Dtype = device.Dtype },
            IsEmbedded = true,
            LogToConsole = verbose
        });
        await server.StartAsync();
        return server;
    }

    // The Orleans client takes its time over a port where nobody listens; a plain connection tells at once. Returns the cluster's id.
    private static async Task<string> Probe(ClusterAddress cluster, Credentials credentials, CancellationToken cancellation)
    {
        if (cluster.Store is { } store)
        {
            await store.Try(cancellation);
            return cluster.ClusterId;
        }
        var silo = await ClusterIdQuery.Ask(cluster.Gateway!, credentials, cancellation);
        return OtherVersion(cluster.Gateway!, silo?.Version) is { } problem ? throw new UserError(problem) : silo!.Value.Id;
    }

    // Only a warning: while silos are replaced one after another, the others may have this console's version.
    private static async Task WarnOfVersion(IGatewayListProvider gateways, Credentials credentials)
    {
        using var patience = new CancellationTokenSource(GatewayPeriod);
        if (await gateways.GetGateways().WaitAsync(patience.Token) is not [var first, ..])
            return;
        var gateway = IPEndPoint.Parse($"{first.Host}:{first.Port}");
        if (OtherVersion(gateway, (await ClusterIdQuery.Ask(gateway, credentials, patience.Token))?.Version) is { } problem)
            await Console.Error.WriteLineAsync($"warning: {problem}");
    }

    private static string? OtherVersion(IPEndPoint gateway, string? version) => version == SelfJudgeCluster.Version ? null
        : $"the silo at {gateway} has version {version ?? "0.1.0 (it does not tell one)"}, and this console has "
            + $"{SelfJudgeCluster.Version}: use the same version for all silos and consoles";

    private static UserError NoAnswer(ClusterAddress cluster, Exception e) =>
        new($"no silo answers at {cluster}: "
            + (e is OperationCanceledException ? $"nothing within {Patience.TotalSeconds:0} s"
                : cluster.Store is not null ? "none of this cluster is running" : e.Message));

    public async ValueTask DisposeAsync()
    {
        if (_silo is not null)
            await _silo.DisposeAsync();
        if (_client is not null)
        {
            // Orleans sends cancellations in the background. Without them the hosts would finish work that nobody waits for.
            if (Termination.IsRequested)
                await Task.Delay(Pause * 2);
            await _client.StopAsync();
            _client.Dispose();
        }
        _lock?.Dispose();
    }

    // A silo that has just died is among those that the store names, until the others have missed it. One that lives and lets us not in
    // is not asked again: that is said.
    private sealed class OtherGateways(IGatewayListProvider gateways, Credentials credentials) : IClientConnectionRetryFilter
    {
        public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
        {
            var known = await gateways.GetGateways();
            foreach (var gateway in known)
                try
                {
                    await credentials.Try(IPEndPoint.Parse($"{gateway.Host}:{gateway.Port}"), cancellationToken);
                }
                catch (SocketException)
                {
                    // dead
                }
            if (known.Count == 0)
                return false;
            await Task.Delay(Pause, cancellationToken);
            return true;
        }
    }

    // What needed a silo that has just died is asked again of the others; whatever a console asks may be asked twice.
    private sealed class OtherSilos : IOutgoingGrainCallFilter
    {
        public async Task Invoke(IOutgoingGrainCallContext context)
        {
            for (var since = TimeProvider.System.GetTimestamp(); ;)
                try
                {
                    await context.Invoke();
                    return;
                }
                // The client's own questions to a silo as such are for that one; a text that comes in pieces would lack some.
                catch (Exception e) when (e is SiloUnavailableException or OrleansMessageRejectionException
                    && !context.TargetId.IsSystemTarget()
                    && context.InterfaceMethod?.DeclaringType != typeof(IAsyncEnumerableGrainExtension)
                    && TimeProvider.System.GetElapsedTime(since) < Patience)
                {
                    await Task.Delay(Pause);
                }
        }
    }
}
