using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

/// <summary>What kernels keep of a matrix beside it.</summary>
internal interface IPreparedMatrix : IDisposable
{
    long Bytes { get; }
}

/// <summary>A quantized or 16-bit matrix, held only in the form that its kernels compute with.</summary>
internal interface IQuantizedWeights
{
    int Outputs { get; }

    /// <summary>The rows [ids, inputs] of an embedding.</summary>
    Tensor Embed(int[] ids);

    /// <summary>dY·W.</summary>
    Tensor Backward(Tensor dY);
}

/// <summary>A weight matrix W [outputs, inputs], with any copy that the kernels have prepared for faster products.</summary>
public sealed class WeightMatrix
{
    private readonly Tensor? _weight;

    public WeightMatrix(Tensor weight) => _weight = weight;

    internal WeightMatrix(IQuantizedWeights quantized) => Quantized = quantized;

    /// <summary>[outputs, inputs], float32 or, where it is frozen, bfloat16.</summary>
    /// <exception cref="InvalidOperationException">It is held quantized, which only the CPU's kernels compute with.</exception>
    public Tensor Weight => _weight ?? throw new InvalidOperationException("the matrix is quantized, and has no tensor");

    /// <summary>Null where it has a tensor.</summary>
    internal IQuantizedWeights? Quantized { get; }

    /// <summary>A copy of a frozen tensor for <c>--dtype int8</c>; null if there is none.</summary>
    internal IQuantizedWeights? EightBits { get; set; }

    internal long Outputs => Quantized?.Outputs ?? Weight.size(0);

    /// <summary>Made by <see cref="IKernels.Prepare"/>; null where nothing is kept. It holds the weights as they were then.</summary>
    internal IPreparedMatrix? Prepared { get; set; }

    /// <summary>Frees the prepared copy. Call this before changing the weights.</summary>
    public void Release()
    {
        Prepared?.Dispose();
        Prepared = null;
    }
}
