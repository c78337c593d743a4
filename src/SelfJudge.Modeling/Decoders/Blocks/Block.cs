using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>A parameter as a block declares it, by its name in a checkpoint.</summary>
internal readonly record struct DeclaredParameter(string Name, ParameterRole Role, params long[] Shape);

/// <summary>
/// One kind of computation in a layer, such as attention. A block holds no tensors. It declares its parameters, memory and operations,
/// from which buffers, checkpoints, adapters and plans follow, and it computes with the weights that a <see cref="LayerPass"/> gives it.
/// </summary>
internal abstract class Block
{
    /// <summary>Its matrix products.</summary>
    public abstract IReadOnlyList<Linear> Linears { get; }

    /// <summary>In the order in which they lie in a buffer. Stored runs depend on that order.</summary>
    public virtual IEnumerable<DeclaredParameter> Parameters => Linears.SelectMany(linear => linear.Parameters);

    /// <summary>Whether a token's result depends on other tokens. Such a block gives only the rows that its pass asks for.</summary>
    public virtual bool MixesTokens => false;

    /// <summary>Floats per token that it makes on the way to its result.</summary>
    public abstract long ForwardFloats { get; }

    /// <summary>Floats per token that it keeps for its gradient.</summary>
    public virtual long KeptFloats => ForwardFloats;

    /// <summary>Floats per token that its gradient takes meanwhile.</summary>
    public abstract long BackwardFloats { get; }

    /// <summary>Floats of the <see cref="RecurrentState"/> that it has for each sequence.</summary>
    public virtual long StateFloats => 0;

    /// <summary>Matrix elements that each token is multiplied by.</summary>
    public virtual long Multiplications => Linears.Sum(linear => (long)linear.Inputs * linear.Outputs);

    /// <summary>Its result [T, D] for x [T, D], plus <paramref name="residual"/> where given.</summary>
    /// <param name="kept">Takes what <see cref="Backward"/> needs; null where no gradient will be taken.</param>
    public abstract Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept);

    /// <summary>The gradient with respect to x. Those of the trained parameters are added to the pass's.</summary>
    public abstract Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept);
}

/// <summary>A block that needs no decision of the host, so that a GPU can decode with it in one call.</summary>
internal interface IScriptedBlock
{
    /// <summary>Writes <see cref="Block.Forward"/> for one new token of each sequence. Tensors are given and returned by name.</summary>
    string Script(StepScript script, string x, string? residual);
}
