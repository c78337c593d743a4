namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>A thread's scratch memory for a product a·b that makes one panel of b at a time.</summary>
internal readonly unsafe struct SlabMemory
{
    // Rows that begin a multiple of so many floats apart drive each other out of the caches, so they are copied first.
    private const int CacheWay = 1024, MostCopiedRows = 512;

    private readonly MatrixView _a, _copy;

    /// <param name="slab">The depth of a panel.</param>
    /// <param name="columns">Those of b.</param>
    public SlabMemory(MatrixView a, int slab, int columns, long panelWords)
    {
        var copies = a.RowStride % CacheWay == 0 && a.Rows <= MostCopiedRows
            && columns >= 4 * PackedMatrix.PanelColumns;
        var stride = copies ? Simd.RoundUp(slab, 2 * Simd.Lanes) + Simd.Lanes : 0;
        var scratch = Scratch.Open(panelWords + a.Rows * stride);
        Panel = (uint*)scratch.Take(panelWords);
        _copy = new MatrixView(copies ? scratch.Take(a.Rows * stride) : null, a.Rows, slab, stride);
        _a = a;
    }

    public uint* Panel { get; }

    /// <summary>The columns of a that a panel at this depth is multiplied with.</summary>
    public MatrixView SlabAt(int depth)
    {
        var slab = _a.Part(0, depth, _a.Rows, Math.Min(_copy.Columns, _a.Columns - depth));
        if (!_copy.Exists)
            return slab;
        slab.CopyTo(_copy);
        return _copy.Part(0, 0, slab.Rows, slab.Columns);
    }
}
