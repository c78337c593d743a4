using System.Numerics.Tensors;
using MathNet.Numerics.LinearAlgebra;

namespace SelfJudge.Preferences.Probes;

/// <summary>Ridge regression whose targets are all 1: it minimizes Σ (1 − w·x)² + λ |w|².</summary>
internal static class Ridge
{
    private const int MostIterations = 200;
    private const double Tolerance = 1e-4;

    /// <summary>For each penalty, every row's prediction by a fit without its group. It takes cubic time in the number of rows.</summary>
    /// <param name="gram">The dot products of all rows.</param>
    public static List<double[]> LeftOut(Matrix<double> gram, IReadOnlyList<int[]> groups, IEnumerable<double> penalties)
    {
        var eigen = gram.Evd(Symmetricity.Symmetric);
        var vectors = eigen.EigenVectors.ToRowArrays();
        var sums = eigen.EigenVectors.ColumnSums().ToArray();
        return [.. penalties.Select(Predictions)];

        // With H = (K + λI)⁻¹, the residuals of a group g that is left out are (H_gg)⁻¹ (H 1)_g.
        double[] Predictions(double penalty)
        {
            double[] inverse = [.. eigen.EigenValues.Select(value => 1 / (value.Real + penalty))];
            var predictions = new double[gram.RowCount];
            foreach (var group in groups)
            {
                var block = CreateMatrix.Dense(group.Length, group.Length, (i, j) => Form(vectors[group[i]], inverse, vectors[group[j]]));
                var residuals = block.Solve(CreateVector.Dense(group.Length, i => Form(vectors[group[i]], inverse, sums)));
                foreach (var (row, residual) in group.Zip(residuals))
                    predictions[row] = 1 - residual;
            }
            return predictions;
        }
    }

    /// <summary>The weights, by conjugate gradients. Time and memory grow in proportion to the rows.</summary>
    public static float[] Solve(IReadOnlyList<float[]> rows, int width, double penalty)
    {
        float[] weights = new float[width], residual = new float[width], product = new float[width];
        foreach (var row in rows)
            TensorPrimitives.Add(residual, row, residual);
        float[] direction = [.. residual];
        var error = ProbeHead.Dot(residual, residual);
        var enough = error * Tolerance * Tolerance;
        for (var iteration = 0; iteration < MostIterations && error > enough; iteration++)
        {
            TensorPrimitives.Multiply(direction, (float)penalty, product);
            foreach (var row in rows)
                TensorPrimitives.MultiplyAdd(row, (float)ProbeHead.Dot(row, direction), product, product);
            var step = (float)(error / ProbeHead.Dot(direction, product));
            TensorPrimitives.MultiplyAdd(direction, step, weights, weights);
            TensorPrimitives.MultiplyAdd(product, -step, residual, residual);
            var before = error;
            error = ProbeHead.Dot(residual, residual);
            TensorPrimitives.MultiplyAdd(direction, (float)(error / before), residual, direction);
        }
        return weights;
    }

    private static double Form(double[] left, double[] diagonal, double[] right)
    {
        var sum = 0.0;
        for (var k = 0; k < diagonal.Length; k++)
            sum += left[k] * diagonal[k] * right[k];
        return sum;
    }
}
