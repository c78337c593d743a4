using System.Runtime.CompilerServices;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>Copies keys and values between the blocks of a <see cref="CachedLayer"/> and rows as in <see cref="HeldRows"/>.</summary>
internal static unsafe class BlockRows
{
    private const int Tokens = CachedLayer.BlockTokens;

    /// <param name="blocks">Those of one sequence, in order.</param>
    /// <param name="first">The position in the sequence of the token that the first of the rows stands for.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Copy(CachedLayer layer, int[] blocks, int first, Tensor table, int[] rows, bool intoBlocks)
    {
        var dim = (int)layer.Values.size(3);
        var width = (int)layer.Values.size(1) * dim;
        float* keys = Ops.Address(layer.Keys), values = Ops.Address(layer.Values), all = Ops.Address(table);
        for (var i = 0; i < rows.Length; i++)
        {
            var (n, token) = Math.DivRem(first + i, Tokens);
            var block = (long)blocks[n] * width * Tokens;
            float* row = all + 2L * width * rows[i], column = keys + block + token;
            if (intoBlocks)
                for (var d = 0; d < width; d++)
                    column[d * Tokens] = row[d];
            else
                for (var d = 0; d < width; d++)
                    row[d] = column[d * Tokens];
            for (var d = 0; d < width; d += dim)
            {
                float* inBlock = values + block + d * Tokens + token * dim, inRow = row + width + d;
                Simd.Copy(intoBlocks ? inBlock : inRow, intoBlocks ? inRow : inBlock, dim);
            }
        }
    }
}
