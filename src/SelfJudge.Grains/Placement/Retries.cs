namespace SelfJudge.Grains.Placement;

/// <summary>Notices work that fails again and again, so that no job stands still in silence.</summary>
/// <param name="say">Is told the reason once for each such stretch.</param>
internal sealed class Retries(TimeProvider time, Action<string>? say = null)
{
    // A silo's death takes some seconds to be noticed, and a call that hangs fails after half a minute.
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(10), LongestGap = TimeSpan.FromSeconds(45);

    private readonly Lock _lock = new();
    private volatile Stretch? _stretch;

    /// <summary>A job's status message; null unless the failures have gone on for long.</summary>
    public string? Reason => Current?.Reason;

    private Stretch? Current => _stretch is { } known && time.GetElapsedTime(known.Last) < LongestGap ? known : null;

    public void Succeeded() => _stretch = null;

    public void Failed(Exception failure)
    {
        lock (_lock)
        {
            var before = Current;
            var first = before?.First ?? time.GetTimestamp();
            var isLong = before?.Reason is not null || failure is TimeoutException
                || time.GetElapsedTime(first) >= Usual;
            var reason = isLong ? $"waiting for a call that keeps failing: {CauseOf(failure)}" : null;
            _stretch = new(first, time.GetTimestamp(), reason);
            if (reason is not null && before?.Reason is null)
                say?.Invoke(reason);
        }
    }

    // Orleans goes on with its internal messages and stacks.
    private static string CauseOf(Exception failure) => failure is TimeoutException ? "a silo does not answer in time"
        : failure.Message.Split(["\n", ". "], StringSplitOptions.TrimEntries)[0];

    private sealed record Stretch(long First, long Last, string? Reason);
}
