using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

/// <summary>Gates and convolutions, on any device. They are a small part of a layer's work, and are in <c>gates.torchscript</c>.</summary>
internal static class Gates
{
    private static Script Functions => field ??= Script.Of(Script.Source("gates"));

    /// <summary>x · σ(gate). Given the gradient of the result as x, it is the gradient with respect to x.</summary>
    public static Tensor Sigmoid(Tensor x, Tensor gate) => Functions.Call("gated", x, gate);

    /// <summary>The gradient of <see cref="Sigmoid"/> with respect to the gate.</summary>
    public static Tensor SigmoidBackward(Tensor dOut, Tensor result, Tensor gate) => Functions.Call("gated_backward", dOut, result, gate);

    public static Tensor Silu(Tensor x) => Functions.Call("activated", x);

    public static Tensor SiluBackward(Tensor dOut, Tensor x) => Functions.Call("activated_backward", dOut, x);

    /// <summary>Σ table[taps[i]] · filter[:, 0, i], for indices [taps, T] and a table in float32.</summary>
    public static Tensor Convolve(Tensor table, Tensor taps, Tensor filter) => Functions.Call("convolve", table, taps, filter);

    /// <summary>The gradient with respect to the table. That of the filter is added where it is given.</summary>
    public static Tensor ConvolveBackward(Tensor dOut, Tensor table, Tensor taps, Tensor filter, Tensor? dFilter) =>
        Functions.Call("convolve_backward", dOut, table, taps, filter, dFilter);

    /// <summary>Turns rows [b | a] into rows [σ(b) | −exp(rate) · softplus(a + bias)] in float32.</summary>
    public static Tensor OfDeltaRule(Tensor rows, Tensor rate, Tensor bias) => Functions.Call("delta_gates", rows, rate, bias);

    /// <summary>The gradient with respect to the rows. Those of rate and bias are added where they are given.</summary>
    public static Tensor OfDeltaRuleBackward(Tensor dOut, Tensor rows, Tensor rate, Tensor bias, Tensor? dRate, Tensor? dBias) =>
        Functions.Call("delta_gates_backward", dOut, rows, rate, bias, dRate, dBias);
}
