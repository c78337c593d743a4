namespace SelfJudge.Modeling.Decoders;

/// <summary>The role of a parameter, which determines its initialisation and weight decay.</summary>
public enum ParameterRole
{
    /// <summary>The token embeddings; also the output matrix if the two are tied.</summary>
    Embedding,

    /// <summary>A projection that reads the residual stream.</summary>
    Matrix,

    /// <summary>A projection that writes to the residual stream.</summary>
    ResidualMatrix,

    /// <summary>The weight of an RMSNorm.</summary>
    Norm,

    /// <summary>The bias of a projection.</summary>
    Bias,

    /// <summary>The output matrix, which gives the vocabulary's logits.</summary>
    Head,

    /// <summary>A head that maps each hidden state to one number.</summary>
    ScalarHead,

    /// <summary>An adapter's A, which has the same input as the projection.</summary>
    AdapterDown,

    /// <summary>An adapter's B, whose product is added to the projection's.</summary>
    AdapterUp,

    /// <summary>The weights of a convolution, [channels, 1, taps].</summary>
    Filter,
}

/// <summary>One named parameter and where it lies in a flat buffer.</summary>
/// <param name="Name">Its name in a Hugging Face checkpoint or a PEFT adapter.</param>
public sealed record Parameter(string Name, ParameterRole Role, long[] Shape, long Offset)
{
    public long Size => Shape.Aggregate(1L, (a, b) => a * b);

    /// <summary>Whether weight decay applies: to matrices, not to what scales or shifts an activation.</summary>
    public bool Decays => Role is not (ParameterRole.Norm or ParameterRole.Bias);
}
