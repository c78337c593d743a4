using Npgsql;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// What clusters keep in a PostgreSQL database. Every query names the schema, because a pooler keeps no search path.
/// </summary>
internal static class PostgresSchema
{
    private static readonly (string Name, string Columns)[] Tables =
    [
        ("Clusters", "Id text PRIMARY KEY, Version integer NOT NULL"),
        ("Silos", """
            Cluster text REFERENCES selfjudge.Clusters ON DELETE CASCADE,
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
            PRIMARY KEY (Cluster, Address, Port, Generation)
            """),
        ("Activations", """
            Cluster text,
            Grain text,
            Silo text NOT NULL,
            Activation text NOT NULL,
            PRIMARY KEY (Cluster, Grain)
            """),
        ("States", """
            Cluster text,
            Grain text,
            Name text,
            Value bytea NOT NULL,
            Version uuid NOT NULL DEFAULT gen_random_uuid(),
            PRIMARY KEY (Cluster, Grain, Name)
            """),
    ];

    // IF NOT EXISTS would demand the right to create even where nothing is missing.
    // The first silo makes the tables, and others that start at the same time wait.
    private static readonly string MakeMissing = $"""
        SELECT pg_advisory_xact_lock(hashtext('selfjudge'));
        DO $$ DECLARE needed text; BEGIN
            IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'selfjudge') THEN
                CREATE SCHEMA selfjudge;
            END IF;
            {string.Join('\n', Tables.Select(table => MakeTable($"selfjudge.{table.Name}", table.Columns)))}
            -- Version 0.1.0 made the table without this column.
            IF NOT EXISTS (SELECT FROM pg_attribute
                WHERE attrelid = to_regclass('selfjudge.Activations') AND attname = 'membership') THEN
                ALTER TABLE selfjudge.Activations ADD Membership bigint NOT NULL DEFAULT 0;
            END IF;
        END $$
        """;

    /// <summary>Makes what is missing.</summary>
    /// <exception cref="NpgsqlException">The server does not answer, or this user lacks a right.</exception>
    public static async Task Prepare(NpgsqlDataSource source, CancellationToken cancellation)
    {
        await using var making = source.CreateCommand(MakeMissing);
        await making.ExecuteNonQueryAsync(cancellation);
        await MembershipQueries.Install(source, cancellation);
    }

    /// <summary>Whether a failure says that the tables do not exist.</summary>
    public static bool IsMissing(Exception? failure) =>
        failure is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable };

    private static string MakeTable(string table, string columns) => $"""
        IF NOT EXISTS (SELECT FROM pg_tables WHERE schemaname || '.' || tablename = lower('{table}')) THEN
            CREATE TABLE {table} ({columns});
        END IF;
        FOREACH needed IN ARRAY ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE'] LOOP
            IF NOT has_table_privilege('{table}', needed) THEN
                RAISE insufficient_privilege USING MESSAGE = needed || ' on {table}';
            END IF;
        END LOOP;
        """;
}
