using Microsoft.Data.Sqlite;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>
/// A SQLite file as the store of Orleans' ADO.NET grain storage. The provider ships no SQLite schema, so this class defines one: a row per
/// grain state, and the queries under the names that the provider looks up.
/// </summary>
public static class SqliteStorage
{
    /// <summary>The provider's name for SQLite.</summary>
    public const string Invariant = "System.Data.SQLite";

    private const string Key = "GrainIdHash, GrainTypeHash, GrainIdN0, GrainIdN1, GrainTypeString, GrainIdExtensionString, ServiceId";
    private const string KeyValues =
        "@GrainIdHash, @GrainTypeHash, @GrainIdN0, @GrainIdN1, @GrainTypeString, coalesce(@GrainIdExtensionString, ''), @ServiceId";

    // The provider takes an unchanged version for a conflict. Versions count from 1, and a new state has none.
    private const string Outcome =
        "SELECT nullif(coalesce(@GrainStateVersion, 0) + changes(), 0) AS NewGrainStateVersion;";

    private const string IsTheState = $"({Key}) = ({KeyValues})";

    private static readonly Dictionary<string, string> Queries = new()
    {
        ["ReadFromStorageKey"] = $"SELECT PayloadBinary, Version FROM OrleansStorage WHERE {IsTheState};",
        ["WriteToStorageKey"] = Replace("@PayloadBinary"),
        ["ClearStorageKey"] = Replace("NULL"),
        ["DeleteStorageKey"] =
            $"DELETE FROM OrleansStorage WHERE {IsTheState} AND Version = @GrainStateVersion; {Outcome}",
    };

    /// <summary>Creates the file where it is missing, and returns its connection string.</summary>
    /// <exception cref="IOException">The file cannot be created or is not a database.</exception>
    public static string Prepare(string path)
    {
        var connectionString = new SqliteConnectionStringBuilder { DataSource = path }.ToString();
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
            // Only a silo that has started can delete a batch.
            using var file = new SqliteFile(path);
            if (file.IsFull)
                file.FreeReserve();
            using var connection = new SqliteConnection(connectionString);
            connection.Open();
            Execute(connection, $"""
                PRAGMA journal_mode = WAL;
                CREATE TABLE IF NOT EXISTS OrleansQuery (QueryKey TEXT PRIMARY KEY, QueryText TEXT NOT NULL);
                CREATE TABLE IF NOT EXISTS OrleansStorage
                (
                    GrainIdHash INTEGER NOT NULL,
                    GrainTypeHash INTEGER NOT NULL,
                    GrainIdN0 INTEGER NOT NULL,
                    GrainIdN1 INTEGER NOT NULL,
                    GrainTypeString TEXT NOT NULL,
                    GrainIdExtensionString TEXT NOT NULL,
                    ServiceId TEXT NOT NULL,
                    PayloadBinary BLOB,
                    ModifiedOn TEXT NOT NULL,
                    Version INTEGER NOT NULL,
                    PRIMARY KEY ({Key})
                ) WITHOUT ROWID;
                """);
            foreach (var (key, text) in Queries)
                Execute(connection, "INSERT OR REPLACE INTO OrleansQuery (QueryKey, QueryText) VALUES ($key, $text);", ("$key", key),
                    ("$text", text));
        }
        catch (Exception e) when (e is SqliteException or UnauthorizedAccessException or IOException)
        {
            throw new IOException($"grain storage {path} cannot be used: {e.Message}", e);
        }
        return connectionString;
    }

    private static string Replace(string payload) => $"""
        REPLACE INTO OrleansStorage ({Key}, Version, ModifiedOn, PayloadBinary)
        SELECT {KeyValues}, coalesce(@GrainStateVersion, 0) + 1, current_timestamp, {payload}
        WHERE (SELECT Version FROM OrleansStorage WHERE {IsTheState}) IS @GrainStateVersion;
        {Outcome}
        """;

    private static void Execute(SqliteConnection connection, string sql, params (string Name, string Value)[] parameters)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (name, value) in parameters)
            command.Parameters.AddWithValue(name, value);
        command.ExecuteNonQuery();
    }
}
