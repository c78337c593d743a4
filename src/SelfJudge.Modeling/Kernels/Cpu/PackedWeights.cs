using System.Numerics.Tensors;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// A frozen matrix W [outputs, inputs] that is held only as products read it, in the 16 bits of its file. Every result has the bits of a
/// product with the same weights in float32.
/// </summary>
/// <param name="inputs">An even number.</param>
internal sealed unsafe class PackedWeights(int outputs, int inputs, bool isFloat16) : IQuantizedWeights, IDisposable
{
    private const int Columns = PackedMatrix.PanelColumns;

    /// <summary>Wᵀ.</summary>
    public PackedMatrix Matrix { get; } = new(inputs, outputs, isFloat16);

    public int Outputs => outputs;

    /// <summary>Sets the rows of one panel. Any thread may fill another panel meanwhile.</summary>
    /// <param name="read">Gives a row in float32.</param>
    public void Fill(int panel, Action<int, Span<float>> read)
    {
        var rows = Math.Min(Columns, outputs - panel * Columns);
        var scratch = Scratch.Open((long)(Columns + 2) * inputs);
        var row = new Span<float>(scratch.Take(inputs), inputs);
        var halves = (ushort*)scratch.Take(Columns * inputs / 2);
        for (var i = 0; i < rows; i++)
        {
            read(panel * Columns + i, row);
            Narrow(row, new Span<ushort>(halves + i * inputs, inputs));
        }

        PackedMatrix.PackPanel(new MatrixView(halves, rows, inputs).Transposed, Matrix.Panel(panel, 0), prefetches: false);
    }

    public Tensor Embed(int[] ids)
    {
        IndexCheck.Rows(ids, outputs, "token");
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, ids.Length, inputs);
        var target = Ops.Address(result);
        var halves = (ushort*)Scratch.Open(inputs).Take(inputs);
        for (long i = 0; i < ids.Length; i++)
        {
            Unpack(ids[i], ids[i] + 1, halves);
            Widen(halves, target + i * inputs, inputs);
        }

        return result;
    }

    /// <summary>dY·W. One stretch of the sum is unpacked at a time, so training holds no second copy of the weights.</summary>
    public Tensor Backward(Tensor dY)
    {
        var dX = Ops.Empty(Ops.Cpu, ScalarType.Float32, dY.size(0), inputs);
        var stretch = MatrixProduct.Stretches(outputs).Length;
        using var scope = Ops.Scope();
        var halves = (ushort*)Ops.Address(Ops.Empty(Ops.Cpu, ScalarType.Float32, stretch, inputs / 2));
        var floats = isFloat16 ? Ops.Address(Ops.Empty(Ops.Cpu, ScalarType.Float32, stretch, inputs)) : null;
        MatrixView left = MatrixView.Of(dY), result = MatrixView.Of(dX);
        for (var start = 0; start < outputs; start += stretch)
        {
            var rows = Math.Min(stretch, outputs - start);
            KernelTeam.ForRows(rows, inputs, (first, end) =>
            {
                Unpack(start + first, start + end, halves + first * inputs);
                if (isFloat16)
                    Widen(halves + first * inputs, floats + first * inputs, (end - first) * inputs);
            });
            var weights = isFloat16 ? new MatrixView(floats, rows, inputs, inputs) : new MatrixView(halves, rows, inputs);
            MatrixProduct.Multiply(left.Part(0, start, left.Rows, rows), weights, result, 1f, start == 0 ? default : result);
        }

        return dX;
    }

    public void Dispose() => Matrix.Dispose();

    // Eight rows are turned at once where they lie in one panel.
    private void Unpack(int first, int end, ushort* target)
    {
        var words = inputs / 2;
        for (int row = first, count; row < end; row += count)
        {
            count = row % Simd.Width == 0 && row + Simd.Width <= end ? Simd.Width : 1;
            uint* from = Matrix.Panel(row / Columns, 0) + row % Columns, to = (uint*)target + (long)(row - first) * words;
            var k = 0;
            for (; count > 1 && k + Simd.Width <= words; k += Simd.Width)
                Simd.Transpose8((float*)from + k * Columns, Columns, (float*)to + k, words);
            for (; k < words; k++)
                for (var i = 0; i < count; i++)
                    to[i * words + k] = from[k * Columns + i];
        }
    }

    // A load is over before the runtime would optimize this by itself.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Narrow(Span<float> row, Span<ushort> target)
    {
        if (isFloat16)
        {
            TensorPrimitives.ConvertToHalf(row, MemoryMarshal.Cast<ushort, Half>(target));
            return;
        }

        var bits = MemoryMarshal.Cast<float, uint>(row);
        var i = 0;
        for (; i + 2 * Simd.Width <= bits.Length; i += 2 * Simd.Width)
            Vector256.Narrow(Vector256.Create<uint>(bits[i..]) >>> 16, Vector256.Create<uint>(bits[(i + Simd.Width)..]) >>> 16)
                .CopyTo(target[i..]);
        for (; i < bits.Length; i++)
            target[i] = (ushort)(bits[i] >> 16);
    }

    private void Widen(ushort* halves, float* target, int count)
    {
        if (isFloat16)
            TensorPrimitives.ConvertToSingle(new ReadOnlySpan<Half>(halves, count), new Span<float>(target, count));
        else
            for (var i = 0; i < count; i++)
                ((uint*)target)[i] = (uint)halves[i] << 16;
    }
}
