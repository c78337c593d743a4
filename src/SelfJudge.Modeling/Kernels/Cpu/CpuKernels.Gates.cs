using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels.Cpu;

public sealed unsafe partial class CpuKernels
{
    public Tensor SwiGlu(Tensor gateUp) => Gated(gateUp, &SwiGluRow);

    public Tensor SwiGluBackward(Tensor dOut, Tensor gateUp) => GatedBackward(dOut, gateUp, &SwiGluRowBackward);

    public Tensor GeGlu(Tensor gateUp) => Gated(gateUp, &GeGluRow);

    public Tensor GeGluBackward(Tensor dOut, Tensor gateUp) => GatedBackward(dOut, gateUp, &GeGluRowBackward);

    private static Tensor Gated(Tensor gateUp, delegate*<float*, float*, int, void> row)
    {
        int rows = (int)gateUp.size(0), width = (int)gateUp.size(1) / 2;
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, rows, width);
        float* gate = Ops.Address(gateUp), target = Ops.Address(result);
        KernelTeam.ForRows(rows, width, (first, end) =>
        {
            for (long t = first; t < end; t++)
                row(gate + 2 * t * width, target + t * width, width);
        });
        return result;
    }

    private static Tensor GatedBackward(Tensor dOut, Tensor gateUp, delegate*<float*, float*, float*, int, void> row)
    {
        int rows = (int)gateUp.size(0), width = (int)gateUp.size(1) / 2;
        IndexCheck.Same(dOut.NumberOfElements, (long)rows * width, "elements of the outputs' gradient");
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, rows, 2 * width);
        float* gate = Ops.Address(gateUp), d = Ops.Address(dOut), dGate = Ops.Address(result);
        KernelTeam.ForRows(rows, width, (first, end) =>
        {
            for (long t = first; t < end; t++)
                row(d + t * width, gate + 2 * t * width, dGate + 2 * t * width, width);
        });
        return result;
    }

    private static void SwiGluRow(float* gate, float* target, int width)
    {
        var up = gate + width;
        var i = 0;
        for (; i <= width - Simd.Lanes; i += Simd.Lanes)
        {
            var g = Vector512.Load(gate + i);
            (g * Simd.Sigmoid(g) * Vector512.Load(up + i)).Store(target + i);
        }
        for (; i < width; i++)
            target[i] = gate[i] * Simd.Sigmoid(gate[i]) * up[i];
    }

    // silu(g) = g·σ(g), silu'(g) = σ(g)·(1 + g·(1 − σ(g))).
    private static void SwiGluRowBackward(float* d, float* gate, float* dGate, int width)
    {
        float* up = gate + width, dUp = dGate + width;
        var i = 0;
        for (; i <= width - Simd.Lanes; i += Simd.Lanes)
        {
            var g = Vector512.Load(gate + i);
            var sigmoid = Simd.Sigmoid(g);
            var silu = g * sigmoid;
            var di = Vector512.Load(d + i);
            (di * Vector512.Load(up + i) * (sigmoid + silu * (Vector512<float>.One - sigmoid))).Store(dGate + i);
            (di * silu).Store(dUp + i);
        }
        for (; i < width; i++)
        {
            var sigmoid = Simd.Sigmoid(gate[i]);
            var silu = gate[i] * sigmoid;
            dGate[i] = d[i] * up[i] * (sigmoid + silu * (1f - sigmoid));
            dUp[i] = d[i] * silu;
        }
    }

    private static void GeGluRow(float* gate, float* target, int width)
    {
        for (var i = 0; i < width; i += Simd.Lanes)
        {
            var g = LoadUpTo(gate + i, width - i);
            StoreUpTo(g * GeluGate(g) * LoadUpTo(gate + width + i, width - i), target + i, width - i);
        }
    }

    // gelu(g) = g·σ(z) with z = a·g + b·g³, hence gelu'(g) = σ(z)·(1 + g·(1 − σ(z))·(a + 3b·g²)).
    private static void GeGluRowBackward(float* dY, float* gate, float* dGate, int width)
    {
        for (var i = 0; i < width; i += Simd.Lanes)
        {
            Vector512<float> g = LoadUpTo(gate + i, width - i), d = LoadUpTo(dY + i, width - i), sigmoid = GeluGate(g);
            var slope = sigmoid + g * sigmoid * (Vector512<float>.One - sigmoid) * (Vector512.Create(Gelu.A) + g * g * (3 * Gelu.B));
            StoreUpTo(d * LoadUpTo(gate + width + i, width - i) * slope, dGate + i, width - i);
            StoreUpTo(d * g * sigmoid, dGate + width + i, width - i);
        }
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
