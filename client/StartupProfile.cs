using System.Runtime;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Client;

/// <summary>
/// Has another core prepare the code that the same command needed last time. Thousands of generic methods cannot be compiled ahead of
/// time. The runtime crashes on a half-written profile, so each process works on a copy and renames it into place.
/// </summary>
internal sealed class StartupProfile : IDisposable
{
    private static readonly TimeSpan Recorded = TimeSpan.FromSeconds(8);

    private readonly string _shared, _own;
    private readonly Timer _timer;
    private bool _hasEnded;

    public StartupProfile(string command)
    {
        var folder = OwnData.Folder("start-up");
        _shared = Path.Combine(folder, command);
        _own = $"{_shared}.{Guid.NewGuid():N}";
        IfPossible(() =>
        {
            Directory.CreateDirectory(folder);
            if (File.Exists(_shared))
                File.Copy(_shared, _own);
            ProfileOptimization.SetProfileRoot(folder);
            ProfileOptimization.StartProfile(Path.GetFileName(_own));
            File.Delete(_own);
        });
        _timer = new Timer(_ => Dispose(), null, Recorded, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _hasEnded, true))
            return;
        _timer.Dispose();
        ProfileOptimization.StartProfile(null);
        IfPossible(() => File.Move(_own, _shared, overwrite: true));
    }

    private static void IfPossible(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without a profile the command only starts more slowly.
        }
    }
}
