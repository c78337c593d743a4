using System.Runtime.InteropServices;
using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A type of the tensors in GGUF files. Quantized types store blocks of 32 weights, and the K types blocks of 256.</summary>
internal sealed record GgmlType(string Name, int BlockElements, int BlockBytes)
{
    /// <summary>By ggml's numbers.</summary>
    public static readonly IReadOnlyDictionary<int, GgmlType> Supported = new Dictionary<int, GgmlType>
    {
        [0] = new("F32", 1, 4),
        [1] = new("F16", 1, 2),
        [30] = new("BF16", 1, 2),
        [2] = new("Q4_0", 32, 18) { Bits = 4, HasOffsets = true, Decode = Q40 },
        [3] = new("Q4_1", 32, 20) { Bits = 4, HasOffsets = true, Decode = Q41 },
        [6] = new("Q5_0", 32, 22) { Decode = Q50 },
        [7] = new("Q5_1", 32, 24) { HasOffsets = true, Decode = Q51 },
        [8] = new("Q8_0", 32, 34) { Decode = Q80 },
        [12] = new("Q4_K", 256, 144) { Bits = 4, HasOffsets = true, Decode = (b, c, s, o) => QK(b, [], b[16..], c, s, o) },
        [13] = new("Q5_K", 256, 176) { HasOffsets = true, Decode = (b, c, s, o) => QK(b, b[16..48], b[48..], c, s, o) },
        [14] = new("Q6_K", 256, 210) { GroupSize = 16, Decode = Q6K },
    };

    // The others that ggml has, for messages.
    private static readonly Dictionary<int, string> Others = new()
    {
        [9] = "Q8_1",
        [10] = "Q2_K",
        [11] = "Q3_K",
        [15] = "Q8_K",
        [16] = "IQ2_XXS",
        [17] = "IQ2_XS",
        [18] = "IQ3_XXS",
        [19] = "IQ1_S",
        [20] = "IQ4_NL",
        [21] = "IQ3_S",
        [22] = "IQ2_S",
        [23] = "IQ4_XS",
        [24] = "I8",
        [25] = "I16",
        [26] = "I32",
        [27] = "I64",
        [28] = "F64",
        [29] = "IQ1_M",
        [34] = "TQ1_0",
        [35] = "TQ2_0",
        [39] = "MXFP4",
    };

    private delegate void DecodeBlock(ReadOnlySpan<byte> block, Span<sbyte> codes, Span<float> scales, Span<float> offsets);

    private int Bits { get; init; } = 8;
    private int GroupSize { get; init; } = 32;
    private bool HasOffsets { get; init; }
    private DecodeBlock? Decode { get; init; }

    /// <summary>The name of a type that is not supported, or its number if it is newer than this program.</summary>
    public static string NameOf(int code) => Others.GetValueOrDefault(code, $"{code}");

    public long BytesOf(long elements) => elements / BlockElements * BlockBytes;

    /// <summary>A vector or a matrix of this type, from the bytes of each of its rows.</summary>
    public StoredTensor Tensor(string file, long[] shape, Func<long, ReadOnlySpan<byte>> rowOf)
    {
        var columns = (int)shape[^1];
        if (Decode is null)
            return new StoredTensor(file, shape, (first, target) =>
            {
                for (int count; !target.IsEmpty; first += count, target = target[count..])
                {
                    var (row, start) = Math.DivRem(first, columns);
                    count = (int)Math.Min(target.Length, columns - start);
                    StoredTensor.Widen(Name, rowOf(row).Slice((int)start * BlockBytes, count * BlockBytes), target[..count]);
                }
            })
            { Type = Name };
        var rows = new QuantizedRows(shape.Length == 1 ? 1 : (int)shape[0], columns, Bits, GroupSize, (row, codes, scales, offsets) =>
        {
            var bytes = rowOf(row);
            for (var i = 0; i < columns; i += BlockElements, bytes = bytes[BlockBytes..])
                Decode(bytes[..BlockBytes], codes.Slice(i, BlockElements), scales[(i / GroupSize)..], offsets[(i / GroupSize)..]);
        })
        { HasOffsets = HasOffsets };
        return shape.Length == 1 ? new StoredTensor(file, shape, rows.Dequantize) : new StoredTensor(file, rows);
    }

