namespace SelfJudge.Modeling.Kernels;

/// <summary>Writes a row's codes, and the scale and the offset of each of its groups. Any thread may call it.</summary>
internal delegate void ReadQuantizedRow(long row, Span<sbyte> codes, Span<float> scales, Span<float> offsets);

/// <summary>
/// A quantized matrix in the form that all formats have in common. Neighbours in a row form groups, and a weight is
/// scale · level + offset, with the scale and the offset of its group.
/// </summary>
/// <param name="Bits">4 for codes from 0 to 15, or 8 for signed bytes.</param>
/// <param name="GroupSize">A multiple of <see cref="SmallestGroup"/> that divides the columns.</param>
internal sealed record QuantizedRows(int Rows, int Columns, int Bits, int GroupSize, ReadQuantizedRow Read)
{
    public const int SmallestGroup = 8;

    public bool HasOffsets { get; init; }

    /// <summary>The level of each of the 16 codes; null where a code is its own level.</summary>
    public float[]? Levels { get; init; }

    public int Groups => Columns / GroupSize;

    /// <summary>The weights from the element <paramref name="first"/> on.</summary>
    public void Dequantize(long first, Span<float> target)
    {
        var codes = new sbyte[Columns];
        var scales = new float[Groups];
        var offsets = new float[Groups];
        for (var at = 0; at < target.Length;)
        {
            var (row, start) = Math.DivRem(first + at, Columns);
            Read(row, codes, scales, offsets);
            for (var i = (int)start; i < Columns && at < target.Length; i++)
                target[at++] = MathF.FusedMultiplyAdd(scales[i / GroupSize], Levels?[codes[i]] ?? codes[i], offsets[i / GroupSize]);
        }
    }
}
