using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace SelfJudge.Modeling.Kernels.Cpu;

// Tiles in registers of 128 bits, with the same results. Six rows of one strip fill 29 of Arm's 32 registers: 24 sums,
// four vectors of b and an element of a. Nothing is prefetched, because .NET has no such instruction for NEON.
// tests/arm/run counts the instructions of these loops.
internal static unsafe partial class RegisterTile
{
    private static readonly delegate*<TileOperands*, int, void>[] QuadTiles =
    [
        &MultiplyQuads<One>, &MultiplyQuads<Two>, &MultiplyQuads<Three>,
        &MultiplyQuads<Four>, &MultiplyQuads<Five>, &MultiplyQuads<Six>,
    ];

    private static readonly delegate*<TileOperands*, int, void>[] NarrowQuadTiles =
    [
        &MultiplyNarrowQuads<One>, &MultiplyNarrowQuads<Two>, &MultiplyNarrowQuads<Three>,
        &MultiplyNarrowQuads<Four>, &MultiplyNarrowQuads<Five>, &MultiplyNarrowQuads<Six>,
    ];

    private static void MultiplyByQuads(int rows, int strips, TileOperands* o)
    {
        if (rows > 1 || strips * Strip < Width)
            for (var strip = 0; strip < strips; strip++)
                (o->IsNarrow ? NarrowQuadTiles : QuadTiles)[rows - 1](o, strip * Strip);
        else if (o->IsNarrow)
            MultiplyNarrowRowQuads(o);
        else
            MultiplyRowQuads(o);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyQuads<TRows>(TileOperands* o, int column)
        where TRows : struct, ICount
    {
        var tile = new QuadTile<TRows>(o);
        var a = o->A;
        var step = o->ADepth;
        for (float* b = (float*)o->B + column, end = b + (long)o->Depth * Width; b < end; b += Width, a += step)
            tile.Add(a, Quad.Load(b));
        tile.Store(o, column);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyNarrowQuads<TRows>(TileOperands* o, int column)
        where TRows : struct, ICount
    {
        var tile = new QuadTile<TRows>(o);
        var upper = Vector128.Create(0xFFFF0000u).AsSingle();
        var a = o->A;
        var step = o->ADepth;
        var b = o->B + column;
        // With a second pointer the compiler loads the words again: no register is free to keep them in.
        var again = (float*)b;
        for (var end = b + (long)(o->Depth / 2) * Width; b < end; b += Width, again += Width)
        {
            tile.Add(a, Quad.LoadLower(b));
            a += step;
            tile.Add(a, Quad.Load(again) & upper);
            a += step;
        }
        if (o->Depth % 2 == 1)
            tile.Add(a, Quad.LoadLower(b));
        tile.Store(o, column);
    }

    // A single row takes the whole panel. With the four sums of one strip, each multiply-add would wait for the last.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyRowQuads(TileOperands* o)
    {
        Quad x = default, y = default, z = default;
        var a = o->A;
        var step = o->ADepth;
        for (float* b = (float*)o->B, end = b + (long)o->Depth * Width; b < end; b += Width, a += step)
        {
            x.Add(*a, Quad.Load(b));
            y.Add(*a, Quad.Load(b + Strip));
            z.Add(*a, Quad.Load(b + 2 * Strip));
        }
        StoreQuad(x, o, 0, 0);
        StoreQuad(y, o, 0, Strip);
        StoreQuad(z, o, 0, 2 * Strip);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyNarrowRowQuads(TileOperands* o)
    {
        Quad x = default, y = default, z = default;
        var upper = Vector128.Create(0xFFFF0000u).AsSingle();
        var a = o->A;
        var step = o->ADepth;
        var b = o->B;
        for (var end = b + (long)(o->Depth / 2) * Width; b < end; b += Width, a += 2 * step)
        {
            x.Add(*a, Quad.LoadLower(b));
            y.Add(*a, Quad.LoadLower(b + Strip));
            z.Add(*a, Quad.LoadLower(b + 2 * Strip));
            x.Add(a[step], Quad.Load((float*)b) & upper);
            y.Add(a[step], Quad.Load((float*)b + Strip) & upper);
            z.Add(a[step], Quad.Load((float*)b + 2 * Strip) & upper);
        }
        if (o->Depth % 2 == 1)
        {
            x.Add(*a, Quad.LoadLower(b));
            y.Add(*a, Quad.LoadLower(b + Strip));
            z.Add(*a, Quad.LoadLower(b + 2 * Strip));
        }
        StoreQuad(x, o, 0, 0);
        StoreQuad(y, o, 0, Strip);
        StoreQuad(z, o, 0, 2 * Strip);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void StoreQuad(Quad sums, TileOperands* o, int row, int column)
    {
        var c = o->C + row * o->CRow + column;
        if (o->Add == null)
        {
            (sums * o->Scale).Store(c);
            return;
        }
        var result = Quad.Load(o->Add + row * o->AddRow + column);
        result.Add(o->Scale, sums);
        result.Store(c);
    }

    [method: MethodImpl(MethodImplOptions.AggressiveInlining)]
    private struct QuadTile<TRows>(TileOperands* operands)
        where TRows : struct, ICount
    {
        private readonly long _row = operands->ARow;
        private Quad _c0, _c1, _c2, _c3, _c4, _c5;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(float* a, Quad b)
        {
            _c0.Add(a[0], b);
            if (TRows.Value > 1)
                _c1.Add(a[_row], b);
            if (TRows.Value > 2)
                _c2.Add(a[2 * _row], b);
            if (TRows.Value > 3)
                _c3.Add(a[3 * _row], b);
            if (TRows.Value > 4)
                _c4.Add(a[4 * _row], b);
            if (TRows.Value > 5)
                _c5.Add(a[5 * _row], b);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Store(TileOperands* o, int column)
        {
            StoreQuad(_c0, o, 0, column);
            if (TRows.Value > 1)
                StoreQuad(_c1, o, 1, column);
            if (TRows.Value > 2)
                StoreQuad(_c2, o, 2, column);
            if (TRows.Value > 3)
                StoreQuad(_c3, o, 3, column);
            if (TRows.Value > 4)
                StoreQuad(_c4, o, 4, column);
            if (TRows.Value > 5)
                StoreQuad(_c5, o, 5, column);
        }
    }
}