    private static float HalfAt(ReadOnlySpan<byte> block, int at) => (float)MemoryMarshal.Read<Half>(block[at..]);

    private static void Q40(ReadOnlySpan<byte> block, Span<sbyte> codes, Span<float> scales, Span<float> offsets)
    {
        (scales[0], offsets[0]) = (HalfAt(block, 0), -8 * HalfAt(block, 0));
        Nibbles(block[2..], 0, 0, codes);
    }

    private static void Q41(ReadOnlySpan<byte> block, Span<sbyte> codes, Span<float> scales, Span<float> offsets)
    {
        (scales[0], offsets[0]) = (HalfAt(block, 0), HalfAt(block, 2));
        Nibbles(block[4..], 0, 0, codes);
    }

    private static void Q50(ReadOnlySpan<byte> block, Span<sbyte> codes, Span<float> scales, Span<float> offsets)
    {
        scales[0] = HalfAt(block, 0);
        Nibbles(block[6..], MemoryMarshal.Read<int>(block[2..]), 16, codes);
    }

    private static void Q51(ReadOnlySpan<byte> block, Span<sbyte> codes, Span<float> scales, Span<float> offsets)
    {
        (scales[0], offsets[0]) = (HalfAt(block, 0), HalfAt(block, 2));
        Nibbles(block[8..], MemoryMarshal.Read<int>(block[4..]), 0, codes);
    }

    private static void Q80(ReadOnlySpan<byte> block, Span<sbyte> codes, Span<float> scales, Span<float> offsets)
    {
        scales[0] = HalfAt(block, 0);
        block[2..].CopyTo(MemoryMarshal.AsBytes(codes));
    }

    // The lower halves of 16 bytes come first, then their upper halves.
    private static void Nibbles(ReadOnlySpan<byte> bytes, int fifthBits, int zero, Span<sbyte> codes)
    {
        for (var i = 0; i < 32; i++)
            codes[i] = (sbyte)((bytes[i & 15] >> (i >> 4) * 4 & 15 | (fifthBits >> i & 1) << 4) - zero);
    }

    // Twelve bytes hold a scale and a minimum of 6 bits for each of eight groups. Two groups share 32 bytes of codes.
    private static void QK(ReadOnlySpan<byte> block, ReadOnlySpan<byte> fifthBits, ReadOnlySpan<byte> nibbles, Span<sbyte> codes,
        Span<float> scales, Span<float> offsets)
    {
        var packed = block[4..16];
        for (var group = 0; group < 8; group++)
        {
            var (scale, minimum) = group < 4 ? (packed[group] & 63, packed[group + 4] & 63)
                : (packed[group + 4] & 15 | packed[group - 4] >> 6 << 4, packed[group + 4] >> 4 | packed[group] >> 6 << 4);
            (scales[group], offsets[group]) = (HalfAt(block, 0) * scale, -HalfAt(block, 2) * minimum);
            for (var i = 0; i < 32; i++)
                codes[32 * group + i] = (sbyte)(nibbles[group / 2 * 32 + i] >> group % 2 * 4 & 15
                    | (fifthBits.IsEmpty ? 0 : (fifthBits[i] >> group & 1) << 4));
        }
    }

    // 128 bytes of lower bits, 64 of upper bits, a signed byte that scales each group, and the block's scale.
    private static void Q6K(ReadOnlySpan<byte> block, Span<sbyte> codes, Span<float> scales, Span<float> offsets)
    {
        for (var group = 0; group < 16; group++)
            scales[group] = HalfAt(block, 208) * (sbyte)block[192 + group];
        for (var i = 0; i < 256; i++)
        {
            var (half, quarter) = (i >> 7, i >> 5 & 3);
            var (lower, upper) = (block[64 * half + (i & 63)] >> (quarter >> 1) * 4, block[128 + 32 * half + (i & 31)] >> quarter * 2);
            codes[i] = (sbyte)((lower & 15 | (upper & 3) << 4) - 32);
        }
    }
}
