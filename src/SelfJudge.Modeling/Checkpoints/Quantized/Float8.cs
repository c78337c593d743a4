using System.Numerics;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// Matrices in FP8 (E4M3), with one scale for the whole matrix or one for each block. They are widened when they are read. Activations
/// are not rounded to FP8, so their scales are passed over.
/// </summary>
internal static class Float8
{
    public const string Suffix = ".weight_scale_inv";

    private static readonly string[] ActivationScales = ["activation_scale", "input_scale"];
    private static readonly float[] Values = [.. Enumerable.Range(0, 256).Select(ValueOf)];

    public static StoredTensor Open(QuantizedParts parts)
    {
        var (weight, scales) = (parts.Take("weight", "F8_E4M3"), parts.Take(Suffix[1..], QuantizedParts.Floats));
        foreach (var unused in ActivationScales.Where(parts.Has))
            _ = parts.Take(unused, QuantizedParts.Floats);
        var ((rows, columns), (down, across)) = (parts.ShapeOf(weight), scales.Entry.Elements == 1 ? (1, 1) : parts.ShapeOf(scales));
        int Block(int length, int blocks) => (int)BitOperations.RoundUpToPowerOf2((uint)((length + blocks - 1) / blocks)) is var size
            && (length + size - 1) / size == blocks ? size : throw parts.Damaged("its scales do not fit blocks whose size is a power of 2");
        var (height, width) = (Block(rows, down), Block(columns, across));
        return new StoredTensor(parts.File, [rows, columns], (first, target) =>
        {
            for (int done = 0, count; done < target.Length; done += count)
            {
                var (row, column) = Math.DivRem(first + done, columns);
                count = (int)Math.Min(target.Length - done, Math.Min(columns - column, width - column % width));
                var scale = scales.FloatAt(row / height * across + column / width);
                var codes = weight.Bytes(first + done, count);
                for (var i = 0; i < count; i++)
                    target[done + i] = Values[codes[i]] * scale;
            }
        });
    }

    // A sign, four bits of exponent with a bias of 7, and three of fraction. There is no infinity, and all ones are NaN.
    private static float ValueOf(int code)
    {
        var (exponent, fraction) = (code >> 3 & 15, code & 7);
        var magnitude = (code & 127) == 127 ? float.NaN : MathF.ScaleB(exponent == 0 ? fraction : 8 + fraction, Math.Max(1, exponent) - 10);
        return code < 128 ? magnitude : -magnitude;
    }
}
