namespace SelfJudge.Modeling.Hosting;

/// <summary>
/// Distinguishes a hung device from a slow one by polling it every second. Time is counted in polls, so time during which the process was
/// frozen or had no CPU does not count.
/// </summary>
public sealed class DevicePulse
{
    // Looks without progress after which a device hangs. It may pause for longer where it did before and went on, and as long as it has not
    // done work of a kind with the models that are loaded: nobody knows yet how long their first pass takes, or their way from a slow disk.
    private const int Patience = 6, TimesLongest = 4, Unfamiliar = 300;

    private HostStatus? _last;
    private HostTotals? _before; // when the models that are loaded came
    private int _longest;

    /// <summary>The number of consecutive polls that found work but no progress.</summary>
    public int Still { get; private set; }

    /// <summary>Whether the device has been stalled for at least half of the allowed time.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>Whether the device has failed, or has been stalled for all of the allowed time.</summary>
    public bool Hangs { get; private set; }

    /// <summary>Records one poll of the device's status.</summary>
    public void Look(HostStatus now)
    {
        if (_last is null || !now.Models.SequenceEqual(_last.Models))
        {
            _before = now.Totals;
            _longest = 0;
            Still = 0;
        }
        var hasWork = now.Work is not null || now.QueueLength > 0;
        if (hasWork && _last is not null && (now.Progress, now.LastBatchFinished) == (_last.Progress, _last.LastBatchFinished))
            Still++;
        else
            (_longest, Still) = (Math.Max(_longest, Still), 0);
        _last = now;
        var isFamiliar = now.Work is not { } kind || now.Totals.SecondsOf(kind) > _before!.SecondsOf(kind);
        var allowed = isFamiliar ? Math.Max(Patience, TimesLongest * _longest) : Unfamiliar;
        IsInDoubt = 2 * Still >= allowed;
        Hangs = Still >= allowed || now.Failure is not null;
    }
}
