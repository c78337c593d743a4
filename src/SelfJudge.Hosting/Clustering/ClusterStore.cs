using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using SelfJudge.Abstractions;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// An external server that stores the cluster's membership, grain directory and grain state, so that the cluster survives the loss of any
/// silo. To add a kind, write a record like <see cref="RedisStore"/> and list it in <see cref="Kinds"/>.
/// </summary>
public abstract partial record ClusterStore(DnsEndPoint Server)
{
    // A client of the server gives up by itself, later than a port that nobody answers, and says why.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5), PatienceOfClient = TimeSpan.FromSeconds(20);

    /// <summary>Factories that create a store for an address, keyed by the kind's name as used in
    /// <c>--clustering redis --redis HOST:PORT</c> and <c>redis://HOST:PORT/CLUSTER-ID</c>.</summary>
    public static IReadOnlyDictionary<string, Func<DnsEndPoint, ClusterStore>> Kinds { get; } =
        new Dictionary<string, Func<DnsEndPoint, ClusterStore>>
        {
            ["redis"] = server => new RedisStore(server),
            ["postgres"] = server => new PostgresStore(server)
        };

    /// <summary>The accepted formats of a cluster's address, as text for messages.</summary>
    public static string Addresses { get; } = string.Join(" or ", Kinds.Keys.Select(kind => $"{kind}://HOST:PORT/CLUSTER-ID"));

    /// <summary>The cluster's certificates, with which silos and clients use mutual TLS with the server; null if there are none.</summary>
    public ClusterCertificates? Certificates { get; init; }

    /// <summary>The cluster for which it is asked, because a user's rights may end at that cluster's keys.</summary>
    internal string Cluster { get; init; } = SelfJudgeCluster.DefaultId;

    /// <summary>The name of its kind, in options and addresses.</summary>
    public abstract string Kind { get; }

    /// <summary>The server's product name, as used in messages and in the exceptions of its client library.</summary>
    public abstract string Product { get; }

    /// <summary>HOST:PORT.</summary>
    public string Address => Server.Host.Contains(':') ? $"[{Server.Host}]:{Server.Port}" : $"{Server.Host}:{Server.Port}";

    /// <summary>Whether a text is a valid cluster id: letters, digits, and <c>. _ -</c>.</summary>
    public static bool IsClusterId(string text) => ClusterId().IsMatch(text);

    /// <summary>The address by which a client finds a cluster: the store's address and the cluster's id.</summary>
    public string AddressOf(string clusterId) => $"{Kind}://{Address}/{clusterId}";

    /// <summary>Makes sure that the server answers.</summary>
    /// <exception cref="IOException">The server does not answer, or is not of this kind.</exception>
    public async Task Try(CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(Patience);
        try
        {
            // Clients of such servers take their time over a port where nobody listens; a plain connection tells at once.
            using var probe = new TcpClient();
            await probe.ConnectAsync(Server.Host, Server.Port, patience.Token);
            patience.CancelAfter(PatienceOfClient);
            await Ask(patience.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new IOException($"no {Product} answers at {Address}: nothing in time");
        }
        catch (SocketException e)
        {
            throw new IOException($"no {Product} answers at {Address}: {e.Message}", e);
        }
    }

    /// <summary>Sends the server a request that only a server of this kind understands.</summary>
    /// <exception cref="IOException">The server does not answer the request.</exception>
    protected abstract Task Ask(CancellationToken cancellation);

    /// <summary>Opens a connection for <see cref="StoreProbe"/>.</summary>
    /// <returns>The connection, and what asks over it whether the server would take a write.</returns>
    /// <exception cref="IOException">It does not answer; so says the question too.</exception>
    internal abstract Task<(IDisposable Connection, Func<CancellationToken, Task<StoreTrouble?>> Ask)> Open(
        CancellationToken cancellation);

    /// <summary>Makes what a silo needs and is missing. Returns the settings by which the server can lose data.</summary>
    /// <exception cref="IOException">The user lacks a right, or the server takes no writes.</exception>
    internal abstract Task<IReadOnlyList<string>> Prepare(CancellationToken cancellation);

    /// <summary>Null if the server would take a write.</summary>
    internal async Task<StoreTrouble?> Look()
    {
        using var probe = new StoreProbe(this);
        return await ((IStoreProbe)probe).Look(Patience);
    }

    internal string Describe(StoreTrouble trouble) => $"the {Product} at {Address} {trouble.Condition}";

    /// <summary>An environment variable; null if it is empty.</summary>
    internal static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is [_, ..] value ? value : null;

    /// <summary>Configures a silo to keep membership, grain directory and grain state in this store.</summary>
    public abstract void Configure(ISiloBuilder silo);

    /// <summary>Configures a client to find the silos through this store.</summary>
    public abstract void Configure(IClientBuilder client);

    [GeneratedRegex("^[A-Za-z0-9._-]+$")]
    private static partial Regex ClusterId();
}
