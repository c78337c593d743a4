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

namespace SelfJudge.Hosting.Clustering;

/// <summary>How a client reaches a cluster: by one silo's gateway, or by the store that knows all silos.</summary>
/// <param name="ClusterId">Needed with a store. A gateway tells its own.</param>
internal sealed record ClusterConnection(IPEndPoint? Gateway, ClusterStore? Store, string ClusterId, Credentials Credentials,
    TimeProvider Time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // How soon a client knows of a silo that has joined or died.
    private static readonly TimeSpan GatewayPeriod = TimeSpan.FromSeconds(3);

    /// <summary>Starts a client, whose services have the <see cref="IGrainFactory"/>.</summary>
    /// <exception cref="UserError">Nobody answers there.</exception>
    public async Task<IHost> Open()
    {
        using var patience = new CancellationTokenSource(Patience, Time);
        var (cluster, credentials) = (this, Credentials);
        if (cluster.Store is { } server)
            cluster = cluster with { Store = server with { Certificates = credentials as ClusterCertificates, Cluster = ClusterId } };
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
        var host = await Start(cluster, credentials, mayStartAgain: cluster.Store is not null);
        // The silo that is asked may just have died.
        if (cluster.Store is not null)
            await WarnOfVersion(host.Services.GetRequiredService<IGatewayListProvider>(), credentials)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return host;
    }

    private async Task<IHost> Start(ClusterConnection cluster, Credentials credentials, bool mayStartAgain)
    {
        var host = Build(cluster, credentials);
        // The client's own start is slow on a busy machine, and is not the silo's silence.
        _ = host.Services.GetRequiredService<IGrainFactory>();
        using var answering = new CancellationTokenSource(Patience, Time);
        try
        {
            await host.StartAsync(answering.Token);
            return host;
        }
        catch (Exception e) when (e is OrleansException or OperationCanceledException or SocketException or AuthenticationException)
        {
            // A client whose gateway freezes just after letting it in waits for that one alone.
            using (host)
                if (!(mayStartAgain && answering.IsCancellationRequested && await HasLiveGateway(host)))
                    throw e is AuthenticationException or StoreException ? new UserError(e.Message) : NoAnswer(cluster, e);
            return await Start(cluster, credentials, mayStartAgain: false);
        }
    }

    // The store itself may be what does not answer.
    private async Task<bool> HasLiveGateway(IHost host)
    {
        var asking = ActivatorUtilities.CreateInstance<OtherGateways>(host.Services).DoesAnyAnswer().WaitAsync(Patience, Time);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully && await asking;
    }

    private IHost Build(ClusterConnection cluster, Credentials credentials)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Logging.ClearProviders();
        builder.Services.AddSelfJudgeExceptions();
        builder.Services.AddSingleton(credentials).AddSingleton(Time);
        builder.UseOrleansClient(client =>
        {
            credentials.Configure(client);
            if (Collector.IsNamed)
                client.AddActivityPropagation();
            client.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (cluster.ClusterId, cluster.ClusterId));
            client.Services.AddSingleton<IOutgoingGrainCallFilter>(services =>
                new OtherSilos(services.GetRequiredService<TimeProvider>(), hasOneGateway: cluster.Store is null));
            if (cluster.Store is { } store)
            {
                store.Configure(client);
                client.UseConnectionRetryFilter<OtherGateways>();
                client.Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = GatewayPeriod);
            }
            else
                client.UseStaticClustering(cluster.Gateway!);
        });
        return builder.Build();
    }

    // The Orleans client takes its time over a port where nobody listens; a plain connection tells at once. Returns the cluster's id.
    private static async Task<string> Probe(ClusterConnection cluster, Credentials credentials, CancellationToken cancellation)
    {
        if (cluster.Store is { } store)
        {
            await store.Try(cancellation);
            // Any other refusal may only mean that a console's user has fewer rights than a silo's.
            if (await store.Look() is { } trouble && (trouble == StoreTrouble.Full || trouble == StoreTrouble.ReadOnly))
                Notes.Say($"warning: {store.Describe(trouble)}");
            return cluster.ClusterId;
        }
        var silo = await ClusterIdQuery.Ask(cluster.Gateway!, credentials, cancellation);
        return OtherVersion(cluster.Gateway!, silo?.Version) is { } problem ? throw new UserError(problem) : silo!.Value.Id;
    }

    // Only a warning: while silos are replaced one after another, the others may have this console's version.
    private async Task WarnOfVersion(IGatewayListProvider gateways, Credentials credentials)
    {
        using var patience = new CancellationTokenSource(GatewayPeriod, Time);
        if (await gateways.GetGateways().WaitAsync(patience.Token) is not [var first, ..])
            return;
        var gateway = IPEndPoint.Parse($"{first.Host}:{first.Port}");
        if (OtherVersion(gateway, (await ClusterIdQuery.Ask(gateway, credentials, patience.Token))?.Version) is { } problem)
            Notes.Say($"warning: {problem}");
    }

    private static string? OtherVersion(IPEndPoint gateway, string? version) => version == SelfJudgeCluster.Version ? null
        : $"the silo at {gateway} has version {version ?? "0.1.0 (it does not tell one)"}, and this console has "
            + $"{SelfJudgeCluster.Version}: use the same version for all silos and consoles";

    private static UserError NoAnswer(ClusterConnection cluster, Exception e) =>
        new($"no silo answers at {cluster.Store?.AddressOf(cluster.ClusterId) ?? $"{cluster.Gateway}"}: "
            + (e is OperationCanceledException ? $"nothing within {Patience.TotalSeconds:0} s"
                    + (cluster.Store is null ? "; name the port of a silo's gateway, not that of its pages" : "")
                : cluster.Store is not null ? "none of this cluster is running" : e.Message));

    // What needed a silo that has just died is asked again of the others; whatever a console asks may be asked twice.
    // A rejection comes from a gateway that lives. An unavailable silo may be the only gateway itself.
    private sealed class OtherSilos(TimeProvider time, bool hasOneGateway) : IOutgoingGrainCallFilter
    {
        public async Task Invoke(IOutgoingGrainCallContext context)
        {
            for (var since = time.GetTimestamp(); ;)
                try
                {
                    await context.Invoke();
                    return;
                }
                // The client's own questions to a silo as such are for that one; a text that comes in pieces would lack some.
                catch (Exception e) when (
                    (e is OrleansMessageRejectionException || e is SiloUnavailableException && !hasOneGateway)
                    && !context.TargetId.IsSystemTarget()
                    && context.InterfaceMethod?.DeclaringType != typeof(IAsyncEnumerableGrainExtension)
                    && time.GetElapsedTime(since) < Patience)
                {
                    await Task.Delay(Pause, time);
                }
        }
    }
}
