using System.Runtime.CompilerServices;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Asks for the memory of the next panel while one is multiplied, a few cache lines at a time, so that memory is read evenly and the
/// arithmetic never waits for it. The default asks for nothing.
/// </summary>
internal unsafe struct Prefetcher
{
    private const int Line = 64;

    private byte* _at, _runEnd;
    private long _runBytes, _runStride;
    private int _runs, _linesAtOnce;

    /// <summary>Prefetches equally long runs of bytes that begin a stride apart.</summary>
    private Prefetcher(void* start, long runBytes, int runs, long runStride)
    {
        _at = (byte*)start;
        _runEnd = _at + runBytes;
        _runBytes = runBytes;
        _runs = runs;
        _runStride = runStride;
    }

    public static Prefetcher OfWords(uint* start, long words) => new(start, words * sizeof(uint), 1, 0);

    /// <summary>Prefetches a matrix whose rows or columns are contiguous.</summary>
    public static Prefetcher Of(MatrixView matrix)
    {
        var runs = matrix.ColumnStride == 1 ? matrix : matrix.Transposed;
        var start = (byte*)runs.Address(0, 0);
        return new(start, (byte*)runs.Address(0, runs.Columns) - start, runs.Rows, (byte*)runs.Address(1, 0) - start);
    }

    /// <summary>Divides the memory among so many calls of <see cref="Next"/>.</summary>
    public void SpreadOver(long calls) => _linesAtOnce = (int)(((_runBytes + Line - 1) / Line * _runs + calls - 1) / Math.Max(1, calls));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Next()
    {
        var at = _at;
        for (var n = _linesAtOnce; n > 0; n--)
        {
            Simd.Prefetch(at);
            if ((at += Line) < _runEnd)
                continue;
            at = (_runEnd += _runStride) - _runBytes;
            if (--_runs == 0)
                n = _linesAtOnce = 0;
        }
        _at = at;
    }
}
