using System.Numerics.Tensors;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Probes;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace SelfJudge.Modeling.Learning;

/// <summary>Pools hidden states: each is scaled to length 1, and their mean is taken.</summary>
internal static class MeanDirections
{
    /// <summary>One mean for each group of rows of the states [T, D].</summary>
    /// <param name="onDevice">Whether only lengths and means leave the states' device.</param>
    public static float[][] Of(Tensor states, List<int[]> groups, bool onDevice)
    {
        if (onDevice)
            return ByProduct(Ops.To(states, ScalarType.Float32), groups);
        var all = HostRows.Split(Ops.ToHost(states));
        return [.. groups.Select(rows => Of(Array.ConvertAll(rows, row => all[row])))];
    }

    public static float[] Of(float[][] states)
    {
        var mean = new float[states[0].Length];
        foreach (var state in states)
            TensorPrimitives.MultiplyAdd(state, WeightOf(ProbeHead.Dot(state, state), states.Length), mean, mean);
        return mean;
    }

    private static float[][] ByProduct(Tensor states, List<int[]> groups)
    {
        var squares = Ops.ToArray(Ops.RowDots(states, states));
        var weights = new float[groups.Count * squares.Length];
        foreach (var (i, rows) in groups.Index())
            foreach (var row in rows)
                weights[i * squares.Length + row] = WeightOf(squares[row], rows.Length);
        var means = Ops.MatMul(Ops.FromArray(weights, states.device, groups.Count, squares.Length), states);
        return HostRows.Split(Ops.ToHost(means));
    }

    private static float WeightOf(double square, int states) =>
        (float)(1 / (Math.Max(1e-12, Math.Sqrt(square)) * states));
}
