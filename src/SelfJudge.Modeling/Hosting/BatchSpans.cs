using System.Diagnostics;

namespace SelfJudge.Modeling.Hosting;

/// <summary>Shows a device batch in the trace of every traced request that has a part in it.</summary>
public static class BatchSpans
{
    /// <summary>The name under which OpenTelemetry finds these spans.</summary>
    public const string SourceName = "SelfJudge.Device";

    private static readonly ActivitySource Source = new(SourceName);

    /// <param name="requests">Enumerated only if somebody listens.</param>
    internal static void Around(string name, string host, IEnumerable<ActivityContext> requests, Action batch)
    {
        List<ActivityContext> all = Source.HasListeners() ? [.. requests] : [];
        var spans = all.Where(request => request.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)).Distinct().Select(request =>
            Source.StartActivity(name, ActivityKind.Internal, request, [new("selfjudge.host", host), new("selfjudge.requests", all.Count)]))
            .ToList();
        batch();
        spans.ForEach(span => span?.Dispose());
        Activity.Current = null;
    }
}
