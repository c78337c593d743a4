using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;

namespace SelfJudge.Abstractions;

/// <summary>The credentials with which silos and clients authenticate each other on every connection, before any call.</summary>
public abstract class Credentials
{
    /// <summary>The name of these credentials in the message about a refused connection.</summary>
    public abstract string Called { get; }

    /// <summary>Configures a client to use these credentials.</summary>
    public void Configure(IClientBuilder client) => client.Configure<ClientConnectionOptions>(o => o.ConfigureConnection(Show));

    /// <summary>Makes outgoing connections to silos present these credentials and require the silo's.</summary>
    public abstract void Show(IConnectionBuilder connections);

    /// <summary>Makes a silo present these credentials on each incoming connection and require the caller's.</summary>
    /// <param name="ofSilos">Whether only other silos may connect.</param>
    /// <param name="refused">Called with the address of each caller that fails to authenticate.</param>
    public abstract void Demand(IConnectionBuilder connections, bool ofSilos, Action<EndPoint?> refused);

    /// <summary>Checks that a silo listens at an address, and that both sides accept each other's credentials.</summary>
    /// <exception cref="SocketException">Nothing listens at the address.</exception>
    /// <exception cref="AuthenticationException">The listener presents other credentials, or rejects ours.</exception>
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
