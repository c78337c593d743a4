using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Says once when the cluster's store is away, and when it is back. Whatever asks it meanwhile fails again and again, and all of
/// that is one trouble.</summary>
internal sealed partial class StoreWatch(ClusterStore store, TimeProvider time, ILogger<StoreWatch> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // Requests that were made during an outage keep failing for this long after it.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(10);

    // Whatever else asks it gives up after five seconds or more, and says so.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    // A message is held back for this long, to see whether the store is its cause.
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(300);

    private readonly StoreProbe _probe = new(store);
    private readonly Lock _looking = new();
    private Task _look = Task.CompletedTask;
    private volatile bool _isAway;
    private long _back; // timestamp; 0 is long ago

    /// <summary>Whether the store was away at the last look.</summary>
    public bool IsAway => _isAway;

    /// <summary>Whether an outage explains what goes wrong just now.</summary>
    public async Task<bool> Explains()
    {
        // The first failures come before the next look, and several at once.
        if (!_isAway)
            await Look().WaitAsync(Glance, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _isAway || time.GetElapsedTime(_back) <= Aftermath;
    }

    public override void Dispose()
    {
        _probe.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var looks = new PeriodicTimer(Period, time);
        while (await looks.WaitForNextTickAsync(stoppingToken))
            await Look().WaitAsync(stoppingToken);
    }

    /// <summary>The look that is under way, or else a new one.</summary>
    private Task Look()
    {
        lock (_looking)
            return _look.IsCompleted ? _look = Task.Run(LookOnce) : _look;
    }

    private async Task LookOnce()
    {
        var isAway = !await _probe.Answers(Patience);
        if (isAway == _isAway)
            return;
        if (!isAway)
            _back = time.GetTimestamp();
        _isAway = isAway;
        if (isAway)
            LogAway(store.Product, store.Address);
        else
            LogBack(store.Product, store.Address);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "no {Store} answers at {Address}: this silo goes on, and waits for it")]
    private partial void LogAway(string store, string address);

    [LoggerMessage(Level = LogLevel.Information, Message = "the {Store} at {Address} is back")]
    private partial void LogBack(string store, string address);
}
