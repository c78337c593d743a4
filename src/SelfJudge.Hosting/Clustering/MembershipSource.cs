using System.Data.Common;
using Npgsql;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// The connections of Orleans' membership. Its first command loads its queries, and is the only one that names no
/// schema. A pooler keeps no search path, so that command gets one for the length of a transaction.
/// </summary>
/// <param name="makesTables">True for a silo.</param>
internal sealed class MembershipSource(NpgsqlDataSource source, bool makesTables) : DbDataSource
{
    private const string FindQueries =
        "BEGIN READ ONLY; SET LOCAL search_path = selfjudge; SELECT FROM OrleansQuery LIMIT 0";

    private bool _hasQueries;

    public override string ConnectionString => source.ConnectionString;

    /// <summary>Is due before each try to open the table, because the last may have failed amid its read.</summary>
    public void ExpectQueries() => _hasQueries = false;

    protected override DbConnection CreateDbConnection() => source.CreateConnection();

    protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken =
        default)
    {
        if (_hasQueries)
            return await source.OpenConnectionAsync(cancellationToken);
        if (makesTables)
            await PostgresSchema.Prepare(source, cancellationToken);
        var connection = await source.OpenConnectionAsync(cancellationToken);
        try
        {
            // Closing the connection ends the transaction.
            await using var command = new NpgsqlCommand(FindQueries, connection);
            await command.ExecuteNonQueryAsync(cancellationToken);
            _hasQueries = true;
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }
}
