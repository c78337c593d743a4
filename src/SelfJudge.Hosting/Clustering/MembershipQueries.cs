using Npgsql;

namespace SelfJudge.Hosting.Clustering;

/// <summary>The queries that Orleans' ADO.NET membership looks up by name, for our tables in PostgreSQL.</summary>
internal static class MembershipQueries
{
    private const string Cleanup = "CleanupDefunctSiloEntriesKey";
    private const string Key = "Cluster, Address, Port, Generation";
    private const string IsTheSilo = $"({Key}) = (@DeploymentId, @Address, @Port, @Generation)";
    private const string IsListed = $"EXISTS (SELECT FROM selfjudge.Silos WHERE {IsTheSilo})";
    private const string Members = "SELECT * FROM selfjudge.Clusters LEFT JOIN selfjudge.Silos ON Cluster = Id";

    // A change succeeds only on the current version.
    private const string NextVersion =
        "UPDATE selfjudge.Clusters SET Version = Version + 1 WHERE Id = @DeploymentId AND Version = @Version";

    private static readonly Dictionary<string, string> Queries = new()
    {
        ["GatewaysQueryKey"] = $"{Members} WHERE Id = @DeploymentId AND Status = @Status AND ProxyPort > 0",
        ["MembershipReadAllKey"] = $"{Members} WHERE Id = @DeploymentId",
        ["MembershipReadRowKey"] = $"{Members} AND {IsTheSilo} WHERE Id = @DeploymentId",
        ["InsertMembershipVersionKey"] = """
            WITH made AS (INSERT INTO selfjudge.Clusters VALUES (@DeploymentId, 0) ON CONFLICT DO NOTHING RETURNING 1)
            SELECT count(*) FROM made
            """,
        ["InsertMembershipKey"] = $"""
            WITH next AS ({NextVersion} AND NOT {IsListed} RETURNING 1), made AS (
                INSERT INTO selfjudge.Silos ({Key}, SiloName, HostName, Status, ProxyPort, StartTime, IAmAliveTime)
                SELECT @DeploymentId, @Address, @Port, @Generation,
                    @SiloName, @HostName, @Status, @ProxyPort, @StartTime, @IAmAliveTime
                FROM next RETURNING 1)
            SELECT count(*) FROM made
            """,
        ["UpdateMembershipKey"] = $"""
            WITH next AS ({NextVersion} AND {IsListed} RETURNING 1), changed AS (
                UPDATE selfjudge.Silos SET Status = @Status, SuspectTimes = @SuspectTimes, IAmAliveTime = @IAmAliveTime
                FROM next WHERE {IsTheSilo} RETURNING 1)
            SELECT count(*) FROM changed
            """,
        ["UpdateIAmAlivetimeKey"] = $"UPDATE selfjudge.Silos SET IAmAliveTime = @IAmAliveTime WHERE {IsTheSilo}",
        ["DeleteMembershipTableEntriesKey"] = "DELETE FROM selfjudge.Clusters WHERE Id = @DeploymentId",
        // A silo that has only just been voted dead stays, so that it and the others can read that.
        [Cleanup] = $"""
            DELETE FROM selfjudge.Silos WHERE Cluster = @DeploymentId AND Status <> {(int)SiloStatus.Active}
            AND @IAmAliveTime > ALL (SELECT IAmAliveTime UNION
                SELECT split_part(vote, ',', 2)::timestamptz FROM unnest(string_to_array(SuspectTimes, '|')) vote)
            """,
    };

    // Whoever could read the members must be able to read their queries.
    private static readonly string Migration = $"""
        DO $$ BEGIN
        PERFORM pg_advisory_xact_lock(hashtext('selfjudge'));
        IF NOT EXISTS (SELECT FROM pg_tables WHERE (schemaname, tablename) = ('selfjudge', 'orleansquery')) THEN
            CREATE TABLE selfjudge.OrleansQuery (QueryKey text PRIMARY KEY, QueryText text NOT NULL);
        END IF;
        GRANT SELECT ON selfjudge.OrleansQuery TO PUBLIC;
        INSERT INTO selfjudge.OrleansQuery VALUES
        {string.Join(",\n", Queries.Select(query => $"('{query.Key}', $q${query.Value}$q$)"))}
        ON CONFLICT (QueryKey) DO UPDATE SET QueryText = excluded.QueryText;
        END $$;
        """;

    /// <exception cref="IOException">This role may not; the message has the SQL for one that may.</exception>
    public static async Task Install(NpgsqlDataSource source, CancellationToken cancellation)
    {
        try
        {
            if (await AreInstalled(source, Queries.Values, cancellation))
                return;
            await using var command = source.CreateCommand(Migration);
            await command.ExecuteNonQueryAsync(cancellation);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            // The cleanup of version 0.5.0 only leaves some old rows, which is no reason to refuse a silo.
            if (await AreInstalled(source, Queries.Values.Except([Queries[Cleanup]]), cancellation))
                return;
            throw new IOException($"this PostgreSQL role may not update the schema selfjudge ({e.MessageText}). Have "
                + $"its owner run the following once, and start the silo again:\n{Migration}", e);
        }
    }

    private static async Task<bool> AreInstalled(NpgsqlDataSource source, IEnumerable<string> queries,
        CancellationToken cancellation)
    {
        try
        {
            await using var command =
                source.CreateCommand("SELECT ARRAY(SELECT QueryText FROM selfjudge.OrleansQuery)");
            var stored = (string[])(await command.ExecuteScalarAsync(cancellation))!;
            return !queries.Select(WithoutBlanks).Except(stored.Select(WithoutBlanks)).Any();
        }
        catch (PostgresException e)
            when (PostgresSchema.IsMissing(e) || e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            return false;
        }
    }

    // A terminal or a mail may have wrapped the lines.
    private static string WithoutBlanks(string query) => string.Concat(query.Where(c => !char.IsWhiteSpace(c)));
}
