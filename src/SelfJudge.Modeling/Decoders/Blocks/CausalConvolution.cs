using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>A part of recurrent blocks: each channel of a token becomes a weighted sum of that channel in the last few tokens.</summary>
/// <param name="name">Of its filter in a checkpoint.</param>
internal sealed class CausalConvolution(string name, int channels, int taps)
{
    public DeclaredParameter Filter => new(name, ParameterRole.Filter, channels, 1, taps);

    /// <summary>Its state is the inputs of the tokens that the next one reads.</summary>
    public long StateFloats => (taps - 1L) * channels;

    /// <summary>[T, channels] in the type of x. The pass's states, where it has any, move on to the ends of their sequences.</summary>
    public Tensor Forward(LayerPass pass, Tensor x)
    {
        using var scope = Ops.Scope();
        var (states, indices) = (StatesOf(pass, x), Indices(pass, x));
        var table = Ops.Concatenate(0, [Ops.To(x, ScalarType.Float32), .. states]);
        var y = Gates.Convolve(table, indices[0], pass.Weights[name]);
        if (pass.States is not null)
            foreach (var (state, next) in states.Zip(Ops.Rows(table, indices[1]).split(taps - 1L)))
                Ops.CopyInto(state, next);
        return scope.MoveToOuter(Ops.To(y, x.dtype));
    }

    /// <summary>The gradient with respect to x. That of the filter is added to the pass's.</summary>
    public Tensor Backward(LayerPass pass, Tensor dY, Tensor x)
    {
        using var scope = Ops.Scope();
        var table = Ops.Concatenate(0, [Ops.To(x, ScalarType.Float32), .. StatesOf(pass, x)]);
        var dTable = Gates.ConvolveBackward(dY, table, Indices(pass, x)[0], pass.Weights[name], pass.Gradient?[name]);
        return scope.MoveToOuter(Ops.To(dTable.narrow(0, 0, x.size(0)), x.dtype));
    }

    // What stands before the batch's tokens: the state of each sequence, or zeros for all.
    private Tensor[] StatesOf(LayerPass pass, Tensor x) => pass.States is null ? [Ops.Zeros(x.device, taps - 1, channels)]
        : Array.ConvertAll(pass.States, state => state.Of(name, x.device, taps - 1, channels));

    // Rows of the table that has the batch's tokens and then the states: those that each tap reads, and those of the next states.
    private Tensor[] Indices(LayerPass pass, Tensor x) => pass.Tensors.Once((nameof(CausalConvolution), taps), () =>
    {
        var tokens = pass.Batch.Tokens.Length;
        var (read, next) = (new int[taps * tokens], new List<int>());
        foreach (var (i, chain) in pass.Batch.Chains.Index())
        {
            int[] rows = [.. Enumerable.Range(tokens + (pass.States is null ? 0 : i * (taps - 1)), taps - 1), .. chain.Rows];
            for (var t = chain.Shared; t < chain.Rows.Length; t++)
                for (var tap = 0; tap < taps; tap++)
                    read[tap * tokens + chain.Rows[t]] = rows[t + tap];
            next.AddRange(rows[^(taps - 1)..]);
        }
        return [Ops.FromArray(read, x.device).view(taps, tokens), Ops.FromArray([.. next], x.device)];
    });
}
