using Npgsql;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// What clusters keep in a PostgreSQL database, in a schema of its own. Orleans' ADO.NET provider for membership brings none: it looks
/// queries up by name in the table OrleansQuery, and has names of its own for columns and parameters. Tables and queries are ours.
/// </summary>
internal static class PostgresSchema
{
    public const string Name = "selfjudge";

    // The first silo makes the tables, and others that start at the same time wait.
    private const string Tables = $"""
        SELECT pg_advisory_xact_lock(hashtext('{Name}'));
        CREATE SCHEMA IF NOT EXISTS {Name};
        CREATE TABLE IF NOT EXISTS OrleansQuery (QueryKey text PRIMARY KEY, QueryText text NOT NULL);
        CREATE TABLE IF NOT EXISTS Clusters (Id text PRIMARY KEY, Version integer NOT NULL);
        CREATE TABLE IF NOT EXISTS Silos
        (
            Cluster text REFERENCES Clusters ON DELETE CASCADE,
            Address text,
            Port integer,
            Generation integer,
            SiloName text NOT NULL,
            HostName text NOT NULL,
            Status integer NOT NULL,
            ProxyPort integer NOT NULL,
            SuspectTimes text,
            StartTime timestamptz NOT NULL,
            IAmAliveTime timestamptz NOT NULL,
            PRIMARY KEY ({SiloKey})
        );
        CREATE TABLE IF NOT EXISTS Activations
        (
            Cluster text,
            Grain text,
            Silo text NOT NULL,
            Activation text NOT NULL,
            PRIMARY KEY (Cluster, Grain)
        );
        -- Version 0.1.0 made the table without this column. ALTER would lock it even where the column exists.
        DO $$ BEGIN
            IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'activations'::regclass AND attname = 'membership') THEN
                ALTER TABLE Activations ADD Membership bigint NOT NULL DEFAULT 0;
            END IF;
        END $$;
        CREATE TABLE IF NOT EXISTS States
        (
            Cluster text,
            Grain text,
            Name text,
            Value bytea NOT NULL,
            Version uuid NOT NULL DEFAULT gen_random_uuid(),
            PRIMARY KEY (Cluster, Grain, Name)
        );
        """;

    private const string SiloKey = "Cluster, Address, Port, Generation";
    private const string IsTheSilo = $"({SiloKey}) = (@DeploymentId, @Address, @Port, @Generation)";

    private const string Members = """
        SELECT Address, Port, Generation, SiloName, HostName, Status, ProxyPort, SuspectTimes, StartTime, IAmAliveTime, Version
        FROM Clusters LEFT JOIN Silos ON Cluster = Id
        """;

    // A membership change succeeds only on the current version.
    private const string NextVersion = "UPDATE Clusters SET Version = Version + 1 WHERE Id = @DeploymentId AND Version = @Version";

    private static readonly Dictionary<string, string> Queries = new()
    {
        ["GatewaysQueryKey"] =
            "SELECT Address, ProxyPort, Generation FROM Silos WHERE Cluster = @DeploymentId AND Status = @Status AND ProxyPort > 0",
        ["MembershipReadAllKey"] = $"{Members} WHERE Id = @DeploymentId",
        ["MembershipReadRowKey"] = $"{Members} AND (Address, Port, Generation) = (@Address, @Port, @Generation) WHERE Id = @DeploymentId",
        ["InsertMembershipVersionKey"] = """
            WITH made AS (INSERT INTO Clusters VALUES (@DeploymentId, 0) ON CONFLICT DO NOTHING RETURNING 1) SELECT count(*) FROM made
            """,
        ["InsertMembershipKey"] = $"""
            WITH next AS ({NextVersion} AND NOT EXISTS (SELECT FROM Silos WHERE {IsTheSilo}) RETURNING 1), made AS
            (
                INSERT INTO Silos ({SiloKey}, SiloName, HostName, Status, ProxyPort, StartTime, IAmAliveTime)
                SELECT @DeploymentId, @Address, @Port, @Generation, @SiloName, @HostName, @Status, @ProxyPort, @StartTime, @IAmAliveTime
                FROM next
                RETURNING 1
            )
            SELECT count(*) FROM made
            """,
        ["UpdateMembershipKey"] = $"""
            WITH next AS ({NextVersion} AND EXISTS (SELECT FROM Silos WHERE {IsTheSilo}) RETURNING 1), changed AS
            (
                UPDATE Silos SET Status = @Status, SuspectTimes = @SuspectTimes, IAmAliveTime = @IAmAliveTime FROM next WHERE {IsTheSilo}
                RETURNING 1
            )
            SELECT count(*) FROM changed
            """,
        ["UpdateIAmAlivetimeKey"] = $"UPDATE Silos SET IAmAliveTime = @IAmAliveTime WHERE {IsTheSilo}",
        ["DeleteMembershipTableEntriesKey"] = "DELETE FROM Clusters WHERE Id = @DeploymentId",
        ["CleanupDefunctSiloEntriesKey"] =
            $"DELETE FROM Silos WHERE Cluster = @DeploymentId AND Status = {(int)SiloStatus.Dead} AND IAmAliveTime < @IAmAliveTime",
    };

    /// <summary>Makes what is missing.</summary>
    /// <exception cref="NpgsqlException">The server does not answer, or not this user.</exception>
    public static async Task Prepare(NpgsqlDataSource source, CancellationToken cancellation)
    {
        await using var connection = await source.OpenConnectionAsync(cancellation);
        await using var transaction = await connection.BeginTransactionAsync(cancellation);
        await using (var making = new NpgsqlCommand(Tables, connection, transaction))
            await making.ExecuteNonQueryAsync(cancellation);
        foreach (var (key, text) in Queries)
        {
            await using var naming = new NpgsqlCommand("""
                INSERT INTO OrleansQuery VALUES ($1, $2)
                ON CONFLICT (QueryKey) DO UPDATE SET QueryText = excluded.QueryText WHERE OrleansQuery.QueryText <> excluded.QueryText
                """, connection, transaction) { Parameters = { new() { Value = key }, new() { Value = text } } };
            await naming.ExecuteNonQueryAsync(cancellation);
        }
        await transaction.CommitAsync(cancellation);
    }
}
