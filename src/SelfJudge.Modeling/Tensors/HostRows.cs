using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tensors;

/// <summary>Copies between a float32 matrix in host memory and an array for each of its rows.</summary>
internal static class HostRows
{
    public static float[][] Split(Tensor matrix)
    {
        var values = Ops.Floats(matrix);
        var width = (int)matrix.size(1);
        var rows = new float[matrix.size(0)][];
        for (var i = 0; i < rows.Length; i++)
            rows[i] = values.Slice(i * width, width).ToArray();
        return rows;
    }

    /// <summary>A row that is null becomes zeros.</summary>
    public static Tensor Stack(IReadOnlyList<float[]?> rows, int width)
    {
        var matrix = Ops.Zeros(Ops.Cpu, rows.Count, width);
        var values = Ops.Floats(matrix);
        for (var i = 0; i < rows.Count; i++)
            rows[i].AsSpan().CopyTo(values.Slice(i * width, width));
        return matrix;
    }
}
