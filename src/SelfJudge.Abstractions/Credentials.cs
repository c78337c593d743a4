using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;

namespace SelfJudge.Abstractions;

/// <summary>What silos and their clients show each other whenever one connects to another, before a call passes.</summary>
public abstract class Credentials
{
    /// <summary>Their name in a refusal.</summary>
    public abstract string Called { get; }

    /// <summary>Has a client use them.</summary>
    public void Configure(IClientBuilder client) => client.Configure<ClientConnectionOptions>(o => o.ConfigureConnection(Show));

    /// <summary>Has the side that opens connections to silos show them, and ask for the silo's.</summary>
    public abstract void Show(IConnectionBuilder connections);

    /// <summary>Has a silo's side of connections show them, and ask for the caller's.</summary>
    /// <param name="ofSilos">Whether other silos alone may call there.</param>
    /// <param name="refused">Is told where somebody has called from who does not have them.</param>
    public abstract void Demand(IConnectionBuilder connections, bool ofSilos, Action<EndPoint?> refused);

    /// <summary>Makes sure that a silo listens somewhere, and that it and we take each other's.</summary>
    /// <exception cref="SocketException">Nobody listens there.</exception>
    /// <exception cref="AuthenticationException">The listener shows other credentials, or refuses ours.</exception>
    public Task Try(IPEndPoint silo, CancellationToken cancellation) => Try(silo, _ => Task.CompletedTask, cancellation);

    /// <summary>The same, and then <paramref name="talk"/> has the connection.</summary>
    internal async Task Try(IPEndPoint silo, Func<Stream, Task> talk, CancellationToken cancellation)
    {
        using var connection = new TcpClient(silo.AddressFamily);
        await connection.ConnectAsync(silo, cancellation);
        await Try(connection.GetStream(), silo, talk, cancellation);
    }

    private protected abstract Task Try(Stream connection, EndPoint silo, Func<Stream, Task> talk, CancellationToken cancellation);
}
