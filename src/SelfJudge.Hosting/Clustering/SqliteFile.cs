using Microsoft.Data.Sqlite;

namespace SelfJudge.Hosting.Clustering;

/// <summary>The condition of a SQLite file and of its disk.</summary>
internal sealed class SqliteFile(string path) : IStoreProbe
{
    public const string Name = "SQLite";

    // Deleting needs room too: the write-ahead log grows to 4 MB, and its checkpoint may add as much to the file.
    private const long ReserveBytes = 12 << 20, LeastRoom = 1 << 20;

    public string Product => Name;
    public string Address => path;

    public bool IsFull => OfDisk(disk => disk.TotalSize > 0 && disk.AvailableFreeSpace < LeastRoom);

    public IReadOnlyList<string> Risks => OfDisk(disk => disk.DriveFormat is "tmpfs" or "ramfs")
        ? ["lies in memory, so its jobs end with the machine: name a file on a disk with --storage"] : [];

    private string Reserve => path + "-reserve";

    public static StoreTrouble TroubleOf(SqliteException failure) => failure.SqliteErrorCode switch
    {
        SQLitePCL.raw.SQLITE_FULL => StoreTrouble.Full,
        SQLitePCL.raw.SQLITE_READONLY => StoreTrouble.ReadOnly,
        SQLitePCL.raw.SQLITE_BUSY or SQLitePCL.raw.SQLITE_CANTOPEN => StoreTrouble.Away,
        _ => StoreTrouble.Refusing(failure.Message),
    };

    public async Task<StoreTrouble?> Look(TimeSpan patience)
    {
        // Open connections would go on writing to a file that has been removed.
        if (!File.Exists(path))
            return StoreTrouble.Away;
        try
        {
            await using var connection = new SqliteConnection($"{new SqliteConnectionStringBuilder { DataSource = path }}");
            await connection.OpenAsync();
            await using var write = new SqliteCommand("DELETE FROM OrleansQuery WHERE false", connection);
            write.CommandTimeout = (int)patience.TotalSeconds;
            await write.ExecuteNonQueryAsync();
            return IsFull ? StoreTrouble.Full : null;
        }
        catch (SqliteException e)
        {
            return TroubleOf(e);
        }
    }

    /// <summary>Sets room aside for a later deletion, if the disk can spare it.</summary>
    public void KeepReserve()
    {
        if (File.Exists(Reserve) || !OfDisk(disk => disk.AvailableFreeSpace > 2 * ReserveBytes))
            return;
        try
        {
            using var file = File.OpenHandle(Reserve, FileMode.CreateNew, FileAccess.Write, preallocationSize: ReserveBytes);
            RandomAccess.SetLength(file, ReserveBytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another silo was first, or the next write will name the problem.
        }
    }

    /// <summary>Gives a full disk the room that a deletion needs.</summary>
    public void MakeRoom(StoreWatch? watch)
    {
        if (IsFull || watch?.Trouble == StoreTrouble.Full)
            FreeReserve();
    }

    public void FreeReserve()
    {
        if (File.Exists(Reserve))
            File.Delete(Reserve);
    }

    // Each look closes its own connection.
    void IDisposable.Dispose()
    {
    }

    // False where the system does not say, as for a network path on Windows.
    private bool OfDisk(Func<DriveInfo, bool> question)
    {
        try
        {
            return question(new DriveInfo(Path.GetDirectoryName(Path.GetFullPath(path))!));
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
