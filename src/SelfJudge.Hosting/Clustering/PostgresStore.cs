using System.Net;
using System.Security.Authentication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Messaging;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Runtime.MembershipService;
using Orleans.Serialization;
using Orleans.Storage;

namespace SelfJudge.Hosting.Clustering;

/// <summary>A PostgreSQL server. As with PostgreSQL's own tools, the user, password and database come from PGUSER, PGPASSWORD and
/// PGDATABASE, or from the file that PGPASSFILE names.</summary>
public sealed record PostgresStore(DnsEndPoint Server) : ClusterStore(Server)
{
    internal const string Name = "PostgreSQL";

    // A server takes a hundred connections by default. A connection that hangs times out before its caller does.
    private const int Connections = 10, Patience = 10;

    private const string ReadNothing =
        "SELECT FROM selfjudge.Clusters, selfjudge.Silos, selfjudge.OrleansQuery LIMIT 0";

    private const string WriteNothing = "DELETE FROM selfjudge.States WHERE false";

    private const string UnsafeSettings = """
        SELECT ARRAY(SELECT name FROM pg_settings
            WHERE name IN ('fsync', 'synchronous_commit', 'full_page_writes') AND setting = 'off')
        """;

    public override string Kind => "postgres";
    public override string Product => Name;

    protected override async Task Ask(CancellationToken cancellation)
    {
        try
        {
            await using var source = Open();
            await Execute(source, ReadNothing, cancellation);
        }
        catch (PostgresException e) when (PostgresSchema.IsMissing(e))
        {
            // The first silo makes the tables.
        }
        catch (NpgsqlException e)
        {
            throw Refusal(e);
        }
    }

    internal override async Task<IReadOnlyList<string>> Prepare(CancellationToken cancellation)
    {
        try
        {
            await using var source = Open();
            await PostgresSchema.Prepare(source, cancellation);
            await Execute(source, WriteNothing, cancellation);
            var settings = (string[])(await Execute(source, UnsafeSettings, cancellation))!;
            return [.. settings.Select(setting => $"can lose data in a crash: set {setting} = on")];
        }
        catch (NpgsqlException e)
        {
            throw Refusal(e);
        }
    }

    internal override Task<(IDisposable Connection, Func<CancellationToken, Task<StoreTrouble?>> Ask)> Open(
        CancellationToken cancellation)
    {
        var source = Open();
        return Task.FromResult<(IDisposable, Func<CancellationToken, Task<StoreTrouble?>>)>((source, Write));

        async Task<StoreTrouble?> Write(CancellationToken asked)
        {
            try
            {
                // Its client would wait on, for the server to hear that nobody waits.
                await Execute(source, WriteNothing, asked).WaitAsync(asked);
                return null;
            }
            catch (NpgsqlException e)
            {
                var trouble = TroubleOf(e);
                return trouble != StoreTrouble.Away ? trouble : throw new IOException(Describe(trouble), e);
            }
        }
    }

    public override void Configure(ISiloBuilder silo)
    {
        var source = Open();
        silo.UseAdoNetClustering(options => UseSource(options, new(source, makesTables: true)));
        // Orleans' own provider for the directory leaves entries there of a silo that ends in order; that for states has exceptions that
        // silos cannot tell each other.
        silo.Services.AddSingleton(s => new PostgresTables(source, s.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId,
            new OrleansGrainStorageSerializer(s.GetRequiredService<Serializer>()))
        {
            Watch = s.GetService<StoreWatch>(),
        });
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(s => s.GetRequiredService<PostgresTables>().Unlisted);
        silo.AddGrainDirectory(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, (s, _) => s.GetRequiredService<PostgresTables>());
        silo.Services.AddGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, (s, _) => s.GetRequiredService<PostgresTables>());
    }

    public override void Configure(IClientBuilder client)
    {
        client.Services.AddSingleton(_ => new MembershipSource(Open(), makesTables: false));
        client.Services.AddOptions<AdoNetClusteringSiloOptions>().Configure<MembershipSource>(UseSource);
        client.Services.AddTransient<IMembershipTable, AdoNetClusteringTable>();
        client.Services.AddSingleton<IGatewayListProvider, MembershipGateways>();
    }

    internal static StoreTrouble TroubleOf(NpgsqlException failure) => failure.SqlState switch
    {
        PostgresErrorCodes.DiskFull => StoreTrouble.Full,
        PostgresErrorCodes.ReadOnlySqlTransaction => StoreTrouble.ReadOnly,
        // The server ends or has not quite begun, or a pooler has lost it.
        null or ['5', '7', 'P', ..] or ['0', '8', ..] => StoreTrouble.Away,
        _ => StoreTrouble.Refusing(((PostgresException)failure).MessageText),
    };

    internal NpgsqlDataSource Open()
    {
        var source = new NpgsqlDataSourceBuilder
        {
            ConnectionStringBuilder =
            {
                Host = Server.Host,
                Port = Server.Port,
                Database = Environment.GetEnvironmentVariable("PGDATABASE"),
                NoResetOnClose = true, // no query changes its session
                MaxPoolSize = Connections,
                CommandTimeout = Patience,
            }
        };
        PostgresTls.Apply(source.ConnectionStringBuilder, Certificates is not null);
        if (Certificates is { } certificates)
            source.UseSslClientAuthenticationOptionsCallback(tls =>
            {
                var ours = certificates.To(Server.Host);
                tls.ClientCertificates = ours.ClientCertificates;
                tls.ClientCertificateContext = ours.ClientCertificateContext;
                tls.CertificateChainPolicy = ours.CertificateChainPolicy;
            });
        return source.Build();
    }

    private static void UseSource(AdoNetClusteringSiloOptions options, MembershipSource source)
    {
        options.Invariant = "Npgsql";
        options.DataSource = source;
    }

    private static async Task<object?> Execute(NpgsqlDataSource source, string sql, CancellationToken cancellation)
    {
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync(cancellation);
    }

    private IOException Refusal(NpgsqlException failure) => new(failure switch
    {
        PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege } denied =>
            $"the user of the PostgreSQL at {Address} lacks a right: {denied.MessageText}. A silo must own or create "
                + "the schema selfjudge, or read and write its tables; a console reads Clusters, Silos and "
                + "OrleansQuery",
        { SqlState: PostgresErrorCodes.DiskFull or PostgresErrorCodes.ReadOnlySqlTransaction } =>
            Describe(TroubleOf(failure)),
        { InnerException: AuthenticationException } =>
            $"TLS with the PostgreSQL at {Address} failed: its certificate must name {Server.Host}, and come from the "
                + $"authority in {PostgresTls.Authority} or --tls-ca",
        _ => $"what listens at {Address} is not a PostgreSQL server, or refused the connection: {failure.Message}",
    }, failure);
}
