namespace SelfJudge.Runs.Judging;

/// <summary>
/// Spaces requests to the rate that a server allows, which it does not tell. After the first refusal it climbs quickly
/// from a careful rate to the next one. From then on, refusals widen the gap, and calm narrows it ever faster.
/// </summary>
/// <param name="places">How many requests may be under way at once.</param>
internal sealed class RequestPace(TimeProvider time, int places)
{
    private const int Remembered = 32;
    private const double CarefulGap = 0.125, TimerStep = 0.001;

    // A refusal after some calm means that the gap is nearly right.
    private const double Widening = 1.2, FineWidening = 1.08, SomeCalm = 3, Narrowing = 0.002;

    // A refusal idles its place for a whole second, however high the limit is. So that this stays rare, an answer adds
    // a full unit of calm only if the places together have worked for so many seconds since the last one.
    private const double SecondsOfCalm = 2;

    private readonly Lock _lock = new();
    private readonly long _began = time.GetTimestamp();

    // All times are seconds since the beginning.
    private readonly Queue<double> _answers = new();
    private double _gap, _sent, _widened, _calm;
    private double? _refusedSince;
    private int _refusedInARow;
    private bool _isClimbing;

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

    private double GapOfAnswers => _answers.Count > 1 ? (_answers.Last() - _answers.Peek()) / _answers.Count : 1;

    /// <summary>Returns the time of the turn.</summary>
    public async Task<double> WaitForTurn(CancellationToken cancellation)
    {
        while (TakeTurn() is > 0 and var seconds)
            await Task.Delay(TimeSpan.FromSeconds(seconds + TimerStep), time, cancellation);
        return Now;
    }

    public void Answered()
    {
        lock (_lock)
        {
            var weight = Math.Min(1, (Now - _answers.LastOrDefault()) * places / SecondsOfCalm);
            _answers.Enqueue(Now);
            if (_answers.Count > Remembered)
                _answers.Dequeue();
            _refusedSince = null;
            _refusedInARow = 0;
            _calm += weight;
            // While it climbs, each answer adds one request a second.
            _gap *= _isClimbing ? 1 / (1 + _gap) : Math.Max(0.5, 1 - Narrowing * _calm * weight);
        }
    }

    public void Refused(double turn)
    {
        lock (_lock)
        {
            // Requests that left before the last widening, or just after it, are refused for the same reason.
            if (_gap < TimerStep || turn > _widened + (_isClimbing ? 0 : CarefulGap))
                Widen();
            _refusedSince ??= Now;
            _refusedInARow++;
            _calm = 0;
        }
    }

    private void Widen()
    {
        var wider = _gap * (_calm > SomeCalm && !_isClimbing ? FineWidening : Widening);
        _isClimbing = _gap < TimerStep;
        _gap = _isClimbing ? CarefulGap : Math.Min(wider, Math.Max(CarefulGap, GapOfAnswers));
        _widened = Now;
    }

    // The seconds until the next turn, or none if the caller has got this one.
    private double TakeTurn()
    {
        lock (_lock)
        {
            // A quota that is used up for the moment must not idle all places.
            var left = _sent + (_refusedInARow > 1 ? Math.Max(_gap, CarefulGap) : _gap) - Now;
            if (left <= 0)
                _sent = Now;
            return left;
        }
    }
}
