namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// A barrier for workers that meet thousands of times a second. <see cref="Barrier"/> sleeps after a few microseconds, and waking up takes
/// longer than most of these waits.
/// </summary>
internal sealed class SpinningBarrier(int participants)
{
    // About 300 microseconds: the runtime makes a spin equally long on every processor.
    private const int Spins = 8000;

    private readonly object _sleepers = new();
    private int _arrived;
    private volatile int _phase;

    public void SignalAndWait()
    {
        var phase = _phase;
        if (Interlocked.Increment(ref _arrived) == participants)
        {
            _arrived = 0;
            lock (_sleepers)
            {
                _phase = phase + 1;
                Monitor.PulseAll(_sleepers);
            }
            return;
        }
        for (var spin = 0; spin < Spins; spin++)
        {
            if (_phase != phase)
                return;
            Thread.SpinWait(1);
        }
        lock (_sleepers)
            while (_phase == phase)
                Monitor.Wait(_sleepers);
    }
}
