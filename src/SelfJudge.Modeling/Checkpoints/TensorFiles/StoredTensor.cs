using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A tensor in a checkpoint's file, in whatever format.</summary>
/// <param name="Read">Gives its elements as float32.</param>
internal sealed record StoredTensor(string File, long[] Shape, TensorBlock Read)
{
    public StoredTensor(string file, QuantizedRows rows)
        : this(file, [rows.Rows, rows.Columns], rows.Dequantize) => Quantized = rows;

    public QuantizedRows? Quantized { get; }

    /// <summary>F32, F16 or BF16 for a matrix whose elements are stored as they are read; else null.</summary>
    public string? Type { get; init; }

    /// <summary>Its name in the file, where it is known by another here.</summary>
    public string? StoredName { get; init; }

    /// <summary>Why its elements cannot be read, to follow its name in a message; null where they can.</summary>
    public string? Problem { get; init; }

    public long Elements => Shape.Aggregate(1L, (a, b) => a * b);

    /// <summary>The bytes of an element of a floating-point type that <see cref="Widen"/> reads; null for other types.</summary>
    public static int? SizeOf(string type) => type switch { "F32" => 4, "F16" or "BF16" => 2, _ => null };

    public static void Widen(string type, ReadOnlySpan<byte> bytes, Span<float> target)
    {
        if (type == "F32")
            bytes.CopyTo(MemoryMarshal.AsBytes(target));
        else if (type == "F16")
            TensorPrimitives.ConvertToSingle(MemoryMarshal.Cast<byte, Half>(bytes), target);
        else
        {
            // A BF16 number is the upper half of a float32.
            var bits = MemoryMarshal.Cast<float, uint>(target);
            TensorPrimitives.ConvertTruncating(MemoryMarshal.Cast<byte, ushort>(bytes), bits);
            TensorPrimitives.ShiftLeft(bits, 16, bits);
        }
    }
}
