namespace SelfJudge.Modeling.Sampling;

/// <summary>The memory that the key-value caches of a host's workers may take together. Any thread may claim a part of it.</summary>
/// <param name="measure">Gives the bytes that there are. It is asked again whenever nothing is claimed.</param>
internal sealed class CacheBudget(Func<long> measure, int workers)
{
    private readonly Lock _lock = new();
    private long? _total;
    private long _claimed;

    /// <summary>Bytes for all workers.</summary>
    public long Total
    {
        get
        {
            lock (_lock)
                return _total ??= measure();
        }
    }

    /// <summary>Bytes for one worker's batch. A single sequence may take more.</summary>
    public long Share => Total / workers;

    /// <summary>Claims bytes, unless others have left too few.</summary>
    public bool TryClaim(long bytes)
    {
        lock (_lock)
        {
            if (_claimed > 0 && bytes > Total - _claimed)
                return false;
            _claimed += bytes;
            return true;
        }
    }

    public void Release(long bytes)
    {
        lock (_lock)
            if (bytes > 0 && (_claimed -= bytes) == 0)
                _total = null;
    }
}
