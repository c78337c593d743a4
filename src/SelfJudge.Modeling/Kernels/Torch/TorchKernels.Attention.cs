using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

public sealed partial class TorchKernels
{
    // LibTorch records this one operation. It then picks the device's best kernel for the gradient too, and computes nothing twice.
    public (Tensor Out, Tensor Kept) Attend(
        Tensor qkv, HeadLayout heads, int[] offsets, int[]? shared = null, HeldRows? held = null, int[]? rows = null)
    {
        IndexCheck.Attention(qkv, heads, offsets, shared, held, rows);
        var recorded = Ops.Recorded(qkv, x => AttendPadded(x, heads, offsets, shared, held));
        return (rows is null ? recorded.detach() : Ops.Rows(recorded.detach(), Ops.FromArray(rows, qkv.device)), recorded);
    }

    public Tensor AttendBackward(Tensor dOut, Tensor qkv, Tensor @out, Tensor kept, HeadLayout heads, int[] offsets,
        int[]? shared = null) => Ops.Gradient(kept, qkv, dOut);

    public Tensor AttendCached(Tensor qkv, HeadLayout heads, int[] offsets, int[][] blocks, int[] lengths, CachedLayer cache)
    {
        IndexCheck.CachedAttention(qkv, heads, offsets, blocks, lengths, cache);
        // Prompts see themselves only. Through the cache, each of their rows would gather all the keys before it.
        var isPrefill = Array.TrueForAll(lengths, n => n == 0);
        var indices = Once(blocks, () => CacheIndices(offsets, blocks, lengths, isPrefill, qkv.device));
        Tensor Part(int first, int count) => Like(cache.Keys, qkv.view(qkv.size(0), -1, heads.HeadDim).narrow(1, first, count));
        Ops.PutAtEnds(cache.Keys, indices[0], indices[1], Part(heads.Heads, heads.KeyValueHeads));
        Ops.PutAtRows(cache.Values, indices[0], indices[1], Part(heads.Heads + heads.KeyValueHeads, heads.KeyValueHeads));
        return isPrefill ? AttendPadded(qkv, heads, offsets, null, null) : Like(qkv, Functions.Call("attend_blocks", Part(0, heads.Heads),
            cache.Keys, cache.Values, indices[2], indices[3], heads.Window ?? 0, heads.ScoreCap ?? 0));
    }

    public void CopyBlock(CachedLayer cache, int source, int[] targets)
    {
        IndexCheck.CopiedBlock(cache, source, targets);
        using var scope = Ops.Scope();
        foreach (var target in targets)
        {
            Ops.CopyInto(cache.Keys.select(0, target), cache.Keys.select(0, source));
            Ops.CopyInto(cache.Values.select(0, target), cache.Values.select(0, source));
        }
    }

    public void CopyKeysValues(Tensor qkv, HeadLayout heads, int[] rows, Tensor target, int[] places)
    {
        IndexCheck.CopiedKeysValues(qkv, heads, rows, target, places);
        var keysValues = Ops.Rows(qkv.narrow(1, heads.QueryWidth, 2L * heads.KeyValueWidth), Ops.FromArray(rows, qkv.device));
        Ops.PutRows(target, Ops.FromArray(places, qkv.device), Like(target, keysValues));
    }

    // Of each row: its block, its place in that block and, unless it is of a prompt, the blocks that it sees and its position.
    private static Tensor[] CacheIndices(int[] offsets, int[][] blocks, int[] lengths, bool isPrefill, Device device)
    {
        const int Tokens = CachedLayer.BlockTokens;
        (int[] Blocks, int Place)[] rows =
            [.. blocks.SelectMany((own, i) => Enumerable.Range(lengths[i], offsets[i + 1] - offsets[i]).Select(place => (own, place)))];
        Tensor Index(IEnumerable<int> indices) => Ops.FromArray(indices.ToArray(), device);
        Tensor[] written = [Index(rows.Select(r => r.Blocks[r.Place / Tokens])), Index(rows.Select(r => r.Place % Tokens))];
        if (isPrefill)
            return written;
        // Shorter sequences repeat their last block, which is masked.
        var count = rows.Max(r => r.Place) / Tokens + 1;
        var seen = Index(rows.SelectMany(r => Enumerable.Range(0, count).Select(n => r.Blocks[Math.Min(n, r.Blocks.Length - 1)])));
        return [.. written, seen.view(-1, count), Index(rows.Select(r => r.Place))];
    }

    private Tensor AttendPadded(Tensor qkv, HeadLayout heads, int[] offsets, int[]? shared, HeldRows? held)
    {
        var padded = new PaddedSequences(offsets, shared, held);
        Tensor Rectangle(Tensor rows, int longest) =>
            Functions.Call("attend", rows, padded.LengthOf(longest), heads.Heads, heads.KeyValueHeads, heads.Window ?? 0,
                heads.ScoreCap ?? 0);
        if (padded.IsRectangle)
            return Rectangle(qkv, 0);
        // What is held comes after the rows, without queries, for which nobody asks.
        if (held is { Rows.Length: > 0 })
        {
            var keysValues = Ops.Rows(held.KeysValues, Ops.FromArray(held.Rows, qkv.device));
            qkv = Ops.Concatenate(0, qkv,
                Like(qkv, Ops.Concatenate(1, Ops.Zeros(qkv.device, held.Rows.Length, heads.QueryWidth), keysValues)));
        }
        var indices = Once(offsets, () => [.. padded.Indices().Select(rows => Ops.FromArray(rows, qkv.device))]);
        Tensor[] parts = [.. padded.Rectangles.Select((sequences, i) => Rectangle(Ops.Rows(qkv, indices[i]), sequences[0]))];
        return Ops.Rows(parts.Length == 1 ? parts[0] : Ops.Concatenate(0, parts), indices[^1]);
    }
}
