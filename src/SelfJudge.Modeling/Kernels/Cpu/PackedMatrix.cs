using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Native;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// A copy of a matrix b [depth, columns] as products read it: panels of 48 columns with zeros after the last. A panel of
/// float32 is [depth, 48]; one of bfloat16 is [depth / 2, 48] words of 32 bits, each with two elements of a column, the
/// earlier in its lower half. It does not follow the matrix when that changes.
/// </summary>
internal sealed unsafe class PackedMatrix : IPreparedMatrix
{
    public const int PanelColumns = 3 * RegisterTile.Strip;

    private const int LineWords = 64 / sizeof(uint); // of a cache line
    private const int RowsAhead = 24;

    private uint* _memory;

    /// <summary>Room for a matrix of 16 bits, whose panels the caller packs.</summary>
    public PackedMatrix(int depth, int columns, bool isFloat16)
        : this(new MatrixView(null, depth, columns), isNarrow: true) => IsFloat16 = isFloat16;

    private PackedMatrix(MatrixView matrix, bool isNarrow)
    {
        Depth = matrix.Rows;
        Columns = matrix.Columns;
        IsNarrow = isNarrow;
        IsOfFloat32 = !matrix.IsNarrow;
        _memory = (uint*)NativeMemory.AlignedAlloc((nuint)Bytes, 4096);
        NativeHeap.PreferHugePages((nint)_memory, Bytes);
    }

    ~PackedMatrix() => Free();

    public int Depth { get; }
    public int Columns { get; }
    public bool IsNarrow { get; }

    /// <summary>Whether the matrix itself is float32, whatever its copy is.</summary>
    public bool IsOfFloat32 { get; }

    /// <summary>Whether its 16 bits are float16. Products cannot read those, and take <see cref="Widened"/>.</summary>
    public bool IsFloat16 { get; }

    public int Panels => PanelsOf(Columns);
    public long Bytes => BytesOf(Depth, Columns, IsNarrow);

    public static int PanelsOf(int columns) => (columns + PanelColumns - 1) / PanelColumns;

    /// <summary>Words of 32 bits that a panel takes.</summary>
    public static long PanelWords(long depth, bool isNarrow) => (isNarrow ? (depth + 1) / 2 : depth) * PanelColumns;

