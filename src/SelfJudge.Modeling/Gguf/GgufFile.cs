using System.Diagnostics;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Text;
using SelfJudge.Modeling.Checkpoints;

namespace SelfJudge.Modeling.Gguf;

/// <summary>How a GGUF file stores matrices. The values are ggml's numbers for these types.</summary>
public enum GgufType
{
    F32 = 0,

    /// <summary>Q8_0: blocks of 32 signed bytes, each block with a scale in float16.</summary>
    Q8 = 8,

    Bf16 = 30,
}

/// <summary>Writes version 3 of the GGUF format: typed keys, then the tensors' names, shapes and places, then their bytes.</summary>
internal static class GgufFile
{
    public const int QuantizationBlock = 32;

    private const int Alignment = 32;

    public static void Write(Stream file, IReadOnlyDictionary<string, object> keys, IReadOnlyList<(TensorSource Source,
        GgufType Type)> tensors)
    {
        using var writer = new BinaryWriter(file, Encoding.UTF8, leaveOpen: true);
        writer.Write("GGUF"u8);
        writer.Write(3u);
        writer.Write((long)tensors.Count);
        writer.Write((long)keys.Count);
        foreach (var (key, value) in keys)
        {
            WriteValue(writer, key);
            writer.Write(CodeOf(value.GetType()));
            WriteValue(writer, value);
        }
        long offset = 0;
        foreach (var (tensor, type) in tensors)
        {
            WriteValue(writer, tensor.Name);
            writer.Write(tensor.Shape.Length);
            foreach (var dimension in Enumerable.Reverse(tensor.Shape)) // ggml names the contiguous dimension first
                writer.Write(dimension);
            writer.Write((int)type);
            writer.Write(offset);
            offset += Aligned(BytesOf(type, tensor.Elements));
        }
        Pad(writer);
        foreach (var (tensor, type) in tensors)
        {
            foreach (var block in tensor.Blocks())
                writer.Write(type switch
                {
                    GgufType.Q8 => Quantize(block.Span),
                    GgufType.Bf16 => SafeTensors.ToBf16(block.Span),
                    _ => MemoryMarshal.AsBytes(block.Span),
                });
            Pad(writer);
        }
    }

    private static long BytesOf(GgufType type, long elements) => type switch
    {
        GgufType.Q8 => elements / QuantizationBlock * (QuantizationBlock + 2),
        GgufType.Bf16 => 2 * elements,
        _ => 4 * elements,
    };

    private static ReadOnlySpan<byte> Quantize(ReadOnlySpan<float> values)
    {
        var bytes = new byte[BytesOf(GgufType.Q8, values.Length)];
        for (var at = 0; !values.IsEmpty; values = values[QuantizationBlock..])
        {
            var scale = MathF.Abs(TensorPrimitives.MaxMagnitude(values[..QuantizationBlock])) / sbyte.MaxValue;
            var inverse = scale == 0 ? 0 : 1 / scale;
            MemoryMarshal.Write(bytes.AsSpan(at), (Half)scale);
            at += 2;
            foreach (var value in values[..QuantizationBlock])
                bytes[at++] = (byte)(sbyte)MathF.Round(value * inverse, MidpointRounding.AwayFromZero);
        }
        return bytes;
    }

    private static int CodeOf(Type type) => type.IsArray ? 9 : Type.GetTypeCode(type) switch
    {
        TypeCode.UInt32 => 4,
        TypeCode.Int32 => 5,
        TypeCode.Single => 6,
        TypeCode.Boolean => 7,
        TypeCode.String => 8,
        _ => throw new UnreachableException($"a GGUF value of type {type}"),
    };

    private static void WriteValue(BinaryWriter writer, object value)
    {
        switch (value)
        {
            case uint number: writer.Write(number); break;
            case int number: writer.Write(number); break;
            case float number: writer.Write(number); break;
            case bool flag: writer.Write(flag); break;
            case string text:
                writer.Write((long)Encoding.UTF8.GetByteCount(text));
                writer.Write(Encoding.UTF8.GetBytes(text));
                break;
            case Array items:
                writer.Write(CodeOf(items.GetType().GetElementType()!));
                writer.Write(items.LongLength);
                foreach (var item in items)
                    WriteValue(writer, item);
                break;
        }
    }

    private static long Aligned(long bytes) => (bytes + Alignment - 1) / Alignment * Alignment;

    private static void Pad(BinaryWriter writer) =>
        writer.Write(new byte[Aligned(writer.BaseStream.Position) - writer.BaseStream.Position]);
}
