using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

/// <summary>
/// Kernels composed of LibTorch's operations, for any device; the longer ones are in <c>kernels.torchscript</c>. Activations have the type
/// of the base weights, for which a GPU has units of its own. An adapter's float32 matrices are rounded to it for each product.
/// </summary>
public sealed partial class TorchKernels : IKernels
{
    private readonly PassTensors? _pass;

    [Obsolete("Use TorchKernels.Instance.")]
    public TorchKernels()
    {
    }

    private TorchKernels(PassTensors? pass) => _pass = pass;

    public static TorchKernels Instance { get; } = new(null);

    internal static string Source { get; } = Script.Source("kernels");

    private static Script Functions => field ??= Script.Of(Source);

    public bool AreForGpu => true;

    public ScalarType ActivationType(ScalarType weights) => weights;

    public IKernels ForPass(PassTensors tensors) => new TorchKernels(tensors);

    // A GPU's own check of indices ends its context: they are looked at here.
    public Tensor Embed(Tensor table, int[] ids)
    {
        IndexCheck.Rows(ids, table.size(0), "token");
        return Ops.Rows(table, Ops.FromArray(ids, table.device));
    }

    public void EmbedBackward(int[] ids, Tensor dOut, Tensor dTable)
    {
        IndexCheck.Rows(ids, dTable.size(0), "token");
        Ops.AddRowsInto(dTable, Ops.FromArray(ids, dTable.device), Like(dTable, dOut));
    }

    public void Prepare(WeightMatrix matrix)
    {
        // LibTorch's products take matrices as they lie.
    }

    public Tensor Times(Tensor x, WeightMatrix matrix, Tensor? residual = null) =>
        residual is null ? Ops.MatMul(x, Like(x, matrix.Weight).t()) : Ops.AddMatMul(residual, x, Like(x, matrix.Weight).t());

    // The gradient of logits is float32, and is rounded like any activation.
    public Tensor TimesBackward(Tensor dY, WeightMatrix matrix) => dY.ElementSize > matrix.Weight.ElementSize
        ? Like(dY, Ops.MatMul(Like(matrix.Weight, dY), matrix.Weight)) : Ops.MatMul(dY, Like(dY, matrix.Weight));

    public void AddTimes(Tensor target, Tensor x, WeightMatrix matrix, float scale) =>
        Ops.AddMatMulInto(target, x, Like(x, matrix.Weight).t(), scale);

    public void AddTimesBackward(Tensor dX, Tensor dY, WeightMatrix matrix, float scale) =>
        Ops.AddMatMulInto(dX, dY, Like(dY, matrix.Weight), scale);

    public void AddWeightGradient(Tensor dW, Tensor dY, Tensor x, float scale = 1f)
    {
        if (dW.dtype == x.dtype)
            Ops.AddMatMulInto(dW, dY.t(), x, scale);
        else if (scale == 1)
            Ops.AddInto(dW, Ops.MatMul(dY.t(), x)); // widened while it is added, without a float32 copy
        else
            Ops.AddInto(dW, Ops.Affine(Like(dW, Ops.MatMul(dY.t(), x)), scale, 0));
    }

    public void AddBias(Tensor y, Tensor bias) => Ops.AddInto(y, bias);

    public void AddBiasGradient(Tensor dBias, Tensor dY) => Ops.AddRowSumInto(dBias, dY);

    public void LogitsInto(Tensor result, Tensor hidden, WeightMatrix head) => Functions.Call("logits_into", result, hidden, head.Weight);

    public Tensor RmsNorm(Tensor x, Tensor weight, float eps) => Functions.Call("rms_norm", x, weight, eps);

    public void RmsNormBackward(Tensor dOut, Tensor x, Tensor weight, float eps, Tensor dX, Tensor? dWeight) =>
        Functions.Call("rms_norm_backward", dOut, x, weight, eps, dX, dWeight);

    public void NormHeads(Tensor qkv, HeadLayout heads, Tensor queryWeight, Tensor keyWeight, float eps)
    {
        IndexCheck.HeadNorms(qkv, heads, queryWeight, keyWeight);
        foreach (var (start, width, weight) in new[] { (0, heads.QueryWidth, queryWeight),
            (heads.QueryWidth, heads.KeyValueWidth, keyWeight) })
        {
            var part = qkv.narrow(1, start, width);
            Ops.CopyInto(part, RmsNorm(part.reshape(-1, heads.HeadDim), weight, eps).view(-1, width));
        }
    }

    public void NormHeadsBackward(
        Tensor dQkv, Tensor unnormed, HeadLayout heads, Tensor queryWeight, Tensor keyWeight, float eps, Tensor? dQueryWeight,
            Tensor? dKeyWeight)
    {
        IndexCheck.HeadNorms(dQkv, heads, queryWeight, keyWeight, dQueryWeight, dKeyWeight);
        Backward(0, heads.QueryWidth, queryWeight, dQueryWeight);
        Backward(heads.QueryWidth, heads.KeyValueWidth, keyWeight, dKeyWeight);

        void Backward(int start, int width, Tensor weight, Tensor? dWeight)
        {
            var d = dQkv.narrow(1, start, width);
            var x = unnormed.narrow(1, start, width).reshape(-1, heads.HeadDim);
            var dX = Ops.ZerosLike(x);
            RmsNormBackward(d.reshape(-1, heads.HeadDim), x, weight, eps, dX, dWeight);
            Ops.CopyInto(d, dX.view(-1, width));
        }
    }

