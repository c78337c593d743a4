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
        var words = (uint*)Scratch.Open(inputs).Take(inputs);
        for (long i = 0; i < ids.Length; i++)
        {
            var source = Matrix.Panel(ids[i] / Columns, 0) + ids[i] % Columns;
            for (var k = 0; k < inputs / 2; k++)
                words[k] = source[k * Columns];
            Widen((ushort*)words, target + i * inputs, inputs);
        }

        return result;
    }

    /// <summary>dY·W. One panel of W is made at a time, so training holds no second copy of the weights.</summary>
    public Tensor Backward(Tensor dY)
    {
        var dX = Ops.Empty(Ops.Cpu, ScalarType.Float32, dY.size(0), inputs);
        MatrixView left = MatrixView.Of(dY), result = MatrixView.Of(dX);
        MatrixProduct.Check(left, outputs, inputs, result, default);
        KernelTeam.ForBlocks(result, outputs, (row, rows, column, columns) =>
            Backward(left.Part(row, 0, rows, outputs), column, result.Part(row, column, rows, columns)));
        return dX;
    }

    public void Dispose() => Matrix.Dispose();

    private void Backward(MatrixView dY, int firstColumn, MatrixView dX)
    {
        var stretch = MatrixProduct.Stretches(outputs).Length;
        var memory = new SlabMemory(dY, stretch, dX.Columns, stretch * Columns);
        for (var k = 0; k < outputs; k += stretch)
        {
            Progress.Advance();
            var left = memory.SlabAt(k);
            for (var j = 0; j < dX.Columns; j += Columns)
            {
                Turn(k, k + left.Columns, firstColumn + j, (float*)memory.Panel);
                var next = j + Columns < dX.Columns ? Ahead(k, stretch, firstColumn + j + Columns)
                    : Ahead(k + stretch, stretch, firstColumn);
                var target = dX.From(0, j);
                new PanelProduct(memory.Panel, isNarrow: false, stretch, next)
                    .Multiply(left, target, 1f, k == 0 ? default : target);
            }
        }
    }

    // What Turn reads: a short run of each panel that has some of these rows.
    private Prefetcher Ahead(int first, int rows, int column)
    {
        var runs = PackedMatrix.PanelsOf(first + rows) - first / Columns;
        var start = (float*)Matrix.Panel(first / Columns, column);
        return Prefetcher.Of(new MatrixView(start, runs, Columns * Columns / 2, Columns * inputs / 2));
    }

    // Some rows of W from a column on, as a panel of float32.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Turn(int first, int end, int column, float* panel)
    {
        const int stride = Columns / 2;
        var turned = stackalloc uint[Simd.Width * stride];
        new Span<uint>(turned, Simd.Width * stride).Clear();
        var words = Math.Min(Columns, inputs - column) / 2;
        for (var row = first; row < end; row += Simd.Width)
        {
            var source = Matrix.Panel(row / Columns, column) + row % Columns;
            var k = 0;
            for (; k + Simd.Width <= words; k += Simd.Width)
                Simd.Transpose8((byte*)(source + k * Columns), Columns * sizeof(uint), (float*)turned + k, stride);
            for (; k < words; k++)
                for (var i = 0; i < Simd.Width; i++)
                    turned[i * stride + k] = source[k * Columns + i];
            Widen((ushort*)turned, panel + (row - first) * Columns, Math.Min(Simd.Width, end - row) * Columns);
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

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Widen(ushort* halves, float* target, int count)
    {
        if (isFloat16)
        {
            TensorPrimitives.ConvertToSingle(new ReadOnlySpan<Half>(halves, count), new Span<float>(target, count));
            return;
        }

        var i = 0;
        for (; i + Simd.Lanes <= count; i += Simd.Lanes)
            (Simd.Words(halves + i) << 16).Store((uint*)target + i);
        for (; i < count; i++)
            ((uint*)target)[i] = (uint)halves[i] << 16;
    }
}
