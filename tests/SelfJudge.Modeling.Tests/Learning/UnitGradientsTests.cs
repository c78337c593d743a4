using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Tests.Learning;

/// <summary>With a frozen head, the gradient is the one that comes from computing the logits again.</summary>
public sealed class UnitGradientsTests
{
    private static readonly int[] Rows = [0, 3, 3, 6, 8], Targets = [4, 9, 2, 30, 1];
    private static readonly float[] Slopes = [0.5f, -1.3f, 0.7f, 0, 2.1f];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_rounding_differs(bool byTorch)
    {
        void Pass(BatchPass pass)
        {
            pass.Temperature = 0.7;
            var logProbs = pass.LogProbs(Rows, Targets);
            Assert.Equal(logProbs, pass.Backward(Rows, Targets, Slopes));
        }
        var (expected, actual) = (Gradient(true, Pass, byTorch), Gradient(false, Pass, byTorch));
        Assert.Contains(expected, g => g > 0.1);
        Assert.NotEqual(expected, actual);
        TestModels.AssertClose(expected, actual, 1e-5f);
    }

    [Theory]
    [InlineData("rows")]
    [InlineData("targets")]
    [InlineData("temperature")]
    [InlineData("scope")]
    public void They_are_not_used_if_something_has_changed(string change)
    {
        void Pass(BatchPass pass)
        {
            int[] rows = [.. Rows], targets = [.. Targets];
            using (change == "scope" ? Ops.Scope() : null)
                pass.LogProbs(rows, targets);
            rows[0] += change == "rows" ? 1 : 0;
            targets[0] += change == "targets" ? 1 : 0;
            pass.Temperature = change == "temperature" ? 2 : 1;
            pass.Backward(rows, targets, Slopes);
        }
        Assert.Equal(Gradient(true, Pass), Gradient(false, Pass));
    }

    private static float[] Gradient(bool recomputes, Action<BatchPass> body, bool byTorch = false)
    {
        using var scope = Ops.Scope();
        using var weights = TestModels.Weights(TestModels.Config());
        using LoraAdapter adapter = TestModels.Adapter(weights.Config);
        var model = TestModels.Model(weights, adapter, byTorch ? TorchKernels.Instance : null);
        using var gradient = new GradientBuffer(model);
        var pass = new BatchPass(model, null, gradient, checkpointing: false) { RecomputesLogits = recomputes };
        pass.Forward(TestModels.Batch(5, 4));
        body(pass);
        return Ops.ToArray(gradient.Buffer.Flat);
    }
}
