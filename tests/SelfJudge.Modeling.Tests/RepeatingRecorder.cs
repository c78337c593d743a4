using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Tests;

/// <summary>Stands in for CUDA graphs on a processor: a replay does the recorded work again.</summary>
internal sealed class RepeatingRecorder : IGraphRecorder
{
    public int Recordings { get; private set; }
    public int Replays { get; private set; }
    public bool IsDisposed { get; private set; }

    public Action Record(Action work)
    {
        Recordings++;
        work();
        return () =>
        {
            ObjectDisposedException.ThrowIf(IsDisposed, this);
            Replays++;
            work();
        };
    }

    public void Dispose() => IsDisposed = true;
}
