using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

/// <summary>The delta rule by matrix products, for a GPU. It is in <c>delta.torchscript</c>, and LibTorch differentiates it.</summary>
internal sealed class ChunkedDeltaRule : IDeltaRule
{
    public static ChunkedDeltaRule Instance { get; } = new();

    private static Script Functions => field ??= Script.Of(Script.Source("delta"));

    public Tensor Forward(Tensor rows, DeltaHeads heads, Chain[] chains, Tensor[]? states)
    {
        var (tokens, longest) = ((int)rows.size(0), chains.Max(chain => chain.Rows.Length));
        int[] padded = [.. chains.SelectMany(chain => chain.Rows.Concat(Enumerable.Repeat(tokens, longest - chain.Rows.Length)))];
        int[] own = [.. chains.SelectMany((chain, i) => Enumerable.Range(i * longest + chain.Shared, chain.Rows.Length - chain.Shared))];
        var size = (long)heads.KeyDim * heads.ValueWidth;
        var held = states?.Select(state => state.narrow(0, 0, size)).ToArray();
        var all = held is null ? Ops.Zeros(rows.device, chains.Length * size) : Ops.Concatenate(0, held);
        var result = Functions.Call("delta_rule", rows, Ops.FromArray(padded, rows.device).view(-1, longest),
            Ops.FromArray(own, rows.device), all.view(-1, heads.ValueHeads, heads.KeyDim, heads.ValueDim), heads.KeyHeads);
        foreach (var (i, state) in (held ?? []).Index())
            Ops.CopyInto(state, all.narrow(0, i * size, size));
        return result;
    }

    public Tensor Backward(Tensor dOut, Tensor rows, DeltaHeads heads, Chain[] chains)
    {
        using var scope = Ops.Scope();
        return scope.MoveToOuter(Ops.Gradient(Ops.Recorded(rows, x => Forward(x, heads, chains, null)), rows, dOut));
    }
}