    /// <summary>
    /// Packs a matrix; null where there is no memory for it. Most float32 weights were read from bfloat16. They are packed as that,
    /// which changes no bit of a product and halves what generation has to read.
    /// </summary>
    public static PackedMatrix? TryPack(MatrixView matrix)
    {
        try
        {
            if (!matrix.IsNarrow && TryPackHalves(matrix) is { } halves)
                return halves;
            var packed = new PackedMatrix(matrix, matrix.IsNarrow);
            for (var p = 0; p < packed.Panels; p++)
                PackPanel(PanelOf(matrix, p), packed.Panel(p, 0));
            return packed;
        }
        catch (OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>What a packed matrix takes.</summary>
    public static long BytesOf(long depth, int columns, bool isNarrow = false) =>
        PanelWords(depth, isNarrow) * PanelsOf(columns) * sizeof(uint);

    /// <summary>A panel from an element of depth on, an even one.</summary>
    public uint* Panel(int index, int depth) => _memory + index * PanelWords(Depth, IsNarrow) + PanelWords(depth, IsNarrow);

    /// <summary>Some depth of a panel of float16, as a panel of float32 in this thread's scratch memory.</summary>
    public uint* Widened(int index, int depth, int length)
    {
        var size = PanelWords(length, isNarrow: false);
        var panel = (uint*)Scratch.Open(size).Take(size);
        for (uint* words = Panel(index, depth), row = panel; row < panel + size; row += 2 * PanelColumns)
            for (var j = 0; j < PanelColumns; j += Simd.Width, words += Simd.Width)
            {
                Simd.Prefetch(words + RowsAhead * PanelColumns);
                OfFloat16(Vector256.Load(words) << 16).Store(row + j);
                OfFloat16(Vector256.Load(words)).Store(row + PanelColumns + j);
            }

        return panel;
    }

    public void Dispose()
    {
        Free();
        GC.SuppressFinalize(this);
    }

    /// <summary>Writes a matrix of at most 48 columns as a panel.</summary>
    /// <param name="prefetches">False if the caller has prefetched the matrix.</param>
    public static void PackPanel(MatrixView matrix, uint* panel, bool prefetches = true)
    {
        if (matrix.Columns < PanelColumns)
            new Span<uint>(panel, (int)PanelWords(matrix.Rows, matrix.IsNarrow)).Clear();
        if (matrix.ColumnStride == 1)
            PackAlong(matrix, panel, prefetches);
        else
            PackAcross(matrix, panel, prefetches);
    }

    // The finite float16 in the upper half of each word. With its exponent rebased, a subnormal one comes out as v, and is 2v − 2⁻¹⁴.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<uint> OfFloat16(Vector256<uint> words)
    {
        var v = ((words >>> 3 & Vector256.Create(0x0FFF_E000u)) + Vector256.Create(112u << 23)).AsSingle();
        return Vector256.MinNative(v, v + v - Vector256.Create(1f / (1 << 14))).AsUInt32() | words & Vector256.Create(0x8000_0000u);
    }

    private static MatrixView PanelOf(MatrixView matrix, int index) =>
        matrix.Part(0, index * PanelColumns, matrix.Rows, Math.Min(PanelColumns, matrix.Columns - index * PanelColumns));

    // Null as soon as an element needs more than its upper 16 bits.
    private static PackedMatrix? TryPackHalves(MatrixView matrix)
    {
        if (matrix.Rows == 0 || matrix.Columns == 0 || (ushort)*(uint*)matrix.Floats != 0)
            return null;
        var (packed, bits) = (new PackedMatrix(matrix, isNarrow: true), Vector512<uint>.Zero);
        var words = PanelWords(matrix.Rows + 1, isNarrow: false);
        var whole = (uint*)Scratch.Open(words).Take(words);
        new Span<uint>(whole + words - PanelColumns, PanelColumns).Clear(); // what follows the last of an odd depth
        for (var p = 0; p < packed.Panels; p++)
        {
            PackPanel(PanelOf(matrix, p), whole);
            for (uint* row = whole, target = packed.Panel(p, 0); target < packed.Panel(p + 1, 0); row += 2 * PanelColumns)
                for (var j = 0; j < PanelColumns; j += Simd.Lanes, target += Simd.Lanes)
                {
                    Vector512<uint> earlier = Vector512.Load(row + j), later = Vector512.Load(row + PanelColumns + j);
                    bits |= earlier | later;
                    (earlier >>> 16 | later).Store(target);
                }
            if (bits << 16 != Vector512<uint>.Zero)
            {
                packed.Dispose();
                return null;
            }
        }
        return packed;
    }

    private void Free()
    {
        NativeMemory.AlignedFree(_memory);
        _memory = null;
    }

    // Rows of the matrix lie as they do in the panel; two of bfloat16 become one of words.
    private static void PackAlong(MatrixView matrix, uint* panel, bool prefetches)
    {
        var step = matrix.IsNarrow ? 2 : 1;
        for (var i = 0; i < matrix.Rows; i += step, panel += PanelColumns)
        {
            // The rows lie too far apart for the processor to foresee them.
            if (prefetches && matrix.IsNarrow)
                for (var row = i + RowsAhead; row < i + RowsAhead + 2; row++)
                {
                    Simd.Prefetch(matrix.Address(row, 0));
                    Simd.Prefetch(matrix.Address(row, PanelColumns - 1));
                    Simd.Prefetch(matrix.Address(row, 2 * PanelColumns - 1));
                }
            var j = 0;
            if (!matrix.IsNarrow)
                for (; j <= matrix.Columns - Simd.Lanes; j += Simd.Lanes)
                    Vector512.Load((uint*)matrix.Address(i, j)).StoreAligned(panel + j);
            else if (i + 1 < matrix.Rows)
                for (; j <= matrix.Columns - Simd.Lanes; j += Simd.Lanes)
                    (Simd.Words((ushort*)matrix.Address(i, j)) | Simd.Words((ushort*)matrix.Address(i + 1, j)) << 16)
                        .StoreAligned(panel + j);
            for (; j < matrix.Columns; j++)
                panel[j] = Word(matrix, i, j);
        }
    }

    // Columns of the matrix lie one after the other: eight by eight words are turned at a time. A few rows of the panel are
    // finished before the next are begun, so that what is written stays in the first-level cache; what is read is read by whole
    // cache lines, since columns that begin a power of two apart would drive each other out of it.
    private static void PackAcross(MatrixView matrix, uint* panel, bool prefetches)
    {
        int perWord = matrix.IsNarrow ? 2 : 1, wide = matrix.RowStride == 1 ? Simd.RoundDown(matrix.Columns, Simd.Width) : 0;
        var turned = wide > 0 ? Simd.RoundDown(matrix.Rows / perWord, Simd.Width) : 0;
        var start = (byte*)matrix.Address(0, 0);
        var columnBytes = (byte*)matrix.Address(0, 1) - start;
        for (var first = 0; first < turned; first += LineWords)
        {
            // The columns of the next panel are asked for meanwhile: no processor foresees so many streams.
            for (var j = 0; j < wide && prefetches; j++)
                Simd.Prefetch(matrix.Address(first * perWord, j + PanelColumns));
            var end = Math.Min(first + LineWords, turned);
            for (var j = 0; j < wide; j += Simd.Width)
                for (var i = first; i < end; i += Simd.Width)
                    Simd.Transpose8(start + j * columnBytes + i * sizeof(uint), columnBytes, (float*)panel + i * PanelColumns + j,
                        PanelColumns);
            for (var i = first; i < end; i++)
                for (var j = wide; j < matrix.Columns; j++)
                    panel[i * PanelColumns + j] = Word(matrix, i * perWord, j);
        }
        for (var i = turned; i * perWord < matrix.Rows; i++)
            for (var j = 0; j < matrix.Columns; j++)
                panel[i * PanelColumns + j] = Word(matrix, i * perWord, j);
    }

    // One element, or two of bfloat16; after the last of an odd depth comes a zero.
    private static uint Word(MatrixView matrix, int i, int j) =>
        !matrix.IsNarrow ? *(uint*)matrix.Address(i, j)
        : *(ushort*)matrix.Address(i, j) | (i + 1 < matrix.Rows ? (uint)*(ushort*)matrix.Address(i + 1, j) << 16 : 0);
}
