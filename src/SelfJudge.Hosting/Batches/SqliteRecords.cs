using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>
/// Records in a table of their own, beside the grains' states. SQLite takes one writer at a time and waits for the disk after each, so
/// records that arrive together are written in one transaction.
/// </summary>
internal sealed class SqliteRecords : IDisposable
{
    private readonly string _source;
    private readonly SqliteFile _file;
    private readonly StoreWatch? _watch;
    private readonly ConcurrentQueue<(string Sql, object[] Values, TaskCompletionSource<bool> Changed)> _waiting = [];
    private readonly SemaphoreSlim _writer = new(1);

    public SqliteRecords(string connectionString, SqliteFile file, StoreWatch? watch)
    {
        _source = connectionString;
        _file = file;
        _watch = watch;
        using var connection = Open();
        Execute(connection, "CREATE TABLE IF NOT EXISTS Records (Owner TEXT, Number INTEGER, Payload BLOB, PRIMARY KEY (Owner, Number))");
        HasEarlier = Execute(connection, "SELECT 1 FROM OrleansStorage WHERE GrainTypeString = $0 AND PayloadBinary IS NOT NULL LIMIT 1",
            RecordStore.Kind) is not null;
    }

    /// <summary>Whether an earlier version has left records among the grains' states.</summary>
    public bool HasEarlier { get; }

    public byte[]? Read(string owner, int number)
    {
        try
        {
            using var connection = Open();
            return (byte[]?)Execute(connection, "SELECT Payload FROM Records WHERE (Owner, Number) = ($0, $1)", owner, number);
        }
        catch (SqliteException e)
        {
            throw Reported(e);
        }
    }

    /// <returns>False if the record exists already.</returns>
    public Task<bool> Add(string owner, int number, byte[] payload)
    {
        _file.KeepReserve();
        return Write("INSERT OR IGNORE INTO Records VALUES ($0, $1, $2) RETURNING 1", owner, number, payload);
    }

    public Task Remove(string owner, int first, int last)
    {
        _file.MakeRoom(_watch);
        return Write("DELETE FROM Records WHERE Owner = $0 AND Number BETWEEN $1 AND $2", owner, first, last);
    }

    public void Dispose() => _writer.Dispose();

    private async Task<bool> Write(string sql, params object[] values)
    {
        var changed = new TaskCompletionSource<bool>();
        _waiting.Enqueue((sql, values, changed));
        await _writer.WaitAsync().ConfigureAwait(false);
        try
        {
            if (!changed.Task.IsCompleted)
                await Task.Run(CommitWaiting).ConfigureAwait(false);
        }
        finally
        {
            _writer.Release();
        }
        return await changed.Task;
    }

    private void CommitWaiting()
    {
        List<(string Sql, object[] Values, TaskCompletionSource<bool> Changed)> writes = [];
        while (_waiting.TryDequeue(out var write))
            writes.Add(write);
        try
        {
            using var connection = Open();
            using var transaction = connection.BeginTransaction();
            var results = writes.ConvertAll(write => Execute(connection, write.Sql, write.Values));
            transaction.Commit();
            foreach (var (write, result) in writes.Zip(results))
                write.Changed.SetResult(result is not null);
        }
        catch (SqliteException failure)
        {
            writes.ForEach(write => write.Changed.TrySetException(Reported(failure)));
        }
        catch (Exception failure)
        {
            writes.ForEach(write => write.Changed.TrySetException(failure));
            throw;
        }
    }

    private StoreException Reported(SqliteException failure) =>
        StoreException.Report(SqliteFile.Name, SqliteFile.TroubleOf(failure), _watch);

    private SqliteConnection Open()
    {
        var connection = new SqliteConnection(_source);
        connection.Open();
        return connection;
    }

    private static object? Execute(SqliteConnection connection, string sql, params object[] values)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.Parameters.AddRange(values.Select((value, i) => new SqliteParameter($"${i}", value)));
        return command.ExecuteScalar();
    }
}
