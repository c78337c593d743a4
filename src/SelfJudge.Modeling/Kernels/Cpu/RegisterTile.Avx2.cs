using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace SelfJudge.Modeling.Kernels.Cpu;

internal static unsafe partial class RegisterTile
{
    private static readonly delegate*<TileOperands*, void>[] Avx2Tiles =
        [&MultiplyAvx2<One>, &MultiplyAvx2<Two>, &MultiplyAvx2<Three>, &MultiplyAvx2<Four>, &MultiplyAvx2<Five>, &MultiplyAvx2<Six>];

    // One strip of float32 in registers of 256 bits, with the same results. When the compiler splits vectors of 512 bits itself, it
    // copies seven of the twelve sums in every round.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyAvx2<TRows>(TileOperands* o)
        where TRows : struct, ICount
    {
        Vector256<float> l0 = default, l1 = default, l2 = default, l3 = default, l4 = default, l5 = default;
        Vector256<float> h0 = default, h1 = default, h2 = default, h3 = default, h4 = default, h5 = default;
        float* a0 = o->A, a1 = a0 + o->ARow, a2 = a1 + o->ARow, a3 = a2 + o->ARow, a4 = a3 + o->ARow, a5 = a4 + o->ARow;
        float* b = (float*)o->B, end = b + (long)o->Depth * PackedMatrix.PanelColumns;
        var ahead = o->Ahead;
        for (long at = 0, step = o->ADepth, aheadStep = o->AheadStep; b < end; at += step, b += PackedMatrix.PanelColumns)
        {
            Vector256<float> low = Vector256.Load(b), high = Vector256.Load(b + Simd.Width);
            Simd.Prefetch(ahead);
            ahead += aheadStep;
            var a = Avx.BroadcastScalarToVector256(a0 + at);
            l0 = Fma.MultiplyAdd(a, low, l0);
            h0 = Fma.MultiplyAdd(a, high, h0);
            if (TRows.Value == 1)
                continue;
            a = Avx.BroadcastScalarToVector256(a1 + at);
            l1 = Fma.MultiplyAdd(a, low, l1);
            h1 = Fma.MultiplyAdd(a, high, h1);
            if (TRows.Value == 2)
                continue;
            a = Avx.BroadcastScalarToVector256(a2 + at);
            l2 = Fma.MultiplyAdd(a, low, l2);
            h2 = Fma.MultiplyAdd(a, high, h2);
            if (TRows.Value == 3)
                continue;
            a = Avx.BroadcastScalarToVector256(a3 + at);
            l3 = Fma.MultiplyAdd(a, low, l3);
            h3 = Fma.MultiplyAdd(a, high, h3);
            if (TRows.Value == 4)
                continue;
            a = Avx.BroadcastScalarToVector256(a4 + at);
            l4 = Fma.MultiplyAdd(a, low, l4);
            h4 = Fma.MultiplyAdd(a, high, h4);
            if (TRows.Value == 5)
                continue;
            a = Avx.BroadcastScalarToVector256(a5 + at);
            l5 = Fma.MultiplyAdd(a, low, l5);
            h5 = Fma.MultiplyAdd(a, high, h5);
        }
        Store(o, 0, l0, h0);
        if (TRows.Value > 1)
            Store(o, 1, l1, h1);
        if (TRows.Value > 2)
            Store(o, 2, l2, h2);
        if (TRows.Value > 3)
            Store(o, 3, l3, h3);
        if (TRows.Value > 4)
            Store(o, 4, l4, h4);
        if (TRows.Value > 5)
            Store(o, 5, l5, h5);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Store(TileOperands* o, int row, Vector256<float> low, Vector256<float> high)
    {
        var scale = Vector256.Create(o->Scale);
        float* c = o->C + row * o->CRow, add = o->Add;
        if (add == null)
        {
            (low * scale).Store(c);
            (high * scale).Store(c + Simd.Width);
            return;
        }
        add += row * o->AddRow;
        Fma.MultiplyAdd(low, scale, Vector256.Load(add)).Store(c);
        Fma.MultiplyAdd(high, scale, Vector256.Load(add + Simd.Width)).Store(c + Simd.Width);
    }
}
