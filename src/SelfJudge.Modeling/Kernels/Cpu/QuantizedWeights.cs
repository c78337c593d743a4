using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// A matrix W [outputs, inputs] whose rows are those of quantized matrices, one after the other. A small part of W becomes
/// float32 at a time. Activations are not rounded, so the results are those of the dequantized matrix.
/// </summary>
internal sealed unsafe class QuantizedWeights(IReadOnlyList<QuantizedMatrix> parts) : IQuantizedWeights
{
    // The part of W that a backward product reads at once stays in the second-level cache.
    private const int BackwardPanels = 8, BackwardInputs = 384;

    public int Outputs { get; } = parts.Sum(part => part.Outputs);

    public IReadOnlyList<QuantizedMatrix> Parts => parts;

    /// <summary>dY·W</summary>
    public Tensor Backward(Tensor dY)
    {
        const int Width = BackwardPanels * PackedMatrix.PanelColumns;
        IndexCheck.Same(dY.size(1), Outputs, "columns of the gradient");
        var dX = Ops.Empty(Ops.Cpu, ScalarType.Float32, dY.size(0), parts[0].Inputs);
        using var memory = Ops.Empty(Ops.Cpu, ScalarType.Float32, BackwardInputs, Width);
        var left = MatrixView.Of(dY);
        var result = MatrixView.Of(dX);
        var block = MatrixView.Of(memory);
        var first = 0;
        foreach (var part in parts)
        {
            for (var output = 0; output < part.Outputs; output += Width)
                for (var input = 0; input < part.Inputs; input += BackwardInputs)
                {
                    var (outputs, inputs) = (Math.Min(Width, part.Outputs - output), Math.Min(BackwardInputs, part.Inputs - input));
                    for (var column = 0; column < outputs; column += PackedMatrix.PanelColumns)
                        part.Dequantize((output + column) / PackedMatrix.PanelColumns, input, inputs, block.Floats + column, Width);
                    var target = result.Part(0, input, result.Rows, inputs);
                    MatrixProduct.Multiply(left.Part(0, first + output, left.Rows, outputs), block.Part(0, 0, inputs, outputs).Transposed,
                        target, add: first + output == 0 ? default : target);
                }
            first += part.Outputs;
        }
        return dX;
    }

    public Tensor Embed(int[] ids)
    {
        var table = parts.Single();
        IndexCheck.Rows(ids, table.Outputs, "token");
        var result = Ops.Empty(Ops.Cpu, ScalarType.Float32, ids.Length, table.Inputs);
        var rows = Ops.Floats(result);
        for (var i = 0; i < ids.Length; i++)
            table.Row(ids[i], rows.Slice(i * table.Inputs, table.Inputs));
        return result;
    }
}
