using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Says once when the cluster's store is away or refuses work, and when it is back. Whatever asks it meanwhile
/// fails again and again, and all of that is one trouble.</summary>
internal sealed partial class StoreWatch(IStoreProbe probe, TimeProvider time, ILogger<StoreWatch> logger)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // Requests that were made during an outage keep failing for this long after it.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(10);

    // Whatever else asks it gives up after five seconds or more, and says so.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    // A message is held back for this long, to see whether the store is its cause.
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(300);

    // Jobs repeat a refused write every second, so a refusal that is older than this has passed.
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(5);

    private readonly Lock _looking = new();
    private Task _look = Task.CompletedTask;
    private volatile StoreTrouble? _trouble;
    private (StoreTrouble? Trouble, long At) _refusal;
    private long _back; // timestamp; 0 is long ago

    /// <summary>What was wrong at the last look; null if nothing was.</summary>
    public StoreTrouble? Trouble => _trouble;

    public bool IsAway => _trouble == StoreTrouble.Away;

    /// <summary>The trouble as a sentence.</summary>
    public string? Problem => _trouble is { } trouble ? $"the cluster's {probe.Product} {trouble.Condition}" : null;

    /// <summary>The trouble as the status of a job.</summary>
    public string? Awaited => _trouble is not { } trouble ? null
        : $"waiting for the cluster's {probe.Product}" + (IsAway ? "" : $", which is {trouble.State}");

    /// <summary>Notes a failed request. Only the probe decides whether the store is away.</summary>
    public void Hear(StoreTrouble trouble)
    {
        if (trouble != StoreTrouble.Away)
            lock (_looking)
                _refusal = (trouble, time.GetTimestamp());
    }

    /// <summary>Whether an outage explains what goes wrong just now.</summary>
    public async Task<bool> Explains()
    {
        // The first failures come before the next look, and several at once.
        if (_trouble is null)
            await Look().WaitAsync(Glance, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _trouble is not null || time.GetElapsedTime(_back) <= Aftermath;
    }

    public override void Dispose()
    {
        probe.Dispose();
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
        var trouble = await probe.Look(Patience);
        lock (_looking)
            trouble ??= time.GetElapsedTime(_refusal.At) < RefusalLifetime ? _refusal.Trouble : null;
        if (trouble?.State == _trouble?.State)
            return;
        if (trouble is null)
            _back = time.GetTimestamp();
        _trouble = trouble;
        if (trouble is null)
            LogBack(probe.Product, probe.Address);
        else if (IsAway)
            LogAway(probe.Product, probe.Address);
        else
            LogRefusing(probe.Product, probe.Address, trouble.Condition);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the {Store} at {Address} {Condition}")]
    private partial void LogRefusing(string store, string address, string condition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "no {Store} answers at {Address}: this silo goes on, and waits for it")]
    private partial void LogAway(string store, string address);

    [LoggerMessage(Level = LogLevel.Information, Message = "the {Store} at {Address} is back")]
    private partial void LogBack(string store, string address);
}
