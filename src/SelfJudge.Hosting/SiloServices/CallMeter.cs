using SelfJudge.Grains.Monitoring;

namespace SelfJudge.Hosting;

/// <summary>The calls of the last minute to one kind of grain or one served model, on one silo or on all.</summary>
/// <param name="Active">The activations of that kind of grain.</param>
/// <param name="Calls">Second by second, oldest first.</param>
/// <param name="Latencies">How many calls fell into each of <see cref="CallMeter"/>'s buckets.</param>
/// <param name="Repeated">The failures after which callers ask again.</param>
[GenerateSerializer, Immutable, Alias("sj.CallReport")]
internal sealed record CallReport(string Name, int Active, double CallsPerSecond, long Failures, long[] Calls, long[] Latencies,
    long Repeated)
{
    private const string Others = "All others";

    private static readonly string[] Workers = ["PromptGrain", "PolicyReplicaGrain", "TournamentGrain", "JudgeReplicaGrain", "TrainerGrain",
        "StageReplicaGrain", "RunGrain", "BatchGrain", Others];

    /// <summary>At least 95 % of the calls took no longer; null if there were none.</summary>
    public double? P95Seconds
    {
        get
        {
            var left = 0.95 * Latencies.Sum();
            return left == 0 ? null : CallMeter.LimitOf(Array.FindIndex(Latencies, count => (left -= count) <= 0));
        }
    }

    /// <summary>Adds up the reports of equal names.</summary>
    public static CallReport[] Merge(IEnumerable<CallReport> reports) =>
    [
        .. reports.GroupBy(r => r.Name, (name, alike) => alike.Aggregate((a, b) => new CallReport(name, a.Active + b.Active,
            a.CallsPerSecond + b.CallsPerSecond, a.Failures + b.Failures, Sum(a.Calls, b.Calls), Sum(a.Latencies, b.Latencies),
            a.Repeated + b.Repeated))),
    ];

    /// <summary>The kinds of grain in use, in a fixed order so that rows do not jump. Bookkeeping grains are summed up.</summary>
    public static IEnumerable<CallReport> ForPeople(IEnumerable<CallReport> kinds) =>
        Merge(kinds.Where(kind => kind.Active > 0 || kind.CallsPerSecond > 0)
            .Select(kind => kind with { Name = RowOf(kind.Name) }))
        .OrderBy(kind => Array.IndexOf(Workers, kind.Name));

    /// <summary>The name under which <see cref="ForPeople"/> lists a kind.</summary>
    public static string RowOf(string kind) => Workers.Contains(kind) ? kind : Others;

    private static long[] Sum(long[] first, long[] second) => [.. first.Zip(second, (a, b) => a + b)];
}

/// <summary>Counts calls, their failures and their latencies over the last minute.</summary>
internal sealed class CallMeter(string name, TimeProvider time)
{
    // Each bucket ends at √2 times the one before: from a millisecond to three quarters of an hour.
    private const int Buckets = 44, CallColumn = Buckets, FailureColumn = Buckets + 1, RepeatedColumn = Buckets + 2;
    private const double FirstLimit = 0.001;

    private readonly LastMinute _counts = new(Buckets + 3, time);
    private int _active;

    public static double LimitOf(int bucket) => FirstLimit * Math.Pow(2, bucket / 2.0);

    public void Activate() => Interlocked.Increment(ref _active);

    public void Deactivate() => Interlocked.Decrement(ref _active);

    public void Record(TimeSpan latency, bool hasFailed, bool isRepeated = false)
    {
        _counts.Add((int)Math.Clamp(Math.Ceiling(2 * Math.Log2(latency.TotalSeconds / FirstLimit)), 0, Buckets - 1));
        _counts.Add(CallColumn);
        if (hasFailed)
            _counts.Add(FailureColumn);
        if (isRepeated)
            _counts.Add(RepeatedColumn);
    }

    public CallReport Report() => new(name, _active, _counts.Rate(CallColumn), _counts.Sum(FailureColumn), _counts.Series(CallColumn),
        [.. Enumerable.Range(0, Buckets).Select(_counts.Sum)], _counts.Sum(RepeatedColumn));
}