    public void Rotate(Tensor qkv, HeadLayout heads, int[] positions, RotaryTable table, bool inverse = false)
    {
        IndexCheck.Rotation(qkv, heads, positions, table);
        var angles = Once((positions, table), () => [Angles(table, positions, qkv)])[0];
        Functions.Call("rotate", qkv, angles, heads.Heads + heads.KeyValueHeads, heads.HeadDim, inverse ? -1 : 1);
    }

    public Tensor SwiGlu(Tensor gateUp) => Functions.Call("glu", gateUp, false);

    public Tensor SwiGluBackward(Tensor dOut, Tensor gateUp) => Functions.Call("glu_backward", dOut, gateUp, false);

    public Tensor GeGlu(Tensor gateUp) => Functions.Call("glu", gateUp, true);

    public Tensor GeGluBackward(Tensor dOut, Tensor gateUp) => Functions.Call("glu_backward", dOut, gateUp, true);

    public float[] TargetLogProbs(Tensor logits, int[] targets)
    {
        IndexCheck.Targets(logits, targets);
        return LogProbs(logits, [.. Enumerable.Range(0, targets.Length)], targets);
    }

    public float[] Probabilities(Tensor logits, int[] rows, int[] tokens)
    {
        IndexCheck.Elements(logits, rows, tokens);
        return Array.ConvertAll(LogProbs(logits, rows, tokens), MathF.Exp);
    }

    public float[] TargetLogProbsBackward(Tensor logits, int[] targets, float[] coefficients)
    {
        IndexCheck.Same(coefficients.Length, targets.Length, "coefficients");
        IndexCheck.Targets(logits, targets);
        return Ops.ToArray(Functions.Call("log_probs_backward", logits, Ops.FromArray(targets, logits.device),
            Ops.FromArray(coefficients, logits.device, coefficients.Length, 1)));
    }

    public double SumOfSquares(Tensor flat) => Ops.SumOfSquares(flat);

    public void AdamW(Tensor weights, Tensor gradient, Tensor mean, Tensor variance, AdamWStep step)
    {
        IndexCheck.Update(weights, gradient, mean, variance, step);
        foreach (var (start, length) in step.DecayRanges)
            Ops.ScaleInto(weights.narrow(0, start, length), 1f - step.LearningRate * step.WeightDecay);
        var rate = step.LearningRate / (1 - Math.Pow(step.Beta1, step.Step));
        var correction = 1 / Math.Sqrt(1 - Math.Pow(step.Beta2, step.Step));
        foreach (var (start, length) in Ops.Blocks(weights.NumberOfElements))
        {
            using var scope = Ops.Scope();
            Tensor Block(Tensor whole) => whole.narrow(0, start, length);
            Tensor g = Block(gradient), m = Block(mean), v = Block(variance);
            Ops.ScaleInto(g, step.GradientScale);
            var one = Ops.Affine(g.narrow(0, 0, 1), 0, 1);
            Ops.DecayAndAdd(m, step.Beta1, g, one, 1 - step.Beta1);
            Ops.DecayAndAdd(v, step.Beta2, g, g, 1 - step.Beta2);
            Ops.AddRatio(Block(weights), -rate, m, v, correction, step.Epsilon);
        }
    }

    /// <summary>[2, positions, 1, rotated elements] What the script's <c>rotate</c> takes, in the type and place of a tensor.</summary>
    internal static Tensor Angles(RotaryTable table, int[] positions, Tensor like)
    {
        var (half, sines) = (table.Half, 2 * positions.Length * table.Half);
        var angles = new float[2 * sines];
        for (var t = 0; t < positions.Length; t++)
            for (int i = 0, from = positions[t] * half, to = 2 * t * half; i < half; i++, from++, to++)
            {
                angles[to] = angles[to + half] = table.Cos[from];
                (angles[sines + to], angles[sines + to + half]) = (-table.Sin[from], table.Sin[from]);
            }
        return Like(like, Ops.FromArray(angles, like.device, 2, positions.Length, 1, 2L * half));
    }

    private static float[] LogProbs(Tensor logits, int[] rows, int[] tokens) =>
        Ops.ToArray(Functions.Call("log_probs", logits, Ops.FromArray(rows, logits.device), Ops.FromArray(tokens, logits.device)));

    private static Tensor Like(Tensor pattern, Tensor x) => x.dtype == pattern.dtype ? x : Ops.To(x, pattern.dtype);

    private Tensor[] Once(object key, Func<Tensor[]> make) => _pass is null ? make() : _pass.Once(key, make);
}
