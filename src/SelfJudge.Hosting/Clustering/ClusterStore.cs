using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using SelfJudge.Abstractions;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// A server apart from the silos that keeps which silos there are, where their grains live and what these remember. So any silo may
/// die, and the others go on. A further kind is a record like <see cref="RedisStore"/> and its line in <see cref="Kinds"/>.
/// </summary>
public abstract partial record ClusterStore(DnsEndPoint Server)
{
    // A client of the server gives up by itself, later than a port that nobody answers, and says why.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5), PatienceOfClient = TimeSpan.FromSeconds(20);

    /// <summary>The store at an address, by the name that its kind has in <c>--clustering redis --redis HOST:PORT</c> and in
    /// <c>redis://HOST:PORT/CLUSTER-ID</c>.</summary>
    public static IReadOnlyDictionary<string, Func<DnsEndPoint, ClusterStore>> Kinds { get; } =
        new Dictionary<string, Func<DnsEndPoint, ClusterStore>>
        {
            ["redis"] = server => new RedisStore(server),
            ["postgres"] = server => new PostgresStore(server)
        };

    /// <summary>How a client can name a cluster.</summary>
    public static string Addresses { get; } = string.Join(" or ", Kinds.Keys.Select(kind => $"{kind}://HOST:PORT/CLUSTER-ID"));

    /// <summary>Those of the cluster, by which its silos and clients know the server, and it them; null where they have none.</summary>
    public ClusterCertificates? Certificates { get; init; }

    /// <summary>The name of its kind, in options and addresses.</summary>
    public abstract string Kind { get; }

    /// <summary>What it is called otherwise, also by exceptions of its client.</summary>
    public abstract string Product { get; }

    /// <summary>HOST:PORT.</summary>
    public string Address => Server.Host.Contains(':') ? $"[{Server.Host}]:{Server.Port}" : $"{Server.Host}:{Server.Port}";

    /// <summary>Whether a cluster may be called so: letters, digits, and <c>. _ -</c>.</summary>
    public static bool IsClusterId(string text) => ClusterId().IsMatch(text);

    /// <summary>How a client names a cluster: the store's address and the cluster's id.</summary>
    public string AddressOf(string clusterId) => $"{Kind}://{Address}/{clusterId}";

    /// <summary>Makes sure that the server answers.</summary>
    /// <exception cref="IOException">It does not, or not as a server of its kind.</exception>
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

    /// <summary>Has the server answer a question that only one of its kind understands.</summary>
    /// <exception cref="IOException">It does not.</exception>
    protected abstract Task Ask(CancellationToken cancellation);

    /// <summary>Opens a connection for <see cref="StoreProbe"/>.</summary>
    /// <returns>The connection, and what ends when the server has answered a small question over it.</returns>
    /// <exception cref="IOException">It does not answer; so says the question too.</exception>
    internal abstract Task<(IDisposable Connection, Func<CancellationToken, Task> Ask)> Open(CancellationToken cancellation);

    /// <summary>Has a silo keep membership, grain directory and grain state there.</summary>
    public abstract void Configure(ISiloBuilder silo);

    /// <summary>Has a client find the silos there.</summary>
    public abstract void Configure(IClientBuilder client);

    [GeneratedRegex("^[A-Za-z0-9._-]+$")]
    private static partial Regex ClusterId();
}
