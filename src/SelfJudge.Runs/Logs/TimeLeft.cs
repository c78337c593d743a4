namespace SelfJudge.Runs.Logs;

/// <summary>Estimates how long work on many items will still take.</summary>
internal static class TimeLeft
{
    // Items are computed together, so the first few take nearly as long as all that began with them.
    private const int EnoughItems = 32;
    private const double EnoughShare = 0.25;

    /// <summary>Null until enough is done to tell.</summary>
    public static double? Seconds(TimeSpan elapsed, int done, int left) =>
        IsKnown(done, done + left) ? elapsed.TotalSeconds * left / done : null;

    public static bool IsKnown(int done, int count) => done > 0 && done >= Math.Min(EnoughItems, EnoughShare * count);
}
