using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>What one register tile computes: c[rows, strips·16] = scale·a[rows, depth]·b[depth, strips·16] (+ add).</summary>
/// <remarks>Row r of a at depth i is at A[r·ARow + i·ADepth]; b is a panel of a <see cref="PackedMatrix"/>. Add may be null, or c
/// itself.</remarks>
internal unsafe struct TileOperands
{
    public float* A, C, Add;
    public uint* B;
    public long ARow, ADepth, CRow, AddRow;
    public int Depth;
    public float Scale;

    /// <summary>Whether b holds bfloat16, two to a word.</summary>
    public bool IsNarrow;

    public Prefetcher Ahead;
}

/// <summary>
/// The innermost loop of a matrix product: as many rows by as many vectors of 16 columns as stay in registers. Each
/// element is one chain of fused multiply-adds in the order of depth, whatever the tile's shape is: neither the rows
/// beside it nor the width of the processor's vectors change its bits.
/// </summary>
internal static unsafe partial class RegisterTile
{
    public const int Strip = Simd.Lanes;

    private const int Width = PackedMatrix.PanelColumns;

    private static Vector512<uint> Upper => Vector512.Create(0xFFFF0000u);

    // 8 × 3 sums, three vectors of b and one of a fill 28 of 32 registers of 512 bits. With registers of 256 bits a vector
    // takes two: 6 × 1 sums, one vector of b and one of a fill 15 of 16.
    public static int MaxRows => Simd.IsWide ? 8 : 6;
    public static int MaxStrips => Simd.IsWide || !Fma.IsSupported ? 3 : 1;

    /// <summary>Steps of depth between two turns of the prefetcher: about 100 cycles.</summary>
    public static int Chunk => Simd.IsWide ? 8 : 16;

    private static readonly delegate*<TileOperands*, void>[] Tiles =
    [
        &Multiply<One, One>, &Multiply<One, Two>, &Multiply<One, Three>,
        &Multiply<Two, One>, &Multiply<Two, Two>, &Multiply<Two, Three>,
        &Multiply<Three, One>, &Multiply<Three, Two>, &Multiply<Three, Three>,
        &Multiply<Four, One>, &Multiply<Four, Two>, &Multiply<Four, Three>,
        &Multiply<Five, One>, &Multiply<Five, Two>, &Multiply<Five, Three>,
        &Multiply<Six, One>, &Multiply<Six, Two>, &Multiply<Six, Three>,
        &Multiply<Seven, One>, &Multiply<Seven, Two>, &Multiply<Seven, Three>,
        &Multiply<Eight, One>, &Multiply<Eight, Two>, &Multiply<Eight, Three>,
    ];

    private static readonly delegate*<TileOperands*, void>[] NarrowTiles =
    [
        &MultiplyNarrow<One, One>, &MultiplyNarrow<One, Two>, &MultiplyNarrow<One, Three>,
        &MultiplyNarrow<Two, One>, &MultiplyNarrow<Two, Two>, &MultiplyNarrow<Two, Three>,
        &MultiplyNarrow<Three, One>, &MultiplyNarrow<Three, Two>, &MultiplyNarrow<Three, Three>,
        &MultiplyNarrow<Four, One>, &MultiplyNarrow<Four, Two>, &MultiplyNarrow<Four, Three>,
        &MultiplyNarrow<Five, One>, &MultiplyNarrow<Five, Two>, &MultiplyNarrow<Five, Three>,
        &MultiplyNarrow<Six, One>, &MultiplyNarrow<Six, Two>, &MultiplyNarrow<Six, Three>,
        &MultiplyNarrow<Seven, One>, &MultiplyNarrow<Seven, Two>, &MultiplyNarrow<Seven, Three>,
        &MultiplyNarrow<Eight, One>, &MultiplyNarrow<Eight, Two>, &MultiplyNarrow<Eight, Three>,
    ];

    /// <param name="rows">1 to <see cref="MaxRows"/>.</param>
    /// <param name="strips">1 to <see cref="MaxStrips"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Multiply(int rows, int strips, TileOperands* operands)
    {
        if (!Fma.IsSupported) // Arm, and x64 before AVX2
            MultiplyByQuads(rows, strips, operands);
        else if (!Simd.IsWide)
            (operands->IsNarrow ? NarrowAvx2Tiles : Avx2Tiles)[rows - 1](operands);
        else
            (operands->IsNarrow ? NarrowTiles : Tiles)[(rows - 1) * 3 + strips - 1](operands);
    }

    // Rows and strips are constants to the compiler, which drops what a smaller tile does not have.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Multiply<TRows, TStrips>(TileOperands* o)
        where TRows : struct, ICount
        where TStrips : struct, ICount
    {
        var tile = new Tile<TRows, TStrips>(o);
        uint* b = o->B, end = b + (long)o->Depth * Width;
        for (long at = 0, step = o->ADepth; b < end;)
        {
            o->Ahead.Next();
            var stop = b + Chunk * Width < end ? b + Chunk * Width : end;
            do
            {
                var (x, y, z) = Load<TStrips>(b);
                tile.Add(at, x.AsSingle(), y.AsSingle(), z.AsSingle());
                at += step;
            }
            while ((b += Width) < stop);
        }
        tile.Store(o);
    }

