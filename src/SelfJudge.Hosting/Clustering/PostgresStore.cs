using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization;
using Orleans.Storage;

namespace SelfJudge.Hosting.Clustering;

/// <summary>A PostgreSQL server. As with PostgreSQL's own tools, the user, password and database come from PGUSER, PGPASSWORD and
/// PGDATABASE, or from the file that PGPASSFILE names.</summary>
public sealed record PostgresStore(DnsEndPoint Server) : ClusterStore(Server)
{
    private const string Invariant = "Npgsql";

    // A server takes a hundred connections by default. A connection that hangs times out before its caller does.
    private const int Connections = 10, Patience = 10;

    // How the codes of errors begin by which it says that it ends, or has not quite begun.
    private const string Ending = "57P";

    public override string Kind => "postgres";
    public override string Product => "PostgreSQL";

    protected override async Task Ask(CancellationToken cancellation)
    {
        try
        {
            await using var source = Open();
            await PostgresSchema.Prepare(source, cancellation);
        }
        catch (NpgsqlException e)
        {
            throw new IOException($"what listens at {Address} is not a PostgreSQL server, or refused the connection: {e.Message}", e);
        }
    }

    internal override Task<(IDisposable Connection, Func<CancellationToken, Task> Ask)> Open(CancellationToken cancellation)
    {
        var source = Open();
        return Task.FromResult<(IDisposable, Func<CancellationToken, Task>)>((source, Select));

        async Task Select(CancellationToken asked)
        {
            try
            {
                await using var question = source.CreateCommand("SELECT");
                // Its client would wait on, for the server to hear that nobody waits.
                await question.ExecuteNonQueryAsync(asked).WaitAsync(asked);
            }
            catch (PostgresException e) when (!e.SqlState.StartsWith(Ending, StringComparison.Ordinal))
            {
                // An error is an answer too.
            }
            catch (NpgsqlException e)
            {
                throw new IOException($"the PostgreSQL at {Address} does not serve", e);
            }
        }
    }

    public override void Configure(ISiloBuilder silo)
    {
        var source = Open();
        silo.UseAdoNetClustering(o => (o.Invariant, o.DataSource) = (Invariant, source));
        // Orleans' own provider for the directory leaves entries there of a silo that ends in order; that for states has exceptions that
        // silos cannot tell each other.
        silo.Services.AddSingleton(s => new PostgresTables(source, s.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId,
            new OrleansGrainStorageSerializer(s.GetRequiredService<Serializer>())));
        silo.AddGrainDirectory(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, (s, _) => s.GetRequiredService<PostgresTables>());
        silo.Services.AddGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, (s, _) => s.GetRequiredService<PostgresTables>());
    }

    public override void Configure(IClientBuilder client)
    {
        var source = Open();
        client.UseAdoNetClustering(o => (o.Invariant, o.DataSource) = (Invariant, source));
    }

    internal NpgsqlDataSource Open()
    {
        var source = new NpgsqlDataSourceBuilder
        {
            ConnectionStringBuilder =
            {
                Host = Server.Host,
                Port = Server.Port,
                Database = Environment.GetEnvironmentVariable("PGDATABASE"),
                SearchPath = PostgresSchema.Name,
                MaxPoolSize = Connections,
                CommandTimeout = Patience,
            }
        };
        if (Certificates is { } certificates)
        {
            source.ConnectionStringBuilder.SslMode = SslMode.VerifyFull;
            source.UseSslClientAuthenticationOptionsCallback(tls =>
            {
                var ours = certificates.To(Server.Host);
                (tls.ClientCertificates, tls.CertificateChainPolicy) = (ours.ClientCertificates, ours.CertificateChainPolicy);
            });
        }
        return source.Build();
    }
}
