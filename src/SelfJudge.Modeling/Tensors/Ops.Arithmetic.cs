#pragma warning disable RS0030 // This file is the door that the banned symbols point to.
using TorchSharp;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tensors;

public static partial class Ops
{
    /// <summary>a·b for matrices.</summary>
    public static Tensor MatMul(Tensor a, Tensor b)
    {
        RequireScope();
        return a.mm(b);
    }

    /// <summary>c + a·b, in a new tensor.</summary>
    public static Tensor AddMatMul(Tensor c, Tensor a, Tensor b)
    {
        RequireScope();
        return c.addmm(a, b, 1f, 1f);
    }

    /// <summary>target ← target + scale·a·b.</summary>
    public static void AddMatMulInto(Tensor target, Tensor a, Tensor b, float scale = 1f)
    {
        RequireScope();
        target.addmm_(a, b, 1f, scale);
    }

    /// <summary>target ← a·b.</summary>
    public static void MatMulInto(Tensor target, Tensor a, Tensor b)
    {
        RequireScope();
        target.addmm_(a, b, 0f, 1f);
    }

    /// <summary>The tensor converted to a type, or the tensor itself if it already has that type.</summary>
    public static Tensor To(Tensor tensor, ScalarType type)
    {
        RequireScope();
        return tensor.dtype == type ? tensor : tensor.to(type);
    }

    /// <summary>A contiguous copy.</summary>
    public static Tensor Copy(Tensor tensor)
    {
        RequireScope();
        return tensor.clone();
    }

    /// <summary>target ← target + source, broadcast.</summary>
    public static void AddInto(Tensor target, Tensor source)
    {
        RequireScope();
        target.add_(source, One);
    }

    /// <summary>target ← factor·target.</summary>
    public static void ScaleInto(Tensor target, float factor)
    {
        RequireScope();
        Scalar scalar = factor;
        target.mul_(scalar);
        GC.KeepAlive(scalar);
    }

    /// <summary>The sum of the squares of a flat tensor's elements, accumulated in double precision.</summary>
    public static double SumOfSquares(Tensor tensor)
    {
        var sum = 0.0;
        foreach (var (start, length) in Blocks(tensor.NumberOfElements))
        {
            using var scope = Scope();
            var block = tensor.narrow(0, start, length);
            sum += block.mul(block).sum(ScalarType.Float64).item<double>();
        }
        return sum;
    }

    /// <summary>Splits a flat tensor into ranges, so that temporaries take a few megabytes instead of the whole tensor's size.</summary>
    public static IEnumerable<(long Start, long Length)> Blocks(long elements)
    {
        for (long start = 0; start < elements; start += BlockElements)
            yield return (start, Math.Min(BlockElements, elements - start));
    }

    /// <summary>target ← target + the sum of the rows of a matrix.</summary>
    public static void AddRowSumInto(Tensor target, Tensor rows)
    {
        RequireScope();
        target.add_(rows.sum([0L]), One);
    }

    public static void CopyInto(Tensor target, Tensor source)
    {
        RequireScope();
        target.copy_(source);
    }

    public static void Zero(Tensor target)
    {
        RequireScope();
        target.zero_();
    }

    /// <summary>Rows of <paramref name="table"/> by index.</summary>
    public static Tensor Rows(Tensor table, Tensor indices)
    {
        RequireScope();
        return table.index_select(0, indices);
    }

    /// <summary>target[indices[i]] ← target[indices[i]] + source[i].</summary>
    public static void AddRowsInto(Tensor target, Tensor indices, Tensor source)
    {
        RequireScope();
        target.index_add_(0, indices, source, One);
    }

    /// <summary>Elementwise a + b, broadcast.</summary>
    public static Tensor Add(Tensor a, Tensor b)
    {
        RequireScope();
        return a.add(b, One);
    }

    /// <summary>Elementwise a·b, broadcast.</summary>
    public static Tensor Multiply(Tensor a, Tensor b)
    {
        RequireScope();
        return a.mul(b);
    }

