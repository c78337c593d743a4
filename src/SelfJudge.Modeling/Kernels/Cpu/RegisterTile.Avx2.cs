using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace SelfJudge.Modeling.Kernels.Cpu;

// One strip in registers of 256 bits, with the same results. When the compiler splits vectors of 512 bits itself, it copies seven of
// the twelve sums in every round.
internal static unsafe partial class RegisterTile
{
    private static readonly delegate*<TileOperands*, void>[] Avx2Tiles =
        [&MultiplyAvx2<One>, &MultiplyAvx2<Two>, &MultiplyAvx2<Three>, &MultiplyAvx2<Four>, &MultiplyAvx2<Five>, &MultiplyAvx2<Six>];

    private static readonly delegate*<TileOperands*, void>[] NarrowAvx2Tiles =
    [
        &MultiplyNarrowAvx2<One>, &MultiplyNarrowAvx2<Two>, &MultiplyNarrowAvx2<Three>,
        &MultiplyNarrowAvx2<Four>, &MultiplyNarrowAvx2<Five>, &MultiplyNarrowAvx2<Six>,
    ];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyAvx2<TRows>(TileOperands* o)
        where TRows : struct, ICount
    {
        var tile = new Avx2Tile<TRows>(o);
        float* b = (float*)o->B, end = b + (long)o->Depth * Width;
        for (long at = 0, step = o->ADepth; b < end;)
        {
            o->Ahead.Next();
            var stop = b + Chunk * Width < end ? b + Chunk * Width : end;
            do
            {
                tile.Add(at, Vector256.Load(b), Vector256.Load(b + Simd.Width));
                at += step;
            }
            while ((b += Width) < stop);
        }
        tile.Store(o);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyNarrowAvx2<TRows>(TileOperands* o)
        where TRows : struct, ICount
    {
        var tile = new Avx2Tile<TRows>(o);
        var upper = Vector256.Create(0xFFFF0000u);
        uint* b = o->B, end = b + (long)(o->Depth / 2) * Width;
        long at = 0, step = o->ADepth;
        while (b < end)
        {
            o->Ahead.Next();
            var stop = b + Chunk / 2 * Width < end ? b + Chunk / 2 * Width : end;
            do
            {
                tile.Add(at, (Vector256.Load(b) << 16).AsSingle(), (Vector256.Load(b + Simd.Width) << 16).AsSingle());
                at += step;
                tile.Add(at, (Reload(b) & upper).AsSingle(), (Reload(b + Simd.Width) & upper).AsSingle());
                at += step;
            }
            while ((b += Width) < stop);
        }
        if (o->Depth % 2 == 1)
            tile.Add(at, (Vector256.Load(b) << 16).AsSingle(), (Vector256.Load(b + Simd.Width) << 16).AsSingle());
        tile.Store(o);
    }

    // A load that the compiler does not merge with an earlier one: no register is free to keep the words in.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<uint> Reload(uint* words) => Avx.LoadAlignedVector256(words);

    private struct Avx2Tile<TRows>
        where TRows : struct, ICount
    {
        private readonly float* _a0, _a1, _a2, _a3, _a4, _a5;
        private Avx2Sums _c0, _c1, _c2, _c3, _c4, _c5;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Avx2Tile(TileOperands* o)
        {
            _a0 = o->A;
            _a1 = _a0 + o->ARow;
            _a2 = _a1 + o->ARow;
            _a3 = _a2 + o->ARow;
            _a4 = _a3 + o->ARow;
            _a5 = _a4 + o->ARow;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(long at, Vector256<float> low, Vector256<float> high)
        {
            _c0.Add(_a0 + at, low, high);
            if (TRows.Value > 1)
                _c1.Add(_a1 + at, low, high);
            if (TRows.Value > 2)
                _c2.Add(_a2 + at, low, high);
            if (TRows.Value > 3)
                _c3.Add(_a3 + at, low, high);
            if (TRows.Value > 4)
                _c4.Add(_a4 + at, low, high);
            if (TRows.Value > 5)
                _c5.Add(_a5 + at, low, high);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Store(TileOperands* o)
        {
            _c0.Store(o, 0);
            if (TRows.Value > 1)
                _c1.Store(o, 1);
            if (TRows.Value > 2)
                _c2.Store(o, 2);
            if (TRows.Value > 3)
                _c3.Store(o, 3);
            if (TRows.Value > 4)
                _c4.Store(o, 4);
            if (TRows.Value > 5)
                _c5.Store(o, 5);
        }
    }

    private struct Avx2Sums
    {
        private Vector256<float> _low, _high;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(float* a, Vector256<float> low, Vector256<float> high)
        {
            var factor = Avx.BroadcastScalarToVector256(a);
            _low = Fma.MultiplyAdd(factor, low, _low);
            _high = Fma.MultiplyAdd(factor, high, _high);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Store(TileOperands* o, int row)
        {
            var scale = Vector256.Create(o->Scale);
            float* c = o->C + row * o->CRow, add = o->Add;
            if (add == null)
            {
                (_low * scale).Store(c);
                (_high * scale).Store(c + Simd.Width);
                return;
            }
            add += row * o->AddRow;
            Fma.MultiplyAdd(_low, scale, Vector256.Load(add)).Store(c);
            Fma.MultiplyAdd(_high, scale, Vector256.Load(add + Simd.Width)).Store(c + Simd.Width);
        }
    }
}
