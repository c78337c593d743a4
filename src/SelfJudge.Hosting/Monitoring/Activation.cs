namespace SelfJudge.Hosting;

/// <summary>How a call went. A repeated one failed because a silo or model was away, after which callers ask again.</summary>
internal enum CallOutcome { Running, Answered, Cancelled, Repeated, Failed }

/// <summary>A call to a grain.</summary>
/// <param name="Seconds">How long it took, or has taken so far.</param>
[GenerateSerializer, Immutable, Alias("sj.GrainCall")]
internal sealed record GrainCall(string Method, DateTimeOffset Began, double Seconds, CallOutcome Outcome, string? Error);

/// <summary>An activation as pages show it.</summary>
/// <param name="Running">The number of calls that it has not answered yet.</param>
/// <param name="Calls">The oldest of those, and then the latest that have ended.</param>
/// <param name="Slowest">The answered call that took longest since the activation began.</param>
[GenerateSerializer, Immutable, Alias("sj.GrainView")]
internal sealed record GrainView(string Kind, string Key, string Silo, DateTimeOffset Activated, bool IsActive, int Running,
    GrainCall[] Calls, GrainCall? Slowest = null)
{
    /// <summary>For how many seconds its oldest unanswered call has waited.</summary>
    public double Waited => Running > 0 ? Calls[0].Seconds : 0;

    public string State => Running > 0 ? "running" : IsActive ? "idle" : "deactivated";

    public string Link => $"/cluster/grain?kind={Kind}&grain={Uri.EscapeDataString(Key)}";
}

/// <summary>Which grains are wanted. An empty text stands for any.</summary>
/// <param name="Outcome">Asks for the grains that have had such a call, and not for the active ones.</param>
[GenerateSerializer, Immutable, Alias("sj.GrainQuery")]
internal sealed record GrainQuery(string Kind = "", string Silo = "", string Job = "", string Key = "", CallOutcome? Outcome = null);

/// <summary>The grains that have waited longest, then idle ones by their slowest call, then the latest that have ended.</summary>
/// <param name="Count">Of all that fit the query.</param>
/// <param name="Log">The silo's last lines, if one silo was asked.</param>
[GenerateSerializer, Immutable, Alias("sj.GrainList")]
internal sealed record GrainList(GrainView[] Grains, int Count, string[] Log)
{
    private const int Longest = 200;

    public static GrainList Of(IEnumerable<GrainView> grains, int count, string[] log) =>
        new([.. grains.OrderByDescending(g => (g.Waited, g.IsActive, g.IsActive ? g.Slowest?.Seconds : 0, g.Activated)).Take(Longest)],
            count, log);
}

/// <summary>Records the running and the latest calls of one activation.</summary>
internal sealed class Activation(string kind, GrainId id, CallMeter meter, TimeProvider time)
{
    private const int CallsKept = 10, LongestError = 300;

    private readonly DateTimeOffset _activated = time.GetUtcNow();
    private readonly LinkedList<GrainCall> _running = [];
    private readonly Queue<GrainCall> _ended = [];
    private GrainCall? _slowest;

    public bool IsActive { get; set; } = true;

    public LinkedListNode<GrainCall> Begin(string method)
    {
        lock (_running)
            return _running.AddLast(new GrainCall(method, time.GetUtcNow(), 0, CallOutcome.Running, null));
    }

    public GrainCall End(LinkedListNode<GrainCall> running, CallOutcome outcome, string? error = null)
    {
        var call = Timed(running.Value) with { Outcome = outcome, Error = error?[..Math.Min(error.Length, LongestError)] };
        if (outcome != CallOutcome.Cancelled)
            meter.Record(TimeSpan.FromSeconds(call.Seconds), outcome != CallOutcome.Answered, outcome == CallOutcome.Repeated);
        lock (_running)
        {
            _running.Remove(running);
            if (_ended.Count == CallsKept)
                _ended.Dequeue();
            _ended.Enqueue(call);
            if (outcome == CallOutcome.Answered && call.Seconds >= (_slowest?.Seconds ?? 0))
                _slowest = call;
        }

        return call;
    }

    public GrainView View()
    {
        lock (_running)
            return new GrainView(kind, $"{id.Key}", "", _activated, IsActive, _running.Count,
                [.. _running.Take(CallsKept).Select(Timed), .. _ended.Reverse()], _slowest);
    }

    private GrainCall Timed(GrainCall call) => call with { Seconds = Math.Max(0, (time.GetUtcNow() - call.Began).TotalSeconds) };
}
