using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels.Cpu;

// gelu(g) = g·σ(z) with z = a·g + b·g³, hence gelu'(g) = σ(z)·(1 + g·(1 − σ(z))·(a + 3b·g²)).
public sealed unsafe partial class CpuKernels
{
    public Tensor GeGlu(Tensor gateUp)
    {
        int rows = (int)gateUp.size(0), width = (int)gateUp.size(1) / 2;
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, rows, width);
        float* gate = Ops.Address(gateUp), target = Ops.Address(result);
        for (var t = 0; t < rows; t++, gate += 2 * width, target += width)
            for (var i = 0; i < width; i += Simd.Lanes)
            {
                var g = LoadUpTo(gate + i, width - i);
                StoreUpTo(g * GeluGate(g) * LoadUpTo(gate + width + i, width - i), target + i, width - i);
            }
        return result;
    }

    public Tensor GeGluBackward(Tensor dOut, Tensor gateUp)
    {
        int rows = (int)gateUp.size(0), width = (int)gateUp.size(1) / 2;
        IndexCheck.Same(dOut.NumberOfElements, (long)rows * width, "elements of the outputs' gradient");
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, rows, 2 * width);
        float* gate = Ops.Address(gateUp), dY = Ops.Address(dOut), dGate = Ops.Address(result);
        for (var t = 0; t < rows; t++, gate += 2 * width, dGate += 2 * width, dY += width)
            for (var i = 0; i < width; i += Simd.Lanes)
            {
                Vector512<float> g = LoadUpTo(gate + i, width - i), d = LoadUpTo(dY + i, width - i), sigmoid = GeluGate(g);
                var slope = sigmoid + g * sigmoid * (Vector512<float>.One - sigmoid) * (Vector512.Create(Gelu.A) + g * g * (3 * Gelu.B));
                StoreUpTo(d * LoadUpTo(gate + width + i, width - i) * slope, dGate + i, width - i);
                StoreUpTo(d * g * sigmoid, dGate + width + i, width - i);
            }
        return result;
    }

    // z grows with the cube, and the exponential has a limited range.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<float> GeluGate(Vector512<float> g) =>
        Simd.Sigmoid(Vector512.Clamp(g * (Vector512.Create(Gelu.A) + g * g * Gelu.B), Vector512.Create(-80f), Vector512.Create(80f)));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<float> LoadUpTo(float* source, int count)
    {
        if (count >= Simd.Lanes)
            return Vector512.Load(source);
        Vector512<float> part = default;
        Simd.Copy((float*)&part, source, count);
        return part;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void StoreUpTo(Vector512<float> values, float* target, int count)
    {
        if (count >= Simd.Lanes)
            values.Store(target);
        else
            for (var i = 0; i < count; i++)
                target[i] = values[i];
    }
}
