using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// Matrices in AWQ's GEMM layout. They are stored transposed, with the codes of eight outputs in a word: the even outputs in its lower
/// half, and the odd ones in its upper half. A weight is (code − zero) · scale.
/// </summary>
internal static class Awq
{
    private const int CodesPerWord = 8;

    public static QuantizedRows Open(QuantizedParts parts)
    {
        if (parts.Has("g_idx"))
            throw parts.Damaged("it is quantized by GPTQ, which is not supported");
        var (weight, scaleTable) = (parts.Take("qweight", "I32"), parts.Take("scales", QuantizedParts.Floats));
        var ((inputs, words), (groups, outputs)) = (parts.ShapeOf(weight), parts.ShapeOf(scaleTable));
        if (outputs != words * CodesPerWord || inputs % groups != 0)
            throw parts.Damaged("qweight and scales are not in AWQ's GEMM layout of 4 bits");
        var zeros = parts.Take("qzeros", "I32", (long)groups * words);
        return new QuantizedRows(outputs, inputs, 4, inputs / groups, (row, codes, scales, offsets) =>
        {
            var nibble = row / CodesPerWord * CodesPerWord + row % 2 * 4 + row % CodesPerWord / 2;
            int CodeIn(RawTensor table, long line) => table.Bytes((line * outputs + nibble) / 2, 1)[0] >> (int)(nibble % 2 * 4) & 15;
            for (var i = 0; i < inputs; i++)
                codes[i] = (sbyte)CodeIn(weight, i);
            for (var i = 0; i < groups; i++)
            {
                scales[i] = scaleTable.FloatAt((long)i * outputs + row);
                offsets[i] = -CodeIn(zeros, i) * scales[i];
            }
        })
        { HasOffsets = true };
    }
}
