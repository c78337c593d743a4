namespace SelfJudge.Runs.Judging;

/// <summary>
/// Spaces requests to the rate that a server allows, which it does not tell. Each refusal widens the gap, up to that
/// between its latest answers, and answers in a row narrow it ever faster.
/// </summary>
internal sealed class RequestPace(TimeProvider time)
{
    private const int Remembered = 32;
    private const double Widening = 1.15, Narrowing = 0.002, LeastGap = 0.01, TimerStep = 0.001;

    private readonly Lock _lock = new();
    private readonly long _began = time.GetTimestamp();

    // All times are seconds since the beginning.
    private readonly Queue<double> _answers = new();
    private double _gap, _sent;
    private double? _refusedSince;
    private int _inARow;

    /// <summary>For how long the server has only refused.</summary>
    public TimeSpan Stall
    {
        get
        {
            lock (_lock)
                return TimeSpan.FromSeconds(Now - _refusedSince ?? 0);
        }
    }

    private double Now => time.GetElapsedTime(_began).TotalSeconds;

    public async Task WaitForTurn(CancellationToken cancellation)
    {
        while (TakeTurn() is > 0 and var seconds)
            await Task.Delay(TimeSpan.FromSeconds(seconds + TimerStep), time, cancellation);
    }

    public void Answered()
    {
        lock (_lock)
        {
            _answers.Enqueue(Now);
            if (_answers.Count > Remembered)
                _answers.Dequeue();
            _refusedSince = null;
            _inARow++;
            _gap *= Math.Max(0.5, 1 - Narrowing * _inARow);
        }
    }

    public void Refused()
    {
        lock (_lock)
        {
            _refusedSince ??= Now;
            _inARow = 0;
            var observed = _answers.Count > 1 ? (_answers.Last() - _answers.Peek()) / _answers.Count : 1;
            _gap = Math.Max(LeastGap, Math.Min(observed, Widening * _gap));
        }
    }

    // The seconds until the next turn, or none if the caller has got this one.
    private double TakeTurn()
    {
        lock (_lock)
        {
            var left = _sent + _gap - Now;
            if (left <= 0)
                _sent = Now;
            return left;
        }
    }
}
