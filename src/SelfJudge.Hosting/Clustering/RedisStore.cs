using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.GrainDirectory;
using Orleans.Messaging;
using Orleans.Persistence;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization;
using Orleans.Storage;
using SelfJudge.Abstractions;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>A Redis server. Its user and password come from SELFJUDGE_REDIS_USER and SELFJUDGE_REDIS_PASSWORD.
/// SELFJUDGE_REDIS_CA demands TLS, and names the PEM file of the server's authority.</summary>
public sealed record RedisStore(DnsEndPoint Server) : ClusterStore(Server)
{
    internal const string Name = "Redis";
    internal const string User = "SELFJUDGE_REDIS_USER", Password = "SELFJUDGE_REDIS_PASSWORD";
    internal const string Authority = "SELFJUDGE_REDIS_CA";

    public override string Kind => "redis";
    public override string Product => Name;

    private bool UsesTls => Certificates is not null || Variable(Authority) is not null;

    private string ProbeKey => $"{Cluster}/probe";

    // One that is away or a replica for a while is waited for.
    private ConfigurationOptions Connection => new()
    {
        EndPoints = { Server },
        AbortOnConnectFail = false,
        ReconnectRetryPolicy = new LinearRetry(1000),
        ConfigCheckSeconds = 3,
        // These two would need rights beyond the cluster's own keys.
        TieBreaker = "",
        ConfigurationChannel = "",
        User = Variable(User),
        Password = Variable(Password),
        Ssl = UsesTls,
        SslClientAuthenticationOptions = UsesTls ? _ => Tls() : null,
    };

    protected override async Task Ask(CancellationToken cancellation)
    {
        try
        {
            // Redis' own client hides why a certificate or a password was refused.
            if (UsesTls || Variable(Password) is not null)
                (await Open(cancellation)).Connection.Dispose();
            await using var redis = await ConnectOnce().WaitAsync(cancellation);
            await redis.GetDatabase().PingAsync().WaitAsync(cancellation);
        }
        catch (RedisException e) when (e.Message.Contains("auth", StringComparison.OrdinalIgnoreCase) && !UsesTls
            || $"{e}".Contains("NOAUTH", StringComparison.Ordinal))
        {
            throw NotLetIn();
        }
        catch (Exception e) when (e is RedisException or AuthenticationException)
        {
            throw new IOException($"what listens at {Address} is not a Redis server, or refused the connection: {e.Message}", e);
        }
    }

    internal override async Task<IReadOnlyList<string>> Prepare(CancellationToken cancellation)
    {
        try
        {
            await using var redis = await ConnectOnce().WaitAsync(cancellation);
            if (redis.GetServers().Any(server => server.ServerType == ServerType.Cluster))
                throw new IOException($"the Redis at {Address} runs in cluster mode, but a batch's keys must be on one "
                    + "node: use a Redis with cluster-enabled no");
            await redis.GetDatabase().ScriptEvaluateAsync("redis.call('SET', KEYS[1], 1, 'XX')", [ProbeKey]);
            return await Risks(redis.GetDatabase());
        }
        catch (Exception e) when (e is RedisException or RedisCommandException)
        {
            throw new IOException(Describe(await Look() ?? TroubleOf(e)), e);
        }
    }