    // The same from bfloat16, two to a word: the earlier is widened by a shift, the later by a mask.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyNarrow<TRows, TStrips>(TileOperands* o)
        where TRows : struct, ICount
        where TStrips : struct, ICount
    {
        var tile = new Tile<TRows, TStrips>(o);
        uint* b = o->B, end = b + (long)(o->Depth / 2) * Width;
        long at = 0, step = o->ADepth;
        while (b < end)
        {
            o->Ahead.Next();
            var stop = b + Chunk / 2 * Width < end ? b + Chunk / 2 * Width : end;
            do
            {
                var (x, y, z) = Load<TStrips>(b);
                tile.Add(at, (x << 16).AsSingle(), (y << 16).AsSingle(), (z << 16).AsSingle());
                at += step;
                tile.Add(at, (x & Upper).AsSingle(), (y & Upper).AsSingle(), (z & Upper).AsSingle());
                at += step;
            }
            while ((b += Width) < stop);
        }
        if (o->Depth % 2 == 1)
        {
            var (x, y, z) = Load<TStrips>(b);
            tile.Add(at, (x << 16).AsSingle(), (y << 16).AsSingle(), (z << 16).AsSingle());
        }
        tile.Store(o);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector512<uint>, Vector512<uint>, Vector512<uint>) Load<TStrips>(uint* b)
        where TStrips : struct, ICount =>
        (Vector512.LoadAligned(b), TStrips.Value > 1 ? Vector512.LoadAligned(b + Strip) : default,
            TStrips.Value > 2 ? Vector512.LoadAligned(b + 2 * Strip) : default);

    /// <summary>The rows of a and their sums, all in registers.</summary>
    private struct Tile<TRows, TStrips>
        where TRows : struct, ICount
        where TStrips : struct, ICount
    {
        private readonly float* _a0, _a1, _a2, _a3, _a4, _a5, _a6, _a7;
        private Sums _c0, _c1, _c2, _c3, _c4, _c5, _c6, _c7;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Tile(TileOperands* o)
        {
            _a0 = o->A;
            _a1 = _a0 + o->ARow;
            _a2 = _a1 + o->ARow;
            _a3 = _a2 + o->ARow;
            _a4 = _a3 + o->ARow;
            _a5 = _a4 + o->ARow;
            _a6 = _a5 + o->ARow;
            _a7 = _a6 + o->ARow;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(long at, Vector512<float> x, Vector512<float> y, Vector512<float> z)
        {
            _c0.Add<TStrips>(_a0[at], x, y, z);
            if (TRows.Value > 1)
                _c1.Add<TStrips>(_a1[at], x, y, z);
            if (TRows.Value > 2)
                _c2.Add<TStrips>(_a2[at], x, y, z);
            if (TRows.Value > 3)
                _c3.Add<TStrips>(_a3[at], x, y, z);
            if (TRows.Value > 4)
                _c4.Add<TStrips>(_a4[at], x, y, z);
            if (TRows.Value > 5)
                _c5.Add<TStrips>(_a5[at], x, y, z);
            if (TRows.Value > 6)
                _c6.Add<TStrips>(_a6[at], x, y, z);
            if (TRows.Value > 7)
                _c7.Add<TStrips>(_a7[at], x, y, z);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Store(TileOperands* o)
        {
            _c0.Store<TStrips>(o, 0);
            if (TRows.Value > 1)
                _c1.Store<TStrips>(o, 1);
            if (TRows.Value > 2)
                _c2.Store<TStrips>(o, 2);
            if (TRows.Value > 3)
                _c3.Store<TStrips>(o, 3);
            if (TRows.Value > 4)
                _c4.Store<TStrips>(o, 4);
            if (TRows.Value > 5)
                _c5.Store<TStrips>(o, 5);
            if (TRows.Value > 6)
                _c6.Store<TStrips>(o, 6);
            if (TRows.Value > 7)
                _c7.Store<TStrips>(o, 7);
        }
    }

    /// <summary>The sums of one row, in registers.</summary>
    private struct Sums
    {
        private Vector512<float> _x, _y, _z;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add<TStrips>(float a, Vector512<float> x, Vector512<float> y, Vector512<float> z)
            where TStrips : struct, ICount
        {
            var f = Vector512.Create(a);
            _x = Vector512.FusedMultiplyAdd(f, x, _x);
            if (TStrips.Value > 1)
                _y = Vector512.FusedMultiplyAdd(f, y, _y);
            if (TStrips.Value > 2)
                _z = Vector512.FusedMultiplyAdd(f, z, _z);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Store<TStrips>(TileOperands* o, int row)
            where TStrips : struct, ICount
        {
            var scale = Vector512.Create(o->Scale);
            float* c = o->C + row * o->CRow, add = o->Add;
            if (add == null)
            {
                Put<TStrips>(c, _x * scale, _y * scale, _z * scale);
                return;
            }
            add += row * o->AddRow;
            Put<TStrips>(c, Vector512.FusedMultiplyAdd(_x, scale, Vector512.Load(add)),
                TStrips.Value > 1 ? Vector512.FusedMultiplyAdd(_y, scale, Vector512.Load(add + Strip)) : default,
                TStrips.Value > 2 ? Vector512.FusedMultiplyAdd(_z, scale, Vector512.Load(add + 2 * Strip)) : default);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private static void Put<TStrips>(float* c, Vector512<float> x, Vector512<float> y, Vector512<float> z)
            where TStrips : struct, ICount
        {
            x.Store(c);
            if (TStrips.Value > 1)
                y.Store(c + Strip);
            if (TStrips.Value > 2)
                z.Store(c + 2 * Strip);
        }
    }
}
