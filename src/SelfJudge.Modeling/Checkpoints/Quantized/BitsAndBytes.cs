using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Preferences.Serialization;
using static SelfJudge.Modeling.Checkpoints.QuantizedParts;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Matrices as bitsandbytes saves them.</summary>
internal static class BitsAndBytes
{
    private const int LongestState = 4096;

    /// <summary>LLM.int8: a signed byte for each weight, and the largest magnitude of each row.</summary>
    public static QuantizedRows EightBits(QuantizedParts parts)
    {
        var weight = parts.Take("weight", "I8");
        var (rows, columns) = parts.ShapeOf(weight);
        var largest = parts.Take("SCB", Floats, rows);
        if (parts.Has("weight_format") && parts.Take("weight_format", "U8", 1).Bytes(0, 1)[0] != 0)
            throw parts.Damaged("it is stored in a GPU's tiles; save the model again with bitsandbytes 0.45 or later");
        return new QuantizedRows(rows, columns, 8, columns, (row, codes, scales, _) =>
        {
            weight.Bytes(row * columns, columns).CopyTo(MemoryMarshal.AsBytes(codes));
            scales[0] = largest.FloatAt(row) / sbyte.MaxValue;
        });
    }

    /// <summary>NF4 and FP4: two codes in a byte, the first in its upper half. Blocks run through the matrix regardless of its
    /// rows.</summary>
    public static QuantizedRows FourBits(QuantizedParts parts)
    {
        var state = ReadState(parts);
        var (rows, columns) = (state.Shape![0], state.Shape[1]);
        // bnb_4bit_quant_storage gives the same bytes another type, so that FSDP can shard them.
        var weight = parts.TakeBytes("weight", ((long)rows * columns + 1) / 2);
        var levels = new float[16];
        parts.Take("weight.quant_map", Floats, levels.Length).ReadFloats(0, levels);
        var scaleOf = Scales(parts, state, BlocksOf((long)rows * columns, state.Blocksize));
        var group = (int)BigInteger.GreatestCommonDivisor(columns, state.Blocksize);
        return new QuantizedRows(rows, columns, 4, group, (row, codes, scales, _) =>
        {
            var bytes = weight.Bytes(row * columns / 2, columns / 2);
            for (var i = 0; i < bytes.Length; i++)
                (codes[2 * i], codes[2 * i + 1]) = ((sbyte)(bytes[i] >> 4), (sbyte)(bytes[i] & 15));
            for (var i = 0; i < scales.Length; i++)
                scales[i] = scaleOf((row * columns + i * group) / state.Blocksize);
        })
        { Levels = levels };
    }

    // With double quantization the scales are bytes themselves, with levels and scales of their own.
    private static Func<long, float> Scales(QuantizedParts parts, State state, long blocks)
    {
        if (state.NestedBlocksize is not { } size)
            return parts.Take("weight.absmax", Floats, blocks).FloatAt;
        var (codes, levels) = (parts.Take("weight.absmax", "U8", blocks), parts.Take("weight.nested_quant_map", Floats, 256));
        var scales = parts.Take("weight.nested_absmax", Floats, BlocksOf(blocks, size));
        return block => levels.FloatAt(codes.Bytes(block, 1)[0]) * scales.FloatAt(block / size) + state.NestedOffset!.Value;
    }

    private static long BlocksOf(long elements, int size) => (elements + size - 1) / size;

    private static State ReadState(QuantizedParts parts)
    {
        const string Prefix = "weight.quant_state.bitsandbytes__";
        var stored = parts.Take(Prefix + (parts.Has(Prefix + "fp4") ? "fp4" : "nf4"), "U8");
        try
        {
            var json = stored.Bytes(0, (int)Math.Min(stored.Entry.Length, LongestState));
            return JsonSerializer.Deserialize<State>(json, JsonStyle.SnakeCase) is
            {
                Shape: [> 0 and <= ConfigValues.MaxDimension, > 0 and <= ConfigValues.MaxDimension], Blocksize: > 0,
            } state and ({ NestedBlocksize: null } or { NestedBlocksize: > 0, NestedOffset: not null }) ? state
                : throw parts.Damaged("its quant_state lacks a valid shape, block size or offset");
        }
        catch (JsonException e)
        {
            throw parts.Damaged($"its quant_state is damaged: {e.Message}");
        }
    }

    private sealed record State(int[]? Shape, int Blocksize, int? NestedBlocksize, float? NestedOffset);
}