    // Its client takes its time over a connection that is gone, and over a port where nobody listens.
    internal override async Task<(IDisposable Connection, Func<CancellationToken, Task<StoreTrouble?>> Ask)> Open(
        CancellationToken cancellation)
    {
        var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(Server.Host, Server.Port, cancellation);
            Stream connection = socket.GetStream();
            if (UsesTls)
                connection = await Encrypt(connection, cancellation);
            var answers = new StreamReader(connection);
            if (Variable(Password) is { } password && await Send(Login(password), cancellation) is ['-', ..])
                throw NotLetIn();
            // The key does not exist, so XX writes nothing. Redis refuses it like any other write.
            return (connection, async asked =>
                await Send($"SET {ProbeKey} 1 XX\r\n", asked) is ['-', .. var error] ? TroubleOf(error) : null);

            async Task<string> Send(string command, CancellationToken asked)
            {
                await connection.WriteAsync(Encoding.UTF8.GetBytes(command), asked);
                return await answers.ReadLineAsync(asked) is ['+' or '-' or '$', ..] answer ? answer
                    : throw new IOException($"the Redis at {Address} does not serve");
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
        silo.Services.AddSingleton(s => new RedisConnection(Connection, s.GetService<StoreWatch>()));
        // Orleans' default directory is spread over the silos. With one, entries of grains on the others would go.
        silo.AddGrainDirectory(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY,
            (s, _) => ActivatorUtilities.CreateInstance<RedisDirectory>(s));
        silo.Services.AddRedisGrainStorage(Name, options => options.Configure<Serializer, RedisConnection>(Share));
        silo.Services.AddGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME,
            (s, _) => ActivatorUtilities.CreateInstance<RedisStates>(s));

        void Share(RedisStorageOptions storage, Serializer serializer, RedisConnection connection)
        {
            storage.ConfigurationOptions = Connection;
            storage.CreateMultiplexer = _ => Task.FromResult((connection.Multiplexer, IsShared: true));
            storage.DeleteStateOnClear = true;
            // States are stored by the ids of members and not by the names of types, which may change.
            storage.GrainStorageSerializer = new OrleansGrainStorageSerializer(serializer);
        }
    }

    public override void Configure(IClientBuilder client)
    {
        client.UseRedisClustering(o => o.ConfigurationOptions = Connection);
        client.Services.AddSingleton<IGatewayListProvider, MembershipGateways>();
    }

    internal static StoreTrouble TroubleOf(Exception failure) => failure switch
    {
        RedisServerException => TroubleOf(failure.Message),
        RedisCommandException => StoreTrouble.ReadOnly, // the client sends no write to a replica
        _ => StoreTrouble.Away,
    };

    // Before Redis 7, the code of an error inside a script is not its first word.
    internal static StoreTrouble TroubleOf(string error) => error.Split(' ', '-').Select(word => word switch
    {
        "OOM" => StoreTrouble.Full,
        "READONLY" => StoreTrouble.ReadOnly,
        "LOADING" or "MASTERDOWN" => StoreTrouble.Away,
        _ => null,
    }).OfType<StoreTrouble>().FirstOrDefault(StoreTrouble.Refusing(error));

    private static async Task<IReadOnlyList<string>> Risks(IDatabase redis)
    {
        var risks = new List<string>();
        try
        {
            var info = $"{await redis.ExecuteAsync("INFO")}".Split("\r\n");
            if (info.Contains("aof_enabled:0"))
                risks.Add("loses recent writes in a crash: set appendonly yes");
            if (info.Any(line => line.StartsWith("maxmemory_policy:allkeys", StringComparison.Ordinal)))
                risks.Add("drops prompts and answers when it is full: set maxmemory-policy noeviction");
        }
        catch (RedisServerException)
        {
            risks.Add("does not say whether it keeps its data: allow this user INFO");
        }
        return risks;
    }

    private static string Login(string password)
    {
        string[] words = Variable(User) is { } user ? ["AUTH", user, password] : ["AUTH", password];
        var parts = words.Select(word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n");
        return $"*{words.Length}\r\n{string.Concat(parts)}";
    }

    private IOException NotLetIn() => new($"the Redis at {Address} refused the login: check {User} and {Password}");

    // Twice five seconds: a console waits for fifteen, and is to hear what is wrong.
    private Task<ConnectionMultiplexer> ConnectOnce()
    {
        var once = Connection;
        once.AbortOnConnectFail = true;
        once.ConnectRetry = 2;
        once.ConnectTimeout = 5000;
        once.AllowAdmin = true; // for INFO
        return ConnectionMultiplexer.ConnectAsync(once);
    }

    // A Redis without TLS may leave the handshake unanswered.
    private async Task<Stream> Encrypt(Stream connection, CancellationToken cancellation)
    {
        var options = Tls();
        var tls = new SslStream(connection);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(TimeSpan.FromSeconds(10));
        try
        {
            await tls.AuthenticateAsClientAsync(options, patience.Token);
            return tls;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            throw new AuthenticationException("it does not answer with TLS", e);
        }
    }

    private SslClientAuthenticationOptions Tls()
    {
        var tls = Certificates?.To(Server.Host) ?? new SslClientAuthenticationOptions { TargetHost = Server.Host };
        if (Variable(Authority) is { } authority)
            tls.CertificateChainPolicy = ClusterCertificates.TrustIn(authority);
        return tls;
    }
}
