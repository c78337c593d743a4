using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Orleans.Serialization;
using Orleans.Storage;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>A Redis server.</summary>
public sealed record RedisStore(DnsEndPoint Server) : ClusterStore(Server)
{
    public override string Kind => "redis";
    public override string Product => "Redis";

    // One that is away for a while is waited for.
    private ConfigurationOptions Connection => new()
    {
        EndPoints = { Server },
        AbortOnConnectFail = false,
        Ssl = Certificates is not null,
        SslClientAuthenticationOptions = Certificates is { } certificates ? _ => certificates.To(Server.Host) : null,
    };

    protected override async Task Ask(CancellationToken cancellation)
    {
        // Twice five seconds: a console waits for fifteen, and is to hear what is wrong.
        var once = Connection;
        once.AbortOnConnectFail = true;
        once.ConnectRetry = 2;
        once.ConnectTimeout = 5000;
        try
        {
            await using var redis = await ConnectionMultiplexer.ConnectAsync(once).WaitAsync(cancellation);
            await redis.GetDatabase().PingAsync().WaitAsync(cancellation);
        }
        catch (RedisException e)
        {
            throw new IOException($"what listens at {Address} is not a Redis server, or refused the connection: {e.Message}", e);
        }
    }

    // Its client takes its time over a connection that is gone, and over a port where nobody listens.
    internal override async Task<(IDisposable Connection, Func<CancellationToken, Task> Ask)> Open(CancellationToken cancellation)
    {
        var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(Server.Host, Server.Port, cancellation);
            Stream connection = socket.GetStream();
            if (Certificates is { } certificates)
            {
                var tls = new SslStream(connection);
                connection = tls;
                await tls.AuthenticateAsClientAsync(certificates.To(Server.Host), cancellation);
            }
            var answers = new StreamReader(connection);
            return (connection, Ping);

            async Task Ping(CancellationToken asked)
            {
                await connection.WriteAsync("PING\r\n"u8.ToArray(), asked);
                // An error is an answer too, but for the one that it gives until it has read its file.
                if (await answers.ReadLineAsync(asked) is not ['+' or '-', ..] answer
                    || answer.StartsWith("-LOADING", StringComparison.Ordinal))
                    throw new IOException($"the Redis at {Address} does not serve");
            }
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public override void Configure(ISiloBuilder silo)
    {
        silo.UseRedisClustering(o => o.ConfigurationOptions = Connection);
        // Orleans' own directory is spread over the silos: with one of them, entries of grains on the others would go.
        silo.UseRedisGrainDirectoryAsDefault(o => o.ConfigurationOptions = Connection);
        // By the ids of members and not by the names of types, which may change.
        silo.AddRedisGrainStorageAsDefault(options => options.Configure<Serializer>((o, serializer) =>
            (o.ConfigurationOptions, o.GrainStorageSerializer) = (Connection, new OrleansGrainStorageSerializer(serializer))));
    }

    public override void Configure(IClientBuilder client) => client.UseRedisClustering(o => o.ConfigurationOptions = Connection);
}
