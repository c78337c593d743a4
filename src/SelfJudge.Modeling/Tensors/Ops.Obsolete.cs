#pragma warning disable RS0030 // This file is the door that the banned symbols point to.
using TorchSharp;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tensors;

// Released operations that the product no longer uses.
public static partial class Ops
{
    private const string Unused = "Call TorchSharp's own operation inside Ops.Scope().";

    /// <summary>Elementwise a − b, broadcast.</summary>
    [Obsolete(Unused)]
    public static Tensor Subtract(Tensor a, Tensor b)
    {
        RequireScope();
        return a.sub(b);
    }

    /// <summary>1/sqrt(mean of squares over the last dimension + eps), that dimension kept.</summary>
    [Obsolete(Unused)]
    public static Tensor InverseRms(Tensor x, double eps) => Affine(Multiply(x, x).mean([-1], true), 1, eps).rsqrt();

    [Obsolete(Unused)]
    public static Tensor Silu(Tensor x)
    {
        RequireScope();
        return nn.functional.silu(x);
    }

    [Obsolete(Unused)]
    public static Tensor Softmax(Tensor x)
    {
        RequireScope();
        return x.softmax(-1);
    }

    [Obsolete(Unused)]
    public static Tensor LogSoftmax(Tensor x)
    {
        RequireScope();
        return nn.functional.log_softmax(x, -1);
    }

    /// <summary>a·b over the last two dimensions of batches of matrices.</summary>
    [Obsolete(Unused)]
    public static Tensor BatchedMatMul(Tensor a, Tensor b)
    {
        RequireScope();
        return a.matmul(b);
    }

    /// <summary>Causal attention [batch, heads, time, dim] with the kernels that LibTorch has for the device.</summary>
    [Obsolete(Unused)]
    public static Tensor CausalAttention(Tensor q, Tensor k, Tensor v)
    {
        RequireScope();
        return nn.functional.scaled_dot_product_attention(q, k, v, null, 0, true);
    }

    /// <summary>Causal attention over the last <paramref name="window"/> keys of each query.</summary>
    [Obsolete(Unused)]
    public static Tensor WindowAttention(Tensor q, Tensor k, Tensor v, int window)
    {
        RequireScope();
        var time = q.size(2);
        var mask = ones(time, time, ScalarType.Bool, q.device).tril().triu(1 - window);
        return nn.functional.scaled_dot_product_attention(q, k, v, mask, 0, false);
    }

    /// <summary>x with −∞ where the mask holds.</summary>
    [Obsolete(Unused)]
    public static Tensor Mask(Tensor x, Tensor mask)
    {
        RequireScope();
        Scalar minusInfinity = float.NegativeInfinity;
        var masked = x.masked_fill(mask, minusInfinity);
        GC.KeepAlive(minusInfinity);
        return masked;
    }

    /// <summary>Whether the integer 0, 1, …, n−1 is at least each of the limits: [limits, n].</summary>
    [Obsolete(Unused)]
    public static Tensor AtLeast(long n, Tensor limits)
    {
        RequireScope();
        return arange(n, device: limits.device).unsqueeze(0).ge(limits.unsqueeze(1));
    }

    /// <summary>Whether the integer 0, 1, …, n−1 is less than each of the limits: [limits, n].</summary>
    [Obsolete(Unused)]
    public static Tensor Below(long n, Tensor limits)
    {
        RequireScope();
        return arange(n, device: limits.device).unsqueeze(0).lt(limits.unsqueeze(1));
    }

    /// <summary>The element of each row that its index names: [rows, 1].</summary>
    [Obsolete(Unused)]
    public static Tensor Pick(Tensor x, Tensor indices)
    {
        RequireScope();
        return x.gather(1, indices.unsqueeze(1));
    }

    /// <summary>Adds values [rows, 1] to the element of each row that its index names.</summary>
    [Obsolete(Unused)]
    public static void AddAtPicked(Tensor x, Tensor indices, Tensor values)
    {
        RequireScope();
        x.scatter_add_(1, indices.unsqueeze(1), values);
    }

    /// <summary>The gradients of Σ dOut·f(inputs) with respect to each input, by LibTorch's own differentiation.</summary>
    [Obsolete(Unused)]
    public static Tensor[] Gradients(Func<Tensor[], Tensor> f, Tensor dOut, params Tensor[] inputs)
    {
        RequireScope();
        using var mode = enable_grad();
        var leaves = Array.ConvertAll(inputs, i => i.detach().requires_grad_());
        return [.. autograd.grad([f(leaves)], leaves, [dOut])];
    }
}
