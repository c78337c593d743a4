using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

/// <summary>The heads of a Gated DeltaNet. Several value heads may share one head of queries and keys.</summary>
public readonly record struct DeltaHeads(int KeyHeads, int KeyDim, int ValueHeads, int ValueDim)
{
    /// <summary>A CPU keeps a head's state in strips of so many columns, each of which fits into its fastest cache.</summary>
    internal const int StripColumns = 32;

    public int KeyWidth => KeyHeads * KeyDim;
    public int ValueWidth => ValueHeads * ValueDim;

    /// <summary>The width of a row [queries | keys | values | strengths β | logarithms of the decays α].</summary>
    internal int RowWidth => 2 * KeyWidth + ValueWidth + 2 * ValueHeads;

    internal int Strips => (ValueDim + StripColumns - 1) / StripColumns;

    internal long StateFloats => (long)ValueHeads * Strips * KeyDim * StripColumns;
}

/// <summary>The packed rows of one sequence, in order.</summary>
/// <param name="Shared">The number of first rows whose results come from an earlier sequence.</param>
internal sealed record Chain(int[] Rows, int Shared)
{
    /// <summary>Those of sequences that are packed as in <see cref="IKernels.Attend"/>.</summary>
    public static Chain[] All(int[] offsets, int[]? shared)
    {
        var chains = new Chain[offsets.Length - 1];
        for (var i = 0; i < chains.Length; i++)
        {
            var common = shared?[i] is > 0 and var count ? chains[i - 1].Rows[..count] : [];
            chains[i] = new Chain([.. common, .. Enumerable.Range(offsets[i], offsets[i + 1] - offsets[i])], common.Length);
        }
        return chains;
    }
}

/// <summary>
/// The gated delta rule. A head has a state S [key dim, value dim]. For each token, S ← α·S, then S ← S + k·β·(v − Sᵀk)ᵀ.
/// The output is Sᵀq / √(key dim). Rows are float32, and as <see cref="DeltaHeads.RowWidth"/> describes them.
/// </summary>
internal interface IDeltaRule
{
    /// <summary>The outputs [T, value width].</summary>
    /// <param name="states">Of each chain, [<see cref="DeltaHeads.StateFloats"/>] in the rule's own order; they are updated. Null where
    /// all begin at zero.</param>
    Tensor Forward(Tensor rows, DeltaHeads heads, Chain[] chains, Tensor[]? states);

    /// <summary>The gradient with respect to the rows, where all chains begin at zero.</summary>
    Tensor Backward(Tensor dOut, Tensor rows, DeltaHeads heads, Chain[] chains);
}