    /// <summary>Elementwise factor·a + summand.</summary>
    public static Tensor Affine(Tensor a, double factor, double summand)
    {
        RequireScope();
        Scalar f = factor, s = summand;
        var result = a.mul(f).add(s, One);
        GC.KeepAlive(f);
        GC.KeepAlive(s);
        return result;
    }

    /// <summary>x ← cap·tanh(x/cap), elementwise.</summary>
    public static void SoftCapInto(Tensor x, float cap)
    {
        ScaleInto(x, 1 / cap);
        ScaleInto(x.tanh_(), cap);
    }

    /// <summary>target ← target·factors, elementwise and broadcast.</summary>
    public static void MultiplyInto(Tensor target, Tensor factors)
    {
        RequireScope();
        target.mul_(factors);
    }

    /// <summary>The dot product of each row of a with that of b.</summary>
    public static Tensor RowDots(Tensor a, Tensor b) => Multiply(a, b).sum([-1]);

    /// <summary>Tensors side by side along a dimension.</summary>
    public static Tensor Concatenate(long dimension, params Tensor[] parts)
    {
        RequireScope();
        return cat(parts, dimension);
    }

    /// <summary>target[rows[i], …, columns[i]] ← values[i] along the first and the last dimension of a 4-D tensor.</summary>
    public static void PutAtEnds(Tensor target, Tensor rows, Tensor columns, Tensor values)
    {
        RequireScope();
        target.index_put_(values, TensorIndex.Tensor(rows), TensorIndex.Colon, TensorIndex.Colon, TensorIndex.Tensor(columns));
    }

    /// <summary>target[rows[i], :, columns[i]] ← values[i] along the first and the third dimension of a 4-D tensor.</summary>
    public static void PutAtRows(Tensor target, Tensor rows, Tensor columns, Tensor values)
    {
        RequireScope();
        target.index_put_(values, TensorIndex.Tensor(rows), TensorIndex.Colon, TensorIndex.Tensor(columns), TensorIndex.Colon);
    }

    /// <summary>target[rows[i], :] ← source[i, :]. The rows must be distinct.</summary>
    public static void PutRows(Tensor target, Tensor rows, Tensor source)
    {
        RequireScope();
        target.index_copy_(0, rows, source);
    }

    /// <summary>target ← target·decay + factor·a·b, elementwise.</summary>
    public static void DecayAndAdd(Tensor target, double decay, Tensor a, Tensor b, double factor)
    {
        RequireScope();
        Scalar d = decay, f = factor;
        target.mul_(d).addcmul_(a, b, f);
        GC.KeepAlive(d);
        GC.KeepAlive(f);
    }

    /// <summary>target ← target + factor·a / (scale·sqrt(b) + eps), elementwise.</summary>
    public static void AddRatio(Tensor target, double factor, Tensor a, Tensor b, double scale, double eps)
    {
        RequireScope();
        Scalar f = factor;
        target.addcdiv_(a, Affine(b.sqrt(), scale, eps), f);
        GC.KeepAlive(f);
    }

    /// <summary>Computes f(x), and has LibTorch keep what <see cref="Gradient"/> needs for as long as the result lives.</summary>
    public static Tensor Recorded(Tensor x, Func<Tensor, Tensor> f) => AsLeaf(x, () => f(x));

    /// <summary>The gradient of Σ dOut·f(x) with respect to x, by LibTorch's own differentiation.</summary>
    /// <param name="recorded">What <see cref="Recorded"/> gave for this x.</param>
    public static Tensor Gradient(Tensor recorded, Tensor x, Tensor dOut) =>
        AsLeaf(x, () => autograd.grad([recorded], [x], [dOut], retain_graph: true)[0]);

    // Only meanwhile: nothing else that is computed of x is to be recorded.
    private static Tensor AsLeaf(Tensor x, Func<Tensor> body)
    {
        RequireScope();
        using var mode = enable_grad();
        x.requires_grad = true;
        try
        {
            return body();
        }
        finally
        {
            x.requires_grad = false;
        }
    }
}
