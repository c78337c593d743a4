using System.Net;
using SelfJudge.Abstractions;

namespace SelfJudge.Hosting;

/// <summary>
/// Keeps a second cluster off a SQLite file, because each would take the other's jobs. A cluster's first silo holds a
/// lock, which ends with its process, and notes its address beside it.
/// </summary>
internal sealed class StorageClaim(string storage, TimeProvider time) : IDisposable
{
    private const int Attempts = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly string _path = RunId.RealPath(storage);
    private FileStream? _held;

    /// <summary>The first silo of the cluster that uses the file; null if none does.</summary>
    public string? Holder
    {
        get
        {
            using var free = TryLock();
            return free is not null ? null : File.Exists(Note) ? File.ReadAllText(Note) : "";
        }
    }

    private string Note => _path + "-cluster";

    /// <param name="first">The first silo of this silo's cluster.</param>
    /// <exception cref="IOException">Another cluster uses the file.</exception>
    public async Task Take(IPEndPoint first, bool isFirst, CancellationToken cancellation)
    {
        // A silo that only looks holds the lock for an instant.
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            _held = isFirst ? TryLock() : null;
            if (_held is not null)
                await File.WriteAllTextAsync(Note, $"{first}", cancellation);
            if (isFirst ? _held is not null : (Holder ?? $"{first}") == $"{first}")
                return;
            await Task.Delay(Pause, time, cancellation);
        }
        throw new RefusedException(
            $"another cluster uses {_path}: join it with --primary {Holder}, or name another file with --storage");
    }

    public void Dispose() => _held?.Dispose();

    private FileStream? TryLock()
    {
        var file = _path + "-lock";
        try
        {
            return new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(file))
        {
            return null;
        }
    }
}
